package import MusterFormat
package import MusterLog
package import MusterValues

/// Until when has the log worked, as this manager has seen with its own records? (Rule 10.15.)
///
/// The manager appends a *probe* to each partition of `heartbeats`. A probe has *come back* when the log has
/// acknowledged it, and the partition is read past its offset. Every heartbeat that the partition took before the
/// probe was sent has then been read. Only offsets and the monotonic clock count, so neither a broker's clock nor
/// a publisher's record can make a proof.
///
/// Invariant: each partition has at most one append without a result.
///
/// Example: the broker freezes at second 10, and the probe of second 11 comes back at second 40. That proves
/// second 11. The next probe leaves at once, and proves second 40.
package struct LogProbes: Sendable {
    private struct Partition: Sendable {
        /// This and all other points in time are monotonic.
        var sentAt: Duration?
        /// The append without a result, and how far the partition was read when it left.
        var inFlight: (token: UInt64, read: Offset)?
        /// The acknowledged probes that are not read yet, oldest first.
        var unread: [(offset: Offset, sentAt: Duration)] = []
        var provenAt: Duration?
        var read: Offset
        var isUrgent = false
    }

    /// When the oldest of the partitions' last probes that came back was sent; nil until each partition has one.
    package private(set) var provenAt: Duration?
    private var partitions = SortedMap<TopicPartition, Partition>()
    private var isFailing = false

    /// If a reader is further behind, later probes of the partition prove nothing.
    private static let unreadMax = 16
    private static let probesPerLease = 4

    package init() {}

    /// When `sendWhatIsDue` has work; nil if it waits for the log.
    package func nextDue(lease: Duration) -> Duration? {
        partitions.lazy.compactMap { Self.due($0.value, lease) }.min()
    }

    private static func due(_ partition: Partition, _ lease: Duration) -> Duration? {
        guard partition.inFlight == nil else { return nil }
        if partition.isUrgent, partition.provenAt == partition.sentAt { return .zero }
        return partition.sentAt.map { $0 + interval(lease) } ?? .zero
    }

    private static func interval(_ lease: Duration) -> Duration {
        .milliseconds(lease.milliseconds / Int64(probesPerLease))
    }

    /// The partitions whose last probe has not come back, although it is time for the next one.
    package func overduePartitions(lease: Duration, now: Duration) -> [TopicPartition] {
        partitions.compactMap { place, partition in
            guard let sentAt = partition.sentAt, partition.provenAt != sentAt else { return nil }
            return sentAt + Self.interval(lease) <= now ? place : nil
        }
    }

    /// Has the next probe of a partition sent as soon as the last one has come back.
    package mutating func hurry(_ place: TopicPartition) {
        partitions.update(place) { $0.isUrgent = true }
    }

    /// Appends a probe to each partition whose last one left a quarter of the lease ago.
    package mutating func sendWhatIsDue(
        lease: Duration, _ probe: ProbeRecord, now: Duration, _ effects: inout LoopEffectBuffer
    ) {
        for (place, partition) in partitions {
            guard let due = Self.due(partition, lease), due <= now else { continue }
            let token = effects.nextToken()
            partitions.update(place) {
                ($0.sentAt, $0.inFlight, $0.isUrgent) = (now, (token, $0.read), false)
            }
            let record = probe.outgoing(name: "\(place.partition)/\(now.milliseconds)")
            effects.append(.append(token: token, NewRecord(record, place.partition)))
        }
    }

    /// Notes how far a partition is read. From now on, it gets probes.
    package mutating func noteRead(_ place: TopicPartition, upTo next: Offset) {
        if partitions[place] == nil { (partitions[place], provenAt) = (Partition(read: next), nil) }
        partitions.update(place) {
            // The partition has lost its end, so its offsets will be given to other records.
            if next < $0.read { $0.unread = [] }
            $0.read = next
        }
        takeReturnedProbes(of: place)
    }

    /// - Returns: whether the token is that of a probe.
    package mutating func acknowledge(_ token: UInt64, at offset: Offset) -> Bool {
        guard let place = place(of: token) else { return false }
        isFailing = false
        partitions.update(place) { partition in
            // An offset that was read before the probe left shows that the reader is in the wrong place.
            guard let probe = partition.inFlight.take(), offset >= probe.read,
                let sentAt = partition.sentAt, partition.unread.count < Self.unreadMax
            else { return }
            partition.unread.append((offset, sentAt))
        }
        takeReturnedProbes(of: place)
        return true
    }

    /// - Returns: whether the token is that of a probe.
    package mutating func fail(
        _ token: UInt64, _ error: LogError, _ effects: inout LoopEffectBuffer
    ) -> Bool {
        guard let place = place(of: token) else { return false }
        partitions.update(place) { $0.inFlight = nil }
        if !isFailing {
            effects.log(.warning, "a probe was not written, so no silence counts: \(error)")
        }
        isFailing = true
        return true
    }

    private func place(of token: UInt64) -> TopicPartition? {
        partitions.first { $0.value.inFlight?.token == token }?.key
    }

    private mutating func takeReturnedProbes(of place: TopicPartition) {
        guard var partition = partitions[place],
            let newest = partition.unread.lastIndex(where: { $0.offset < partition.read })
        else { return }
        partition.provenAt = partition.unread[newest].sentAt
        partition.unread.removeFirst(newest + 1)
        partitions[place] = partition
        let times = partitions.compactMap(\.value.provenAt)
        provenAt = times.count == partitions.count ? times.min() : nil
    }
}
