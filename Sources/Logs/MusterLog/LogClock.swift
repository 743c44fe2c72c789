package import MusterValues

/// The time of the log as a manager knows it: the append time of the newest record read, plus the
/// monotonic time since then. It does not use a wall clock.
///
/// Different clocks may date the records of different partitions: each broker has its own clock,
/// and so has each process that writes to a log in a file. One wrong clock must not stop a cluster.
/// The clock therefore follows the heartbeats, which show who is alive, even if they jump. Without
/// heartbeats it follows the records of managers. It follows other records only until the first
/// heartbeat or manager record.
package struct LogClock: Sendable {
    private var appended: Timestamp?
    private var read: Duration = .zero
    /// The most reliable source that has set the clock, and when; nil before the first live record.
    private var basis: (source: Source, at: Duration)?

    /// The estimate before the last step back, and when that step came. A record that was only read late
    /// looks like such a step, and must not make the inputs after it look as if they came from the future.
    private var beforeStepBack: (time: Timestamp, at: Duration)?

    /// Who wrote a record, in the order of reliability.
    package enum Source: Int, Sendable {
        case others, managers, heartbeats
    }

    /// A difference of more than this from the estimate is a jump.
    package static let leapMin: Duration = .seconds(10)
    private static let largeStep: Duration = .seconds(1)
    /// How long heartbeats that have stopped still count more than records of managers.
    private static let basisMax: Duration = .seconds(60)

    package init() {}

    /// Notes a record that was read, or an append that was acknowledged.
    ///
    /// - Parameters:
    ///   - isLive: whether the record is at the end of its partition. An older one only moves the
    ///     clock forward.
    ///   - now: the monotonic time.
    package mutating func note(
        _ moment: Timestamp, isLive: Bool, from source: Source = .heartbeats, now: Duration
    ) {
        if !isLive, let appended {
            // The estimate is never lower, and computing it costs more.
            if moment <= appended { return }
            if let estimate = time(now), moment <= estimate { return }
        }
        if isLive {
            if isOutvoted(source, now) { return }
            basis = (source, now)
        }
        if let estimate = time(now), moment < estimate {
            let highest = max(estimate, earlierEstimate(now) ?? estimate)
            // Each record is read a little late, so only a large step may prolong an earlier estimate.
            if highest == estimate || estimate - moment > Self.largeStep {
                beforeStepBack = (highest, now)
            }
        }
        appended = moment
        read = now
    }

    /// The time of the log; nil before any record was read.
    package func time(_ now: Duration) -> Timestamp? {
        appended.map { $0 + max(.zero, now - read) }
    }

    /// The time of an input: the append time of its record, unless that is far ahead of the time of
    /// the log, and of the last decision.
    package func moment(of appended: Timestamp, after decided: Timestamp, now: Duration)
        -> Timestamp
    {
        guard let basis, basis.source != .others, let estimate = time(now),
            appended - max(estimate, earlierEstimate(now) ?? estimate, decided) > Self.leapMin
        else { return appended }
        return estimate
    }

    /// What the time would be without a recent step back; nil if there was none.
    private func earlierEstimate(_ now: Duration) -> Timestamp? {
        beforeStepBack.flatMap { now - $0.at < Self.basisMax ? $0.time + (now - $0.at) : nil }
    }

    /// Whether the clock currently follows a more reliable source.
    private func isOutvoted(_ source: Source, _ now: Duration) -> Bool {
        guard let basis, source.rawValue < basis.source.rawValue else { return false }
        return source == .others || now - basis.at < Self.basisMax
    }
}
