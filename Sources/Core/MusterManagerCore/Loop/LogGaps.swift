package import MusterValues

/// When did some partition of the topic `heartbeats` get no record? (Rule 10.15.)
///
/// Any record shows that the log worked: a heartbeat, or the probe of any manager. Partitions are read in any order.
///
/// Invariant: each gap ends later and is shorter than the one before it. A rule asks for the newest gap above
/// some length, so no other gap can be an answer, and the list stays short.
///
/// Example: a partition has records at seconds 0, 2, 32, 33 and 35. The gaps are 2 to 32, and 33 to 35.
package struct LogGaps: Sendable {
    package private(set) var all: [HeartbeatGap] = []
    /// The append time of the last record of each partition.
    private var last = SortedMap<TopicPartition, Timestamp>()

    /// No lease is so short that such a gap would count.
    private static let lengthMin = Duration.milliseconds(300)

    package init() {}

    /// Notes that the partition has got no record between this time and the first one that will be read.
    package mutating func begin(_ partition: TopicPartition, at start: Timestamp) {
        last[partition] = start
    }

    /// Notes the next record of a partition.
    ///
    /// - Returns: the length of the new gap before it; zero if there is none.
    package mutating func note(_ appended: Timestamp, in partition: TopicPartition) -> Duration {
        defer { last[partition] = appended }
        guard let from = last[partition], appended - from >= Self.lengthMin else { return .zero }
        let length = appended - from
        if all.contains(where: { $0.to >= appended && $0.to - $0.from >= length }) { return .zero }
        all.removeAll { $0.to <= appended && $0.to - $0.from <= length }
        let place = all.firstIndex { $0.to > appended } ?? all.count
        all.insert(HeartbeatGap(from: from, to: appended), at: place)
        return length
    }
}
