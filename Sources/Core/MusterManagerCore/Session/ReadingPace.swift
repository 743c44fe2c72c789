import MusterValues

/// Should the reader pause between reads, so that heartbeats arrive in batches?
///
/// Waking up for a heartbeat costs more than processing the heartbeat. So while many heartbeats
/// arrive, records are collected for a moment and evaluated together. A manager's own decisions are
/// read back at once.
package struct ReadingPace {
    package static let pause = Duration.milliseconds(200)
    /// The reader pauses at these numbers of heartbeats per second. A higher rate is a backlog, or
    /// comes in large batches anyway.
    private static let batchingRates = 50.0...20_000

    private var sample: (start: Duration, heartbeats: Int)?
    /// Whether the reader takes the available records and then pauses, instead of waiting for the
    /// next record.
    package private(set) var isCollecting = false

    package init() {}

    /// Whether a pause is negligible beside the time limits of a cluster.
    package static func suits(_ limits: TimeLimits) -> Bool { suits(lease: limits.shortest) }

    /// The same for one lease.
    package static func suits(lease: Duration) -> Bool { lease >= pause * 25 }

    /// Notes what one read has returned.
    package mutating func note(heartbeats: Int, at now: Duration) {
        let (start, before) = sample ?? (now, 0)
        sample = (start, before + heartbeats)
        let seconds = (now - start) / .seconds(1)
        if Double(before + heartbeats) > Self.batchingRates.upperBound { isCollecting = false }
        guard seconds >= 1 else { return }
        isCollecting = Self.batchingRates.contains(Double(before + heartbeats) / seconds)
        sample = (now, 0)
    }
}
