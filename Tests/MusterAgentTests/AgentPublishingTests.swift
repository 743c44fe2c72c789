import MusterAgent
import MusterLog
import MusterModel
import MusterRuntime
import MusterWire
import Testing

/// The messages of an agent about its node, and their times.
@Suite struct AgentPublishingTests {
    private func report(_ term: UInt64, applied: UInt64 = 1) -> GroupReport {
        GroupReport(
            group: AgentWorld.group, state: .follower, term: Term(term),
            leader: NodeID(unchecked: "n2"), applied: LogIndex(applied), view: nil)
    }

    private func observation(_ report: GroupReport) -> NodeObservation {
        NodeObservation(
            blank: false,
            list: [
                NodeGroup(group: AgentWorld.group, capabilities: Capabilities(), applied: nil)
            ], groups: [report])
    }

    private func factCount(_ world: AgentWorld) -> Int {
        world.facts.count { if case .groupObserved = $0 { true } else { false } }
    }

    private func reportCount(_ world: AgentWorld) -> Int {
        world.log.count { if case .report = $0.content { true } else { false } }
    }

    @Test func `the first message of an agent announces the node`() {
        var world = AgentWorld()
        world.observation = observation(report(3))
        world.give()
        world.settle()
        guard case .nodeUp(let up)? = world.facts.first else {
            return #expect(Bool(false), "\(world.log)")
        }
        #expect(up.identity == world.identity && up.boot == world.loop.boot && !up.blank)
        #expect(up.groups.map(\.group) == [AgentWorld.group])
        guard case .fact(.nodeUp)? = world.log.first?.content else {
            return #expect(Bool(false), "\(world.log)")
        }
    }

    @Test func `an answer to an earlier start of the agent acknowledges no new message`() {
        let world = AgentWorld()
        var loop = AgentLoop(
            settings: world.loop.settings, identity: world.identity, boot: world.loop.boot,
            memory: AgentMemory(), now: .zero, after: 1 << 32)
        let effects = loop.handle([.observed(NodeObservation(blank: true))], now: .zero)
        let tokens = effects.compactMap {
            if case .append(let token, _, _) = $0 { token } else { nil }
        }
        #expect(!tokens.isEmpty)
        _ = loop.handle((1...1 << 10).map { .appended(token: $0, at: .zero) }, now: .zero)
        #expect(loop.phase == .announcing)
        _ = loop.handle(tokens.map { .appended(token: $0, at: .zero) }, now: .zero)
        #expect(loop.phase == .working)
    }

    @Test func `a failed announcement is sent again before all other messages`() {
        var world = AgentWorld()
        world.logError = .unavailable(log: "w", reason: "no broker")
        world.begin()
        #expect(world.log.isEmpty)
        world.logError = nil
        for _ in 0..<10 { world.wait(.seconds(1)) }
        guard case .fact(.nodeUp)? = world.log.first?.content else {
            return #expect(Bool(false), "\(world.log)")
        }
        #expect(world.heartbeats > 0)
    }

    @Test func `a fact that waits for the announcement does not wake the agent`() {
        var world = AgentWorld()
        world.now = .seconds(1)
        let fact = Fact.groupDeleted(world.identity, group: AgentWorld.group)
        world.give(.said(fact))
        // The observation of the node is in progress, and nothing else can be done.
        #expect(world.loop.wakeUp == nil)
        world.settle(steps: 1)
        // The announcement is in flight.
        #expect(world.loop.wakeUp.map { $0 > world.now } == true)
        world.settle()
        #expect(world.facts.last == fact)
    }

    @Test func `a delayed announcement has the last log index at the time of sending`() {
        func observation(last: UInt64) -> NodeObservation {
            let group = NodeGroup(
                group: AgentWorld.group, capabilities: Capabilities(), applied: nil,
                last: LogIndex(last))
            return NodeObservation(blank: false, list: [group], groups: [])
        }
        var world = AgentWorld()
        world.observation = observation(last: 725)
        world.logError = .unavailable(log: "w", reason: "no broker")
        world.begin()
        for _ in 0..<20 { world.wait(.seconds(1)) }
        world.observation = observation(last: 1000)
        world.logError = nil
        for _ in 0..<10 { world.wait(.seconds(1)) }
        let said = world.facts.compactMap { fact in
            if case .nodeUp(let up) = fact { up.groups.first?.last } else { nil }
        }
        #expect(said == [LogIndex(1000)])
        #expect(world.heartbeats > 0)
    }

