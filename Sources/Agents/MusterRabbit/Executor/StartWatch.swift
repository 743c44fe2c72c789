internal import Synchronization

/// How is the start of RabbitMQ going?
///
/// One observation cannot tell. A start can hang for ever, for example if Erlang's name service does not get
/// over a partition. And a broker whose start has failed looks like one that was only stopped.
package final class StartWatch: Sendable {
    /// What the observations since the broker last worked show.
    package enum Course: Sendable {
        /// The broker is not starting, and no start was seen.
        case noStart
        case starting
        /// The start has lasted for more than two minutes.
        case slow
        /// A start has ended before the broker worked. Another one may be under way.
        case failed
    }

    private struct State {
        /// When the present start was first seen; nil while RabbitMQ does not start.
        var since: Duration?
        var hasFailed = false
    }

    private let state = Mutex(State())

    private static let usualMax = Duration.seconds(120)

    package init() {}

    /// Notes an observation in which the broker does not work.
    package func note(isStarting: Bool, at now: Duration) -> Course {
        state.withLock { state in
            if !isStarting, state.since != nil { state.hasFailed = true }
            state.since = isStarting ? state.since ?? now : nil
            if let since = state.since, now - since > Self.usualMax { return .slow }
            if state.hasFailed { return .failed }
            return isStarting ? .starting : .noStart
        }
    }

    /// Notes that the broker works.
    package func reset() { state.withLock { $0 = State() } }
}
