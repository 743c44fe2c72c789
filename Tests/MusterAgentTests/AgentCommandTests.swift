import MusterAgent
import MusterLog
import MusterModel
import MusterRuntime
import MusterWire
import Testing

/// How an agent handles commands.
@Suite struct AgentCommandTests {
    @Test func `a command is noted as begun, executed, noted as ended and reported`() {
        var world = AgentWorld()
        world.begin()
        let command = world.command(7)
        world.give(.command(command))
        world.settle()
        #expect(world.executed.map(\.id) == [command.id])
        #expect(
            world.disk == [
                .began(
                    command.id, executor: world.identity, action: "removeMember",
                    notAfter: command.command.notAfter),
                .ended(command.id, .succeeded(detail: "done")), .reported(command.id),
            ])
        #expect(
            world.reports(command.id) == [
                .commandSucceeded(
                    CommandReport(command: command.id, executor: world.identity, detail: "done"))
            ])
    }

    @Test func `a command is not executed before its beginning is durable`() {
        var world = AgentWorld()
        world.begin()
        world.give(.command(world.command(7)))
        // The first effect is the note. Without an answer to it, nothing else may happen.
        world.performUnanswered()
        world.settle()
        #expect(world.disk.count == 1)
        #expect(world.executed.isEmpty)
    }

    @Test func `a command for another start, store, node or cluster is ignored`() {
        var world = AgentWorld()
        world.begin()
        var old = world.identity
        old.start = Incarnation(0)
        var other = world.identity
        other.node = NodeID(unchecked: "n3")
        var disk = world.identity
        disk.store = Identifier(high: 5, low: 5)
        world.give([
            .command(world.command(1, executor: old)), .command(world.command(2, executor: other)),
            .command(world.command(3, executor: disk)),
            .command(world.command(4, cluster: ClusterID(unchecked: "else"))),
        ])
        world.settle()
        #expect(world.executed.isEmpty)
        #expect((1...4).allSatisfy { world.reports(world.command($0).id).isEmpty })
    }

    @Test(arguments: [
        Command.Action.prepareNode,
        .syncGroup(source: NodeID(unchecked: "n2"), scope: .full),
        .startMember(index: nil, minTerm: nil, votedFor: nil), .stopMember,
    ])
    func `commands for a node's disk or server are rejected for another node or store`(
        _ action: Command.Action
    ) {
        for isDisk in [false, true] {
            var world = AgentWorld()
            world.begin()
            var subject = world.identity
            if isDisk {
                subject.store = Identifier(high: 5, low: 5)
            } else {
                subject.node = NodeID(unchecked: "n2")
            }
            let (wrong, right) = (world.command(7, action, of: subject), world.command(8, action))
            world.give(.command(wrong), .command(right))
            world.settle()
            #expect(world.executed.map(\.id) == [right.id])
            let sentence = "this node is n1 on the disk \(AgentWorld.store)"
            #expect(
                world.reports(wrong.id) == [
                    .commandFailed(
                        CommandReport(
                            command: wrong.id, executor: wrong.command.executor, detail: sentence),
                        CommandFailure(code: .rejected, retryable: false, leaderHint: nil))
                ])
        }
    }

    @Test func `prepareNode fails and keeps the store if the disk still has data`() {
        var world = AgentWorld()
        world.remainingData = "/data still holds data"
        world.begin()
        let old = world.identity
        let command = world.command(7, .prepareNode)
        world.give(.command(command))
        world.settle()
        #expect(world.identity == old)
        #expect(world.failure(command.id)?.retryable == false)
        #expect("\(world.reports(command.id))".contains("/data still holds data"))
    }

    @Test func `a renewed store is not announced with an observation of the old one`() {
        var world = AgentWorld()
        world.observation = NodeObservation(blank: false)
        world.observation.store = AgentWorld.store
        world.begin()
        world.give(.command(world.command(7, .prepareNode)))
        world.settle()
        world.observation = NodeObservation(blank: true)
        world.observation.store = world.identity.store
        world.wait(.seconds(10))
        let announced = world.log.compactMap { message -> NodeUp? in
            if case .fact(.nodeUp(let up)) = message.content { up } else { nil }
        }
        #expect(announced.filter { $0.identity.store != AgentWorld.store }.map(\.blank) == [true])
    }

    @Test func `a repeated command is executed and reported once`() {
        var world = AgentWorld()
        world.begin()
        let command = world.command(7)
        for _ in 0..<3 {
            world.give(.command(command), .command(command))
            world.settle()
        }
        #expect(world.executed.count == 1)
        #expect(world.reports(command.id).count == 1)
    }

    @Test func `a command for this node waits for an earlier one for the same group or all`() {
        let copy = Command.Action.syncGroup(source: NodeID(unchecked: "n2"), scope: .full)
        var world = AgentWorld()
        world.begin()
        world.outcome = nil
        let first = world.command(1, copy)
        // The second one comes when the manager counts the first one as lost.
        let (second, all) = (world.command(2, copy), world.command(3, .prepareNode, group: nil))
        let other = world.command(4, copy, group: GroupID(unchecked: "g2"))
        let change = world.command(5)
        world.give(.command(first))
        world.settle()
        world.give(.command(second), .command(all), .command(other), .command(change))
        world.settle()
        #expect(world.executed.map(\.id) == [first.id, other.id, change.id])
        world.give(.finished(first.id, .succeeded(detail: "")))
        world.settle()
        #expect(world.executed.last?.id == second.id)
        world.give(.finished(second.id, .succeeded(detail: "")))
        world.settle()
        #expect(world.executed.last?.id == second.id)
        world.give(.finished(other.id, .succeeded(detail: "")))
        world.settle()
        #expect(world.executed.last?.id == all.id)
    }

    @Test func `a command is expired if it is read too late by the clock of the broker`() {
        var world = AgentWorld()
        world.begin()
        let command = world.command(7, validFor: .seconds(5))
        // No record arrives in between, so the agent estimates the time of the broker.
        world.logError = .unavailable(log: "w", reason: "away")
        world.wait(.seconds(6))
        world.logError = nil
        world.give(.command(command))
        world.settle()
        world.wait(.seconds(10))
        #expect(world.executed.isEmpty)
        #expect(world.failure(command.id)?.code == .expired)
        #expect(world.failure(command.id)?.retryable == true)
    }

    @Test func `the estimate of the broker's time allows for slow appends and never goes back`() {
        // The record was sent at 0 s and acknowledged at 8 s. The broker may have set its time at
        // the start, so its clock can be 8 s later.
        var clock = BrokerClock()
        clock.note(Timestamp(milliseconds: 100_000), sent: .zero)
        #expect(clock.latest(.seconds(8)) == Timestamp(milliseconds: 108_000))
        // A late acknowledgement does not turn the estimate back.
        clock.note(Timestamp(milliseconds: 107_000), sent: .seconds(7))
        clock.note(Timestamp(milliseconds: 105_000), sent: .seconds(5))
        #expect(clock.latest(.seconds(8)) == Timestamp(milliseconds: 108_000))
    }

    @Test func `a slow append does not make a late command valid`() {
        var world = AgentWorld()
        let command = world.command(7, validFor: .seconds(5))
        world.give()
        world.settle(steps: 1)
        // The broker dates the announcement now, and its acknowledgement takes eight seconds.
        world.now += .seconds(8)
        world.settle(steps: 1)
        world.broker = world.broker + .seconds(8)
        #expect(world.loop.phase == .working)
        // No later append corrects the estimate.
        world.logError = .unavailable(log: "w", reason: "away")
        world.give(.command(command))
        world.settle()
        world.logError = nil
        world.wait(.seconds(10))
        #expect(world.executed.isEmpty)
        #expect(world.failure(command.id)?.code == .expired)
    }

    @Test func `a command that expires while its beginning is written is not executed`() {
        var world = AgentWorld()
        world.begin()
        let command = world.command(7, validFor: .seconds(5))
        world.give(.command(command))
        world.now += .seconds(6)
        world.broker = world.broker + .seconds(6)
        world.settle()
        #expect(world.executed.isEmpty)
        #expect(world.failure(command.id)?.code == .expired)
    }

    @Test func `a command fails with the reason if the disk is full, and later ones work`() {
        var world = AgentWorld()
        world.begin()
        world.diskError = "No space left on device"
        let command = world.command(7)
        world.give(.command(command))
        world.settle()
        #expect(world.executed.isEmpty)
        #expect(world.failure(command.id)?.retryable == true)
        #expect("\(world.reports(command.id))".contains("No space left on device"))
        #expect(world.remarks.contains { $0.level == .error })
        world.diskError = nil
        let next = world.command(8)
        world.give(.command(next))
        world.settle()
        #expect(world.executed.map(\.id) == [next.id])
    }

    @Test func `a result is reported even if the disk cannot store it`() {
        var world = AgentWorld()
        world.begin()
        world.outcome = nil
        let command = world.command(7)
        world.give(.command(command))
        world.settle()
        world.diskError = "No space left on device"
        world.give(.finished(command.id, .succeeded(detail: "")))
        world.settle()
        #expect(world.reports(command.id).count == 1)
    }

    @Test func `a result is sent again until the log accepts it`() {
        var world = AgentWorld()
        world.begin()
        world.outcome = nil
        let command = world.command(7)
        world.give(.command(command))
        world.settle()
        world.logError = .unavailable(log: "w", reason: "no broker")
        world.give(.finished(command.id, .succeeded(detail: "")))
        world.settle()
        for _ in 0..<5 { world.wait(.seconds(1)) }
        #expect(world.reports(command.id).isEmpty)
        world.logError = nil
        for _ in 0..<10 { world.wait(.seconds(1)) }
        #expect(world.reports(command.id).count == 1)
    }

    @Test func `the outcome from the executor is reported unchanged`() {
        let outcomes: [CommandOutcome] = [
            .failed(.notLeader, retryable: true, hint: NodeID(unchecked: "n2"), "n2 leads"),
            .failed(.preconditionFailed, retryable: true, "term 8, required is 7"),
            .unknown(detail: "no answer"),
        ]
        for (number, outcome) in outcomes.enumerated() {
            var world = AgentWorld()
            world.begin()
            world.outcome = outcome
            let command = world.command(UInt64(number + 1))
            world.give(.command(command))
            world.settle()
            let report = CommandReport(
                command: command.id, executor: world.identity, detail: outcome.detail)
            switch outcome {
            case .failed(let failure, _):
                #expect(world.reports(command.id) == [.commandFailed(report, failure)])
            default: #expect(world.reports(command.id) == [.commandOutcomeUnknown(report)])
            }
        }
    }

    @Test func `a new member's address comes from the members view if its store matches`() throws {
        var world = AgentWorld()
        world.begin()
        world.give(.member(try world.member("n2", store: Identifier(high: 0, low: 2), "peer:1")))
        world.give(.command(world.command(1, .addMember(as: .learner))))
        world.settle()
        #expect(world.executed.last?.address == "peer:1")
        world.give(.member(try world.member("n2", store: Identifier(high: 0, low: 3), "peer:2")))
        world.give(.command(world.command(2, .addMember(as: .learner))))
        world.settle()
        #expect(world.executed.last?.address == nil)
    }

    @Test func `prepareNode is reported for the old store, and the new store is announced`() {
        var world = AgentWorld()
        world.begin()
        let old = world.identity
        let command = world.command(7, .prepareNode)
        world.give(.command(command))
        world.settle()
        world.wait(.seconds(3))
        #expect(world.identity.store != old.store && world.identity.start == Incarnation(1))
        guard
            case .nodeUp(let up)? = world.facts.last(where: {
                if case .nodeUp = $0 { true } else { false }
            })
        else { return #expect(Bool(false), "not announced") }
        #expect(up.identity == world.identity)
        guard case .commandSucceeded(let report)? = world.reports(command.id).first else {
            return #expect(Bool(false), "\(world.facts)")
        }
        #expect(report.executor == old)
    }
}

extension AgentWorld {
    /// A record of the members view in the form of a manager.
    func member(
        _ node: String, store: StoreID, start: UInt64 = 1, _ address: String = "",
        membership: String = "member", in groups: [String] = [], sequence: UInt64 = 5
    ) throws -> MemberRecord {
        let entries = groups.map { #"{"group":"\#($0)","role":"voter","leader":false}"# }
        let json =
            #"{"cluster":"orders","node":"\#(node)","seq":"\#(sequence)","at":"1000","#
            + #""store":"\#(store)","start":"\#(start)","role":"voter","membership":"\#(membership)","liveness":"up","#
            + #""livenessSince":"1000","address":"\#(address)","groups":["#
            + entries.joined(separator: ",") + "]}"
        return try JSONReader().read(Array(json.utf8), .input, MemberRecord.init(reading:))
    }
}