    @Test func `two failed announcements are replaced by a current one`() {
        func observation(_ names: [String], last: UInt64) -> NodeObservation {
            let groups = names.map {
                NodeGroup(
                    group: GroupID(unchecked: $0), capabilities: Capabilities(), applied: nil,
                    last: LogIndex(last))
            }
            return NodeObservation(blank: false, list: groups, groups: [])
        }
        var world = AgentWorld()
        world.observation = observation(["g1"], last: 725)
        world.give()
        world.settle(steps: 1)
        // The first announcement is in flight. Another group appears and is announced after it.
        world.give(.observed(observation(["g1", "g2"], last: 725)))
        world.logError = .unavailable(log: "w", reason: "no broker")
        world.settle()
        world.observation = observation(["g1", "g2"], last: 1000)
        world.logError = nil
        for _ in 0..<10 { world.wait(.seconds(1)) }
        let said = world.facts.compactMap { fact in
            if case .nodeUp(let up) = fact { up.groups.map(\.last) } else { nil }
        }
        #expect(said == [[LogIndex(1000), LogIndex(1000)]])
    }

    @Test func `a heartbeat is sent once per interval`() {
        var world = AgentWorld { $0.heartbeatInterval = .seconds(3) }
        world.begin()
        for _ in 0..<30 { world.wait(.seconds(1)) }
        #expect((10...12).contains(world.heartbeats), "\(world.heartbeats)")
    }

    @Test func `an observation is a fact if term, leader or members are new, else a report`() {
        var world = AgentWorld()
        world.observation = observation(report(3))
        world.begin()
        for _ in 0..<3 { world.wait(.seconds(2)) }
        #expect(factCount(world) == 1)
        #expect(reportCount(world) >= 2)
        world.observation = observation(report(3, applied: 99))
        world.wait(.seconds(2))
        #expect(factCount(world) == 1)
        var changed = report(4)
        world.observation = observation(changed)
        world.wait(.seconds(2))
        #expect(factCount(world) == 2)
        changed.leader = NodeID(unchecked: "n3")
        world.observation = observation(changed)
        world.wait(.seconds(2))
        #expect(factCount(world) == 3)
        for members in [2, 3] {
            let before = factCount(world)
            changed.view = leaderObservation(1, members: members, named: "n").groups[0].view
            world.observation = observation(changed)
            world.wait(.seconds(2))
            #expect(factCount(world) == before + 1)
        }
    }

    /// The observation of a leader of this number of groups. All numbers have the maximum length.
    private func leaderObservation(
        _ count: Int, members: Int, named name: String, terms: [Int: UInt64] = [:]
    ) -> NodeObservation {
        let last = LogIndex(.max)
        let nodes = (0..<members).map { member in
            MemberView(
                member: Member(
                    node: NodeID(unchecked: name + "\(member)"), store: AgentWorld.store,
                    role: .learner),
                match: last, contactAge: .seconds(1 << 50))
        }
        let groups = (0..<count).map { number in
            GroupReport(
                group: GroupID(unchecked: name + "\(number)"), state: .leader,
                term: Term(terms[number] ?? .max - 1), leader: nodes[0].member.node, applied: last,
                view: LeaderView(
                    confirmed: false, changePermitted: false, pending: false,
                    version: ConfigurationVersion(term: Term(.max), index: last), commit: last,
                    firstIndex: last, members: nodes))
        }
        return NodeObservation(blank: false, groups: groups)
    }

    @Test(arguments: [(400, 5, "shard-"), (30, 11, String(repeating: "\"", count: 250))])
    func `a leader of many groups reports all of them in records within the size limit`(
        count: Int, members: Int, name: String
    ) {
        var world = AgentWorld()
        world.observation = leaderObservation(count, members: members, named: name)
        world.begin()
        for _ in 0..<4 { world.wait(.seconds(2)) }
        var (facts, evidence): ([GroupID], [GroupID]) = ([], [])
        for message in world.log {
            let record = message.outgoing(EventOrigin(id: "1", source: "/test"))
            let new = NewRecord(
                TopicPartition(record.topic, 0), key: record.key, headers: record.headers,
                value: record.value)
            #expect(new.bytes <= CloudEvent.inputBytesMax)
            switch message.content {
            case .fact(.groupObserved(let report)): facts += report.groups.map(\.group)
            case .report(let report): evidence += report.groups.map(\.group)
            default: break
            }
        }
        let all = world.observation.groups.map(\.group)
        #expect(facts == all)
        #expect(evidence.starts(with: all) && evidence.count >= 2 * count)
        #expect(world.heartbeats >= 2)
    }

