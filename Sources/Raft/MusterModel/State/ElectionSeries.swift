/// Elections in one group, each soon after the one before. Those that Muster has caused or permitted do not count.
package struct ElectionSeries: Hashable, Sendable {
    package var count: UInt32
    package var since: Timestamp
    package var last: Timestamp

    /// A restart of three voters, one after another, can cause so many.
    private static let usualCount: UInt32 = 3
    /// The series ends after so many leases without an election.
    private static let calmLeases = 6

    /// The series after an election.
    package init(at moment: Timestamp, after earlier: ElectionSeries?, lease: Duration) {
        (count, since, last) = (1, moment, moment)
        guard let earlier, earlier.goesOn(at: moment, lease: lease) else { return }
        (count, since) = (min(earlier.count, .max - 1) + 1, earlier.since)
    }

    package var isLong: Bool { count > Self.usualCount }

    /// Whether an election at that moment would continue the series.
    package func goesOn(at moment: Timestamp, lease: Duration) -> Bool {
        moment - last < lease * Self.calmLeases
    }
}
