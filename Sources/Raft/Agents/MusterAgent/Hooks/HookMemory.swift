internal import MusterModel
internal import Synchronization

/// What the hooks of a node know of its cluster.
final class HookMemory: Sendable {
    let surroundings = Mutex(Surroundings())
    /// Whether an observation has had the member `protected`.
    let hasSeenCopies = Mutex(false)
    /// Since when each id without a name is in a view.
    private let unknown = Mutex<[String: ContinuousClock.Instant]>([:])

    /// How long the agent of a new member may take to report its id.
    private static let patience = Duration.seconds(20)

    func observation(_ stated: StatedObservation) -> NodeObservation {
        let known = surroundings.withLock { $0 }
        let ids = stated.unknownIDs(in: known)
        let awaited = unknown.withLock { since in
            since = Dictionary(uniqueKeysWithValues: ids.map { [since] in ($0, since[$0] ?? .now) })
            return Set(since.filter { .now - $0.value < Self.patience }.keys)
        }
        let seen = stated.observation(in: known, awaited: awaited)
        if seen.protected != nil { hasSeenCopies.withLock { $0 = true } }
        return seen
    }
}