    @Test func `after a change, only one record of a long report is sent again as a fact`() {
        var world = AgentWorld()
        world.observation = leaderObservation(400, members: 5, named: "g")
        world.begin()
        world.wait(.seconds(2))
        let before = factCount(world)
        world.observation = leaderObservation(400, members: 5, named: "g", terms: [399: .max])
        world.wait(.seconds(2))
        #expect(before > 3 && factCount(world) == before + 1)
        guard case .groupObserved(let report)? = world.facts.last else {
            return #expect(Bool(false), "\(world.facts.count)")
        }
        #expect(report.groups.last?.term == Term(.max))
    }

    @Test func `a change that the log has not acknowledged is sent again as a fact`() {
        var world = AgentWorld()
        world.begin()
        world.observation = observation(report(3))
        world.logError = .unavailable(log: "w", reason: "no broker")
        world.wait(.seconds(2))
        #expect(factCount(world) == 0)
        world.logError = nil
        for _ in 0..<5 { world.wait(.seconds(2)) }
        #expect(factCount(world) == 1)
    }

    /// - Returns: the token of the fact that the agent sends after this observation; nil if it sends
    ///   none.
    private func send(_ report: GroupReport, _ world: inout AgentWorld) -> UInt64? {
        for case .append(let token, let message, _) in world.loop.handle(
            [.observed(observation(report))], now: world.now)
        {
            if case .fact(.groupObserved) = message.content { return token }
        }
        return nil
    }

    @Test func `a change is sent again if an older report is acknowledged after a newer one`()
        throws
    {
        var world = AgentWorld()
        world.observation = observation(report(3))
        world.begin()
        let older = try #require(send(report(4), &world))
        let newer = try #require(send(report(5), &world))
        for token in [newer, older] {
            _ = world.loop.handle([.appended(token: token, at: world.broker)], now: world.now)
        }
        #expect(send(report(5), &world) == nil)
        // The older report may be the last one in the log.
        world.now += .seconds(10)
        #expect(send(report(5), &world) != nil)
    }

    @Test func `a group that changes back is reported if the change may have reached the log`()
        throws
    {
        var world = AgentWorld()
        world.observation = observation(report(3))
        world.begin()
        let token = try #require(send(report(4), &world))
        let failure = AgentInput.appendFailed(
            token: token, .unavailable(log: "w", reason: "no answer"))
        _ = world.loop.handle([failure], now: world.now)
        // The group has its old state again.
        world.now += .seconds(10)
        #expect(send(report(3), &world) != nil)
    }

