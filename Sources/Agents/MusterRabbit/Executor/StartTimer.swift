internal import Synchronization

/// Has RabbitMQ been starting for unusually long? A start can hang for ever, for example if Erlang's
/// name service does not get over a partition.
package final class StartTimer: Sendable {
    /// When the present start was first seen; nil while RabbitMQ does not start.
    private let since = Mutex<Duration?>(nil)

    private static let usualMax = Duration.seconds(120)

    package init() {}

    /// Notes that RabbitMQ is starting.
    ///
    /// - Returns: whether that has lasted for more than two minutes.
    package func noteStart(at now: Duration) -> Bool {
        since.withLock { since in
            let begin = since ?? now
            since = begin
            return now - begin > Self.usualMax
        }
    }

    /// Notes that the start has ended, with or without success.
    package func reset() { since.withLock { $0 = nil } }
}
