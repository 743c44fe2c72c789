internal import MusterModel

/// How far a manager has read the partitions of the topic `heartbeats`.
///
/// Publishers choose their own partitions, so a manager that works on any cluster reads all of them.
struct HeartbeatTracks: Sendable {
    /// One partition.
    struct Track: Sendable {
        /// Where reading continues.
        var position: Offset
        /// The end of the records that existed when the work on a cluster began.
        var end: Offset
        /// The end of what was ever read. It is after `position` while records are read again.
        var reached: Offset
        /// The lowest offset that was read.
        var first: Offset
        /// The lowest offset that the log has.
        var oldest: Offset
    }

    private(set) var all = SortedMap<TopicPartition, Track>()
    /// Whether records from before the work on a cluster are still to be read.
    private(set) var isBehind = false
    /// When reading them began, in monotonic time.
    private var behindSince = Duration.zero
    /// Whether they are read, but the ends that the partitions have by now are not known yet.
    private var awaitsEnds = false
    /// By how many records the next search goes back.
    private var stride = Self.strideMin
    /// The monotonic time up to which all heartbeats are known to be read; nil before the first check.
    private var readUntil: Duration?
    /// The ends of the partitions at a later time, until they are reached.
    private var check: (at: Duration, ends: SortedMap<TopicPartition, Offset>)?

    private static let strideMin: UInt64 = 4096

    /// Makes sure that a partition is read from an offset on.
    ///
    /// - Returns: whether the reader must be moved there.
    mutating func need(_ place: TopicPartition, from: Offset, kept: Range<Offset>, now: Duration)
        -> Bool
    {
        if !isBehind { behindSince = now }
        let known = all[place]
        var track =
            known ?? Track(position: from, end: from, reached: from, first: from, oldest: from)
        track.position = min(track.position, from)
        track.end = max(track.reached, kept.upperBound)
        (track.first, track.oldest) = (from, kept.lowerBound)
        all[place] = track
        stride = Self.strideMin
        if track.position < track.end { isBehind = true }
        return track.position != known?.position
    }

    /// Notes where reading continues, after records were read or skipped.
    mutating func advance(_ place: TopicPartition, to next: Offset) {
        all.update(place) { track in
            track.position = max(track.position, next)
            track.reached = max(track.reached, next)
        }
        if isBehind { isBehind = awaitsEnds || all.hasValue { $0.position < $0.end } }
    }

    /// Continues in a partition that does not have the next record.
    ///
    /// - Returns: the new position.
    mutating func leap(in place: TopicPartition, kept: Range<Offset>) -> Offset {
        guard var track = all[place] else { return kept.upperBound }
        if track.position > kept.upperBound {
            let end = kept.upperBound
            track = Track(position: end, end: end, reached: end, first: end, oldest: end)
            check = nil
        }
        track.oldest = max(track.oldest, kept.lowerBound)
        all[place] = track
        advance(place, to: kept.lowerBound)
        return max(track.position, kept.lowerBound)
    }

    /// Goes back in each partition that has older records, each time by more.
    ///
    /// - Returns: the new positions; empty if everything was read.
    mutating func goBack() -> [Position] {
        var positions: [Position] = []
        for (place, track) in all where track.first > track.oldest {
            let from = Offset(
                track.first.value - min(stride, track.first.value - track.oldest.value))
            all.update(place) { ($0.position, $0.first, $0.end) = (from, from, $0.reached) }
            positions.append(Position(place, from))
            isBehind = true
        }
        stride *= 8
        return positions
    }

    /// Stays behind until the next ends are reached, if reading has taken longer than the limit. The
    /// heartbeats of that time may be unread in one partition, while another shows the present.
    mutating func awaitEnds(ifSlowerThan limit: Duration, now: Duration) {
        if now - behindSince > limit { (awaitsEnds, isBehind) = (true, true) }
    }

    /// Notes where the partitions end now, or nil if the log cannot show all heartbeats.
    mutating func expect(_ ends: SortedMap<TopicPartition, Offset>?, now: Duration) {
        if all.isEmpty { return }
        if awaitsEnds {
            (awaitsEnds, behindSince) = (false, now)
            for (place, end) in ends ?? SortedMap() {
                all.update(place) { $0.end = max($0.end, end) }
            }
            isBehind = all.hasValue { $0.position < $0.end }
        }
        readUntil = readUntil ?? now
        if check == nil, let ends { check = (now, ends) }
    }

    /// For how long heartbeats may have been written that were not read.
    mutating func doubt(now: Duration) -> Duration {
        if let (at, ends) = check, ends.allSatisfy({ all[$0.key]?.reached ?? .zero >= $0.value }) {
            (readUntil, check) = (at, nil)
        }
        return readUntil.map { now - $0 } ?? .zero
    }
}