    /// A failed attempt can reach the log after the attempt that replaced it.
    @Test func `a change is sent again ten seconds after a failed attempt`() throws {
        var world = AgentWorld()
        world.observation = observation(report(3))
        world.begin()
        func acknowledge(_ token: UInt64) {
            _ = world.loop.handle([.appended(token: token, at: world.broker)], now: world.now)
        }
        let token = try #require(send(report(4), &world))
        _ = world.loop.handle(
            [.appendFailed(token: token, .unavailable(log: "w", reason: "no answer"))],
            now: world.now)
        world.now += .seconds(1)
        acknowledge(try #require(send(report(5), &world)))
        world.now += .seconds(8)
        #expect(send(report(5), &world) == nil)
        world.now += .seconds(1)
        acknowledge(try #require(send(report(5), &world)))
        world.now += .seconds(20)
        #expect(send(report(5), &world) == nil)
    }

    @Test func `a changed list of groups is announced with a higher version`() {
        var world = AgentWorld()
        world.begin()
        world.observation = observation(report(3))
        world.wait(.seconds(2))
        let ups = world.facts.compactMap { fact -> NodeUp? in
            if case .nodeUp(let up) = fact { up } else { nil }
        }
        #expect(ups.map(\.groupsVersion) == [1, 2])
        #expect(ups.last?.groups.map(\.group) == [AgentWorld.group])
    }

    @Test func `a list of groups that does not fit into one record is announced in several`() {
        func node(_ count: Int) -> NodeObservation {
            var node = NodeObservation(blank: false)
            node.list = (0..<count).map {
                var can = Capabilities()
                can.startsAfterAdd = $0.isMultiple(of: 3)
                return NodeGroup(
                    group: GroupID(unchecked: "group-\(10_000 + $0)"), capabilities: can,
                    applied: LogIndex(UInt64($0)))
            }
            return node
        }
        var world = AgentWorld()
        world.observation = node(3000)
        world.begin()
        world.wait(.seconds(2))
        // The list of the manager, which grows with each record.
        var (version, known) = (UInt64(0), Set<NodeGroup>())
        var stated: [UInt64: Set<NodeGroup>] = [:]
        func read(_ facts: some Sequence<Fact>) {
            for fact in facts {
                let record = InputMessage(AgentWorld.cluster, .fact(fact)).outgoing(
                    EventOrigin(id: "1", source: "/", time: .zero))
                #expect(record.value?.count ?? 0 < 65_536)
                switch fact {
                case .nodeUp(let up):
                    version = up.groupsVersion
                    known = Set(up.groups).union(stated[version] ?? [])
                case .nodeGroups(world.identity, let number, let listed):
                    stated[number, default: []].formUnion(listed.entries)
                    if number == version { known.formUnion(listed.entries) }
                default: break
                }
            }
        }
        read(world.facts)
        #expect(version == 1 && known == Set(world.observation.list))
        // If the list grows, only the new groups are sent. If it shrinks, the whole list is
        // announced again.
        let before = world.facts.count
        world.observation = node(3001)
        world.wait(.seconds(2))
        #expect(world.facts.count == before + 1)
        read(world.facts.dropFirst(before))
        #expect(version == 1 && known == Set(world.observation.list))
        world.observation = node(2000)
        world.wait(.seconds(2))
        read(world.facts.dropFirst(before + 1))
        #expect(version == 2 && known == Set(world.observation.list))
    }

    @Test func `the progress of a copy is in the heartbeats, and its end is a fact`() {
        var world = AgentWorld { $0.heartbeatInterval = .seconds(1) }
        world.begin()
        world.outcome = nil
        let command = world.command(
            7, .syncGroup(source: NodeID(unchecked: "n2"), scope: .full))
        world.give(.command(command))
        world.settle()
        let half = CopyProgress(group: AgentWorld.group, bytes: 50, bytesTotal: 100)
        world.give(.progress(command.id, half))
        world.wait(.seconds(1))
        guard
            case .heartbeat(let beat)? = world.log.last(where: {
                if case .heartbeat = $0.content { true } else { false }
            })?.content
        else { return #expect(Bool(false)) }
        #expect(beat.copies == [half])
        world.give(.finished(command.id, .succeeded(detail: "", index: LogIndex(88))))
        world.wait(.seconds(1))
        #expect(
            world.facts.contains(
                .synced(world.identity, group: AgentWorld.group, index: LogIndex(88)))
        )
        guard
            case .heartbeat(let last)? = world.log.last(where: {
                if case .heartbeat = $0.content { true } else { false }
            })?.content
        else { return #expect(Bool(false)) }
        #expect(last.copies.isEmpty)
    }

    @Test func `a long outage of the log causes few messages, and heartbeats continue`() {
        var world = AgentWorld()
        world.begin()
        world.logError = .unavailable(log: "w", reason: "no broker")
        for _ in 0..<2000 { world.wait(.seconds(3)) }
        #expect(world.remarks.count < 10, "\(world.remarks.count)")
        world.logError = nil
        let before = world.heartbeats
        for _ in 0..<5 { world.wait(.seconds(3)) }
        #expect(world.heartbeats > before)
        #expect(world.log.count < 20, "messages were collected during the outage")
    }

    @Test func `an agent stops if there is a newer process of its node`() throws {
        var world = AgentWorld()
        world.begin()
        var own = try world.member("n1", store: AgentWorld.store, start: 1)
        own.livenessSince = world.broker
        world.give(.member(own))
        #expect(world.halted == nil)
        world.give(.member(try world.member("n1", store: AgentWorld.store, start: 2, sequence: 6)))
        world.settle()
        #expect(world.halted?.contains("newer process") == true)
    }

    @Test func `an agent starts again only if the cluster forgets its present start`() throws {
        var world = AgentWorld()
        world.begin()
        let own = try world.member("n1", store: AgentWorld.store, start: 1)
        let deletion = AgentInput.memberDeleted(key: MemberKey.bytes(own.cluster, own.node))
        func announcesStop(after inputs: AgentInput...) -> Bool {
            world.loop.handle(inputs, now: world.now).contains { effect in
                guard case .append(_, let message, _) = effect,
                    case .fact(.nodeStopping) = message.content
                else { return false }
                return true
            }
        }
        #expect(!announcesStop(after: deletion))
        world.give(.member(own))
        world.settle()
        #expect(
            !announcesStop(
                after: .memberDeleted(
                    key: MemberKey.bytes(ClusterID(unchecked: "other"), own.node))))
        #expect(announcesStop(after: deletion))
    }

    @Test func `a start is announced again if the cluster still knows an earlier one`() throws {
        var world = AgentWorld()
        world.begin()
        for (number, (seconds, wanted)) in [(5, 1), (6, 2), (5, 2), (6, 3)].enumerated() {
            world.wait(.seconds(seconds))
            var record = try world.member(
                "n1", store: AgentWorld.store, start: 0, sequence: UInt64(number + 10))
            record.at = world.broker
            world.give(.member(record))
            world.settle()
            let announced = world.facts.count { if case .nodeUp = $0 { true } else { false } }
            #expect(announced == wanted)
        }
    }

    @Test func `a leader reports its group again if the cluster has forgotten it`() throws {
        var world = AgentWorld()
        var report = report(3)
        (report.state, report.leader) = (.leader, AgentWorld.node)
        world.observation = observation(report)
        world.begin()
        world.wait(.seconds(60))
        #expect(factCount(world) == 1)
        world.give(
            .member(
                try world.member("n1", store: AgentWorld.store, in: [AgentWorld.group.text])))
        for _ in 0..<30 { world.wait(.seconds(1)) }
        #expect(factCount(world) == 2)
    }

    @Test func `a leader that reports no view for longer than a moment is told`() {
        var world = AgentWorld()
        var report = report(3)
        (report.state, report.leader) = (.leader, AgentWorld.node)
        world.observation = observation(report)
        world.begin()
        func warnings() -> Int {
            world.remarks.count { $0.text.contains("leads g1 but reports no") }
        }
        #expect(warnings() == 0)
        for _ in 0..<10 { world.wait(.seconds(3)) }
        #expect(warnings() == 1)
    }

    @Test func `a warning is logged once for each other store of the node`() throws {
        var world = AgentWorld()
        world.begin()
        func others() -> [String] {
            world.remarks.filter { $0.level == .warning }.map(\.text).filter {
                $0.contains("the cluster knows n1 with disk")
            }
        }
        for (number, store, wanted) in [(6, 2, 1), (7, 2, 1), (8, 3, 2), (9, 2, 2)]
            as [(UInt64, UInt64, Int)]
        {
            let other = Identifier(high: 0, low: store)
            var record = try world.member("n1", store: other, sequence: number)
            // A record from before the announcement is about the previous disk.
            let before = others().count
            world.give(.member(record))
            world.settle()
            #expect(others().count == before)
            record.at = world.broker
            world.give(.member(record))
            world.settle()
            #expect(others().count == wanted)
        }
        #expect(others().first?.contains("with disk \(Identifier(high: 0, low: 2)),") == true)
        #expect(world.halted == nil)
    }

    /// - Parameter heard: when the other disk was last heard, in seconds after this one was announced.
    @Test(arguments: [(heard: -5, isReplaced: true), (-1, true), (5, false), (600, false)])
    func `an agent starts again if its disk replaces one that was lost shortly before`(
        heard: Int, isReplaced: Bool
    ) throws {
        var world = AgentWorld()
        world.begin()
        let start = world.broker
        var record = try world.member("n1", store: Identifier(high: 0, low: 2))
        record.refusal = Refusal(.identityConflict, nodes: [AgentWorld.node])
        // A lease of ten seconds.
        for (liveness, since) in [("up", 0), ("suspect", heard + 10), ("down", heard + 30)] {
            #expect(world.halted == nil)
            record.liveness = try #require(.init(rawValue: liveness))
            record.livenessSince = start + .seconds(since)
            record.at = max(start, record.livenessSince)
            record.sequence = record.sequence.next
            world.give(.member(record))
            world.settle()
            world.wait(.seconds(1))
        }
        #expect((world.halted?.contains("the earlier disk") == true) == isReplaced)
    }

    /// - Parameter hasNewID: whether the restored cluster has another ID. With etcd, it can have
    ///   the same one.
    @Test(arguments: [true, false])
    func `a store is bound to restored data as soon as the cluster accepts it`(
        hasNewID: Bool
    ) throws {
        var world = AgentWorld()
        world.observation.engine = EngineIdentity(cluster: "new", recoveryEpoch: 0)
        world.observation.blank = false
        world.observation.isForeign = hasNewID
        world.begin()
        var record = try world.member("n1", store: AgentWorld.store, start: 1)
        record.refusal = Refusal(.foreign, nodes: [AgentWorld.node], numbers: [0], text: "new")
        world.give(.member(record))
        world.settle()
        #expect(world.boundAnew == [])
        record.refusal = nil
        record.sequence = record.sequence.next
        world.give(.member(record))
        world.settle()
        #expect(world.boundAnew == ["new"] && world.halted == nil)
        // The data is restored again while the agent runs. Only a new start can announce this. The
        // server is empty in between.
        world.observation.engine = nil
        world.wait(.seconds(5))
        world.observation.engine = EngineIdentity(cluster: "newer", recoveryEpoch: 0)
        world.wait(.seconds(5))
        #expect(world.halted?.contains("another cluster, newer") == true)
    }

    @Test func `a stop is announced, and the agent waits for commands in progress`() {
        var world = AgentWorld()
        world.begin()
        world.outcome = nil
        let command = world.command(7)
        world.give(.command(command))
        world.settle()
        world.give(.stop(leave: false, reason: ""))
        world.settle()
        #expect(!world.hasEnded)
        #expect(world.facts.contains(.nodeStopping(world.identity)))
        let late = world.command(8)
        world.give(.command(late))
        world.settle()
        #expect(world.executed.count == 1 && world.failure(late.id)?.retryable == true)
        world.give(.finished(command.id, .succeeded(detail: "")))
        world.settle()
        #expect(world.hasEnded && world.reports(command.id).count == 1)
    }

    @Test func `the wait for commands in progress has a time limit`() {
        var world = AgentWorld()
        world.begin()
        world.outcome = nil
        world.give(.command(world.command(7)))
        world.settle()
        world.give(.stop(leave: false, reason: ""))
        world.settle()
        world.wait(.seconds(9))
        #expect(!world.hasEnded)
        world.wait(.seconds(2))
        #expect(world.hasEnded)
    }

    @Test func `the agent of a leaving node runs until the node is removed`() throws {
        var world = AgentWorld()
        world.begin()
        world.give(.stop(leave: true, reason: "retired"))
        world.settle()
        #expect(world.facts.contains(.nodeLeaving(world.identity, reason: "retired")))
        let before = world.heartbeats
        for _ in 0..<4 { world.wait(.seconds(3)) }
        #expect(!world.hasEnded && world.heartbeats > before)
        world.give(
            .member(
                try world.member("n1", store: AgentWorld.store, membership: "removed", sequence: 9))
        )
        world.settle()
        #expect(world.hasEnded)
    }

    @Test func `the agent of a leaving node still runs after the node has left all groups`() throws
    {
        var world = AgentWorld()
        world.begin()
        world.give(.stop(leave: true, reason: "retired"))
        world.settle()
        func view(in groups: [String], _ sequence: UInt64) throws -> AgentInput {
            .member(
                try world.member(
                    "n1", store: AgentWorld.store, membership: "removing", in: groups,
                    sequence: sequence))
        }
        world.give(try view(in: ["g1", "g2"], 8))
        world.give(try view(in: ["g2"], 9))
        // The node is in no group, but the command to stop its server is still in flight.
        world.give(try view(in: [], 10))
        world.settle()
        #expect(!world.hasEnded)
        world.give(
            .member(
                try world.member(
                    "n1", store: AgentWorld.store, membership: "removed", sequence: 11)))
        world.settle()
        #expect(world.hasEnded)
    }

    @Test func `the agent of a leaving node without groups waits until its view is recent`() throws
    {
        var world = AgentWorld()
        world.begin()
        world.give(
            .member(
                try world.member("n1", store: AgentWorld.store, membership: "known", sequence: 8)))
        world.settle()
        #expect(!world.hasEnded)
        world.give(.stop(leave: true, reason: "retired"))
        world.settle()
        #expect(!world.hasEnded)
        world.wait(.seconds(5))
        #expect(world.hasEnded)
    }
}
