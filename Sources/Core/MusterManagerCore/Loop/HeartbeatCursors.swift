package import MusterValues

/// How far has the manager read the topic `heartbeats`, and may it have missed any heartbeat?
///
/// Publishers choose their own partitions, so a manager that owns any cluster has a cursor in each one.
/// `Subscriber` says which of them move by forwarded records.
///
/// Invariant: `isBehind` stays true until every heartbeat from before a takeover is read. The loop
/// evaluates no deadline during that time.
///
/// Example: a partition is read up to offset 900 when the manager takes more clusters over, and
/// needs their heartbeats from offset 500 on. `position` goes back to 500, and `reached` stays at
/// 900. So the loop can tell that the records in between are repetitions for its other clusters.
package struct HeartbeatCursors: Sendable {
    struct Cursor: Sendable {
        /// Where reading continues.
        var position: Offset
        /// The end of the partition at the last takeover. Earlier records are history.
        var end: Offset
        /// The highest position so far. It is after `position` while records are read again.
        var reached: Offset
        var lowestRead: Offset
        var logStart: Offset
    }

    private(set) var cursors = SortedMap<TopicPartition, Cursor>()
    /// Whether records from before a takeover are still to be read.
    package private(set) var isBehind = false
    /// In monotonic time.
    private var behindSince = Duration.zero
    /// Whether the history is read, and the present ends of the partitions are not known yet.
    private var awaitsEnds = false
    /// By how many records the next search goes back.
    private var rewindDistance = Self.rewindDistanceMin
    /// The monotonic time up to which all heartbeats are known to be read; nil before the first
    /// check.
    private var fullyReadAt: Duration?
    /// The ends that the partitions had at a monotonic time; nil once reading has reached these
    /// ends.
    private var pendingCheck: (at: Duration, ends: SortedMap<TopicPartition, Offset>)?

    private static let rewindDistanceMin: UInt64 = 4096

    package init() {}

    /// Makes sure that a partition is read from an offset on.
    ///
    /// - Returns: whether the reader must be moved there.
    package mutating func ensureReading(
        _ partition: TopicPartition, from: Offset, kept: Range<Offset>, now: Duration
    )
        -> Bool
    {
        if !isBehind { behindSince = now }
        let known = cursors[partition]
        var cursor =
            known
            ?? Cursor(position: from, end: from, reached: from, lowestRead: from, logStart: from)
        cursor.position = min(cursor.position, from)
        cursor.end = max(cursor.reached, kept.upperBound)
        (cursor.lowestRead, cursor.logStart) = (from, kept.lowerBound)
        cursors[partition] = cursor
        rewindDistance = Self.rewindDistanceMin
        if cursor.position < cursor.end { isBehind = true }
        return cursor.position != known?.position
    }

    /// Notes where reading continues, after records were read or skipped.
    package mutating func advance(_ partition: TopicPartition, to next: Offset) {
        cursors.update(partition) { cursor in
            cursor.position = max(cursor.position, next)
            cursor.reached = max(cursor.reached, next)
        }
        if isBehind { isBehind = awaitsEnds || cursors.hasValue { $0.position < $0.end } }
    }

    /// Continues in a partition that does not have the next record.
    mutating func skipToRetainedRecords(in partition: TopicPartition, kept: Range<Offset>) {
        guard var cursor = cursors[partition] else { return }
        if cursor.position > kept.upperBound {
            let end = kept.upperBound
            cursor = Cursor(position: end, end: end, reached: end, lowestRead: end, logStart: end)
            pendingCheck = nil
        }
        cursor.logStart = max(cursor.logStart, kept.lowerBound)
        cursors[partition] = cursor
        advance(partition, to: kept.lowerBound)
    }

    /// Goes back in each partition that has older records. Each call goes eight times as far.
    ///
    /// - Returns: the new positions; empty if everything was read.
    package mutating func rewindFurther() -> [Position] {
        var positions: [Position] = []
        for (partition, cursor) in cursors where cursor.lowestRead > cursor.logStart {
            let from = Offset(
                cursor.lowestRead.value
                    - min(rewindDistance, cursor.lowestRead.value - cursor.logStart.value))
            cursors.update(partition) {
                ($0.position, $0.lowestRead, $0.end) = (from, from, $0.reached)
            }
            positions.append(Position(partition, from))
            isBehind = true
        }
        rewindDistance *= 8
        return positions
    }

    /// If reading the history has taken longer than the limit, stays behind until the present ends
    /// are reached too. Otherwise one partition could show the present while another still has a
    /// backlog.
    mutating func awaitEnds(ifSlowerThan limit: Duration, now: Duration) {
        if now - behindSince > limit { (awaitsEnds, isBehind) = (true, true) }
    }

    /// Notes where the partitions end now, or nil if the log cannot show all heartbeats.
    mutating func expect(_ ends: SortedMap<TopicPartition, Offset>?, now: Duration) {
        if cursors.isEmpty { return }
        if awaitsEnds {
            (awaitsEnds, behindSince) = (false, now)
            for (partition, end) in ends ?? SortedMap() {
                cursors.update(partition) { $0.end = max($0.end, end) }
            }
            isBehind = cursors.hasValue { $0.position < $0.end }
        }
        fullyReadAt = fullyReadAt ?? now
        if pendingCheck == nil, let ends { pendingCheck = (now, ends) }
    }

    /// For how long heartbeats may have been written that were not read.
    mutating func timeSinceFullyRead(now: Duration) -> Duration {
        if let (at, ends) = pendingCheck,
            ends.allSatisfy({ cursors[$0.key]?.reached ?? .zero >= $0.value })
        {
            (fullyReadAt, pendingCheck) = (at, nil)
        }
        return fullyReadAt.map { now - $0 } ?? .zero
    }
}
