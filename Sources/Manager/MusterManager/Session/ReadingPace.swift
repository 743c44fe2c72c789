package import MusterModel

/// When a manager reads next.
///
/// Waking up for a heartbeat costs more than considering it. So while many of them arrive, records
/// are collected for a moment and evaluated together. A manager's own decisions are read back at once.
package struct ReadingPace {
    package static let pause = Duration.milliseconds(200)
    /// At so many heartbeats in a second, records are collected. More are a backlog, or come in large
    /// batches anyway.
    private static let rates = 50.0...20_000

    private var second: (start: Duration, heartbeats: Int)?
    /// Whether the reader takes what is there, and then pauses instead of waiting for a record.
    package private(set) var isCollecting = false

    package init() {}

    /// Whether a pause is negligible beside the time limits of a cluster.
    package static func suits(_ policy: Policy) -> Bool {
        min(policy.lease, policy.observationAgeMax) >= pause * 25
    }

    /// Notes what one read has returned.
    package mutating func note(heartbeats: Int, at now: Duration) {
        let (start, before) = second ?? (now, 0)
        second = (start, before + heartbeats)
        let seconds = (now - start) / .seconds(1)
        if Double(before + heartbeats) > Self.rates.upperBound { isCollecting = false }
        guard seconds >= 1 else { return }
        isCollecting = Self.rates.contains(Double(before + heartbeats) / seconds)
        second = (now, 0)
    }
}
