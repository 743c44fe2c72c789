import MusterAgent
import MusterModel
import MusterWire
import Testing

/// The agent is killed at each point of the execution of a command, before and after each effect,
/// and started again on the same disk.
@Suite struct AgentCrashTests {
    /// The result of a run in which the agent was killed once.
    struct CrashResult {
        var world: AgentWorld
        var command: CommandRecord
    }

    /// - Parameters:
    ///   - steps: the number of effects that are performed and answered before the crash.
    ///   - unanswered: whether one more effect is performed without an answer.
    private func crash(
        after steps: Int, unanswered: Bool, _ outcome: CommandOutcome,
        _ action: Command.Action = .removeMember
    ) -> CrashResult {
        var world = AgentWorld()
        world.begin()
        world.outcome = outcome
        let command = world.command(7, action)
        world.give(.command(command))
        world.settle(steps: steps)
        if unanswered { world.performUnanswered() }
        world.restart()
        world.begin()
        // The log still has the command, so the agent reads it again.
        world.give(.command(command))
        world.settle()
        world.wait(.seconds(30))
        return CrashResult(world: world, command: command)
    }

    private static let points = (0..<12).flatMap { [($0, false), ($0, true)] }

    @Test(arguments: points)
    func `a command is executed at most once, and its report is correct`(
        _ steps: Int, _ unanswered: Bool
    ) {
        for outcome in [
            CommandOutcome.succeeded(detail: ""), .failed(.failed, retryable: true, ""),
            .unknown(detail: ""),
        ] {
            let result = crash(after: steps, unanswered: unanswered, outcome)
            let (world, id) = (result.world, result.command.id)
            #expect(world.executed.count <= 1)
            let reports = world.reports(id)
            let began = world.disk.contains {
                if case .began(id, _, _, _) = $0 { true } else { false }
            }
            #expect(began || world.executed.isEmpty, "executed before its beginning was durable")
            #expect(
                began == !reports.isEmpty, "begun without a report, or reported without a beginning"
            )
            for report in reports {
                switch report {
                case .commandSucceeded(let it):
                    #expect(outcome == .succeeded(detail: "") && world.executed.count == 1)
                    #expect(it.executor == result.command.command.executor)
                case .commandFailed(let it, _):
                    #expect(outcome != .succeeded(detail: "") && outcome != .unknown(detail: ""))
                    #expect(it.executor == result.command.command.executor)
                case .commandOutcomeUnknown(let it):
                    #expect(it.executor == result.command.command.executor)
                default: break
                }
            }
        }
    }

    @Test(arguments: Command.Action.cases.values.filter { $0 != .observeGroup })
    func `a command without a noted end is reported as unknown and not repeated`(
        _ action: Command.Action
    ) {
        // The crash is after the execution and before the end is durable. `observeGroup` changes
        // nothing, so its beginning is not noted.
        let result = crash(after: 1, unanswered: true, .succeeded(detail: ""), action)
        #expect(result.world.executed.count == 1)
        guard case .commandOutcomeUnknown? = result.world.reports(result.command.id).first else {
            return #expect(Bool(false), "\(result.world.facts)")
        }
    }

    @Test func `a noted result that was not reported is reported after a restart`() {
        let result = crash(
            after: 2, unanswered: true,
            .failed(.notLeader, retryable: true, hint: NodeID(unchecked: "n2"), "x"))
        let failure = result.world.failure(result.command.id)
        #expect(failure?.code == .notLeader)
        #expect(failure?.leaderHint == NodeID(unchecked: "n2"))
    }

    @Test func `the crash points include the start and the end of the execution`() {
        let (steps, _) = Self.points.last ?? (0, false)
        let result = crash(after: steps, unanswered: false, .succeeded(detail: ""))
        #expect(result.world.disk.contains(.reported(result.command.id)))
        let first = crash(after: 0, unanswered: false, .succeeded(detail: ""))
        #expect(first.world.disk.isEmpty && first.world.executed.isEmpty)
    }

    @Test(arguments: points)
    func `prepareNode is executed at most once, and success is reported for the old store`(
        _ steps: Int, _ unanswered: Bool
    ) {
        let result = crash(
            after: steps, unanswered: unanswered, .succeeded(detail: ""), .prepareNode)
        #expect(result.world.executed.count <= 1)
        let stores = result.world.reports(result.command.id).compactMap {
            if case .commandSucceeded(let report) = $0 { report.executor.store } else { nil }
        }
        #expect(stores.allSatisfy { $0 == AgentWorld.store })
        #expect(stores.isEmpty || result.world.renewals == 1, "success without a new store")
        // The last crash is after the report.
        #expect(steps < Self.points.count / 2 - 1 || stores.count == 1)
    }
}
