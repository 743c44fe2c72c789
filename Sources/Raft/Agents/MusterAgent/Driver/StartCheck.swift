internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Finds out whether a blank node could start its server (membership rule 6.14).
///
/// The first check is a part of the first observation, so the announcement of the node contains its
/// result. It is repeated until a server runs or the node has data.
final class StartCheck: Sendable {
    /// How long a result is used.
    static let interval = Duration.seconds(5)

    /// Nil while the node does not wait for a start.
    private let last = Mutex<(at: Duration, prospect: StartProspect)?>(nil)

    /// Empty unless the node waits for a start.
    func prospect(of executor: any Executor, after seen: NodeObservation) async -> StartProspect {
        guard seen.blank, seen.groups.allSatisfy({ $0.state == .stopped }) else {
            last.withLock { $0 = nil }
            return StartProspect()
        }
        if let known = last.withLock({ $0 }), now - known.at < Self.interval {
            return known.prospect
        }
        var prospect = await executor.checkStart(after: seen)
        prospect.problems = prospect.problems.map(\.preventingStart)
        last.withLock { [prospect] in $0 = (now, prospect) }
        return prospect
    }

    /// The reason why an observation failed. A node that cannot be observed cannot be checked, so it
    /// prevents the start of a node that was waiting for one.
    func rated(_ problem: NodeProblem) -> NodeProblem {
        last.withLock { $0 == nil } ? problem : problem.preventingStart
    }

    private var now: Duration { .nanoseconds(SystemClock.bootNanoseconds()) }
}
