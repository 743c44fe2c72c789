/// When does a change of the list go out?
///
/// A change after a quiet moment goes out at once. The further changes of a burst wait until it ends. A burst that
/// does not end goes out at growing intervals.
package struct ChangePace: Sendable {
    private static let quiet = Duration.milliseconds(200)
    private static let waitMin = Duration.seconds(1)
    private static let waitMax = Duration.seconds(4)

    private var lastChange: Duration?
    /// When the oldest waiting change has to go out in any case; nil if none waits.
    private var limit: Duration?
    private var wait = waitMin

    package init() {}

    /// When the waiting changes go out; nil if there are none. All times are monotonic.
    package var due: Duration? { limit.map { min($0, (lastChange ?? $0) + Self.quiet) } }

    /// Follows each new list.
    package mutating func noteChange(at now: Duration) {
        defer { lastChange = now }
        guard let lastChange, now - lastChange < Self.quiet else {
            (limit, wait) = (now, Self.waitMin)
            return
        }
        guard limit == nil else { return }
        limit = now + wait
        wait = min(wait * 2, Self.waitMax)
    }

    /// All waiting changes have gone out.
    package mutating func noteSent() { limit = nil }
}
