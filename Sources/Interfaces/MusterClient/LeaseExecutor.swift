internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Connects a service with the agent that holds its lease. The service reports the state of its
/// groups, and carries out no commands.
final class LeaseExecutor: Executor {
    let mailbox = Mailbox<AgentInput>()
    private let seen: Mutex<NodeObservation>

    /// - Parameter groups: the first report.
    init(_ groups: [GroupReport]) throws(ClientError) {
        seen = Mutex(try Self.observation(groups))
    }

    /// Announces the node. Must be called first.
    ///
    /// - Parameter holdsData: whether its disk contains data.
    func begin(holdsData: Bool) {
        let observation = seen.withLock { seen in
            if holdsData { seen.blank = false }
            return seen
        }
        mailbox.send(.observed(observation))
    }

    func say(_ fact: Fact) { mailbox.send(.said(fact)) }

    func report(_ groups: [GroupReport]) throws(ClientError) {
        var observation = try Self.observation(groups)
        // The lock keeps the reports in order.
        seen.withLock { seen in
            observation.blank = observation.blank && seen.blank
            seen = observation
            mailbox.send(.observed(observation))
        }
    }

    func observe() async throws(ExecutorProblem) -> NodeObservation { seen.withLock { $0 } }

    func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome { Self.unsupported }

    func prepare(_ work: Work) async -> Preparation { .over(Self.unsupported) }

    /// The service is its own server, so that restarts with this process.
    private static let processStart = UInt64.random(in: 0..<1 << 48)

    private static let unsupported = CommandOutcome.failed(
        .unsupported, retryable: false,
        "the service holds its lease itself, and carries no commands out")

    private static func observation(
        _ groups: [GroupReport]
    ) throws(ClientError) -> NodeObservation {
        var reports: [MusterModel.GroupReport] = []
        for group in groups { reports.append(try group.core()) }
        reports.sort { $0.group < $1.group }
        for (left, right) in zip(reports, reports.dropFirst()) where left.group == right.group {
            throw .invalid("the group \(left.group) is named twice")
        }
        var seen = NodeObservation(
            blank: groups.isEmpty,
            list: reports.map {
                NodeGroup(group: $0.group, capabilities: Capabilities(), applied: $0.applied)
            }, groups: reports)
        seen.serverStart = processStart
        return seen
    }
}
