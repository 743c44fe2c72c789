/// How is the start of RabbitMQ going?
///
/// One observation cannot tell. A start can hang for ever, for example if Erlang's name service does not get
/// over a partition. And a broker whose start has failed looks like one that was only stopped.
package struct StartWatch: Sendable {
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

    /// When the present start was first seen; nil while RabbitMQ does not start.
    private var since: Duration?
    private var hasFailed = false

    private static let usualMax = Duration.seconds(120)

    package init() {}

    /// Notes an observation in which the broker does not work.
    package mutating func note(isStarting: Bool, at now: Duration) -> Course {
        if !isStarting, since != nil { hasFailed = true }
        since = isStarting ? since ?? now : nil
        if let since, now - since > Self.usualMax { return .slow }
        if hasFailed { return .failed }
        return isStarting ? .starting : .noStart
    }
}
