internal import MusterChain
internal import MusterFormat
internal import MusterLog
package import MusterValues

/// How far has the takeover of a journal partition come, and where are its inputs read?
///
/// Ownership only avoids double work: the journal's hash chain keeps two owners safe. A takeover begins
/// when the states of the partition are loaded: see `FollowedPartitions`.
///
/// ```
/// assigned ──beginReading──► reading ──journal read──► publishing ──backlog read──► caught up
/// ```
///
/// Invariant: the partition is caught up only when all decisions and inputs from before the
/// takeover are read. No deadline is evaluated earlier.
///
/// Example: the checkpoint says offset 40, and the requests end at 45. A removal became due while
/// the partition had no owner. That removal waits for requests 40 to 44, which may cancel it.
package struct OwnedPartition: Sendable {
    /// The token of the `LoopEffect.begin` of this takeover.
    let beginToken: UInt64
    /// The offsets in the newest checkpoint at the assignment; nil without a checkpoint.
    private let checkpointOffsets: SortedMap<TopicPartition, Offset>?
    /// The highest input offsets that any cluster's state covered at the assignment.
    private let decidedOffsets: SortedMap<TopicPartition, Offset>
    /// Where to continue reading facts and requests; empty until the log has answered.
    package private(set) var positions = SortedMap<TopicPartition, Offset>()
    /// The ends that the input partitions had at the takeover, until reading reaches them.
    private(set) var backlog = SortedMap<TopicPartition, Offset>()
    /// For each input partition, a record that no checkpoint has passed yet.
    private var marks = SortedMap<TopicPartition, RecordMark>()
    /// The end of the journal partition at the takeover; nil until the log has answered.
    private(set) var journalEnd: Offset?
    /// Whether the heartbeats from before the takeover are still to be read.
    private(set) var isReadingHistory = true
    /// Identifies this period of ownership in the nodes' views; nil until publishing begins. An
    /// agent that sees a new value sends full reports again.
    private(set) var listener: UInt64?
    /// The inputs that earlier owners have quarantined, and that this one may read again.
    private(set) var quarantined = KnownQuarantine()
    var inputBarrier = InputBarrier()
    var membersEnd = MembersEnd()

    package init(
        beginToken: UInt64, checkpointOffsets: SortedMap<TopicPartition, Offset>?,
        decidedOffsets: SortedMap<TopicPartition, Offset>
    ) {
        self.beginToken = beginToken
        self.checkpointOffsets = checkpointOffsets
        self.decidedOffsets = decidedOffsets
    }

    /// Whether this manager publishes commands and views of the partition.
    var publishes: Bool { listener != nil }

    package var isCaughtUp: Bool { publishes && backlog.isEmpty }

    /// The inputs that the log has deleted before any manager considered them.
    func lostInputs(given beginning: TakeoverOffsets) -> [LostInputs] {
        beginning.kept.compactMap { input, kept in
            if input.topic == .heartbeats { return nil }
            return LostInputs(
                input, kept, passed: decidedOffsets[input], resume: checkpointOffsets?[input])
        }
    }

    /// - Returns: where to start in each partition of facts and requests.
    package mutating func beginReading(_ beginning: TakeoverOffsets) -> [Position] {
        (journalEnd, quarantined) = (beginning.journalEnd, beginning.quarantined)
        var starts: [Position] = []
        for (input, kept) in beginning.kept where input.topic != .heartbeats {
            let start = checkpointOffsets?[input] ?? kept.lowerBound
            positions[input] = start
            if start < kept.upperBound { backlog[input] = kept.upperBound }
            starts.append(Position(input, start))
        }
        return starts
    }

    /// Notes that the journal is read up to `journalEnd`.
    package mutating func beginPublishing(listener: UInt64) { self.listener = listener }

    mutating func finishHistory() {
        if journalEnd != nil { isReadingHistory = false }
    }

    mutating func advance(past batch: RecordBatch) {
        let partition = batch.partition
        positions[partition] = max(positions[partition] ?? .zero, batch.next)
        if let end = backlog[partition], batch.next >= end {
            backlog[partition] = nil
        }
        if marks[partition] == nil, batch.count > 0 {
            let last = batch.record(at: batch.count - 1)
            marks[partition] = RecordMark(
                offset: last.position.offset, hash: last.contentHash)
        }
    }

    /// Removes and returns the marks of the records that a checkpoint at these offsets passes.
    mutating func takeMarks(before offsets: SortedMap<TopicPartition, Offset>) -> SortedMap<
        TopicPartition, RecordMark
    > {
        var taken = SortedMap<TopicPartition, RecordMark>()
        for (input, next) in offsets {
            guard let mark = marks[input], mark.offset < next else { continue }
            taken[input] = mark
            marks[input] = nil
        }
        return taken
    }
}

extension ChainReader {
    /// For each input partition of a journal partition, the highest offset that any cluster's state
    /// covers.
    func decidedInputOffsets(of partition: Int32) -> SortedMap<TopicPartition, Offset> {
        var offsets = SortedMap<TopicPartition, Offset>()
        for cluster in clusters {
            for (input, next) in cluster.fold.next
            where self.journalPartition(of: input) == partition {
                offsets[input] = max(offsets[input] ?? .zero, next)
            }
        }
        return offsets
    }
}
