internal import MusterChain
internal import MusterFormat
internal import MusterLog
package import MusterValues

/// The worker of one partition of the journal: how far has its takeover come, and where are its inputs read?
///
/// It alone decides about the clusters of that partition. A publisher may choose any partition, so it has a position
/// in each input partition. Those with its own number are its *own* ones: it quarantines and forwards their records,
/// and its checkpoint says where they continue.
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
    private let number: Int32
    /// The number of partitions of the journal.
    private let shareCount: Int32
    /// The offsets in the newest checkpoints of all partitions at the assignment.
    private let checkpointOffsets: SortedMap<TopicPartition, Offset>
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
    /// Where this worker has started to read. All earlier inputs were considered.
    private(set) var startOffsets = SortedMap<TopicPartition, Offset>()
    var misplaced = MisplacedInputs()
    var inputBarrier = InputBarrier()
    var membersEnd = MembersEnd()

    package init(
        _ number: Int32, of shareCount: Int32, beginToken: UInt64,
        checkpointOffsets: SortedMap<TopicPartition, Offset>,
        decidedOffsets: SortedMap<TopicPartition, Offset>
    ) {
        (self.number, self.shareCount) = (number, shareCount)
        self.beginToken = beginToken
        self.checkpointOffsets = checkpointOffsets
        self.decidedOffsets = decidedOffsets
    }

    /// Whether this manager publishes commands and views of the partition.
    var publishes: Bool { listener != nil }

    package var isCaughtUp: Bool { publishes && backlog.isEmpty }

    /// Whether it is one of its own partitions of facts and requests.
    func isOwn(_ input: TopicPartition) -> Bool {
        input.topic != .heartbeats && input.partition % shareCount == number
    }

    /// The own inputs that the log has deleted before any manager considered them.
    func lostInputs(given beginning: TakeoverOffsets) -> [LostInputs] {
        beginning.kept.compactMap { input, kept in
            guard isOwn(input) else { return nil }
            return LostInputs(
                input, kept, passed: decidedOffsets[input], resume: checkpointOffsets[input])
        }
    }

    /// Sets the position in each partition of facts and requests.
    package mutating func beginReading(_ beginning: TakeoverOffsets) {
        (journalEnd, quarantined) = (beginning.journalEnd, beginning.quarantined)
        for (input, kept) in beginning.kept where input.topic != .heartbeats {
            let resumed = checkpointOffsets[input] ?? kept.lowerBound
            // If the log lacks that offset, the owner of that partition halts.
            let start = min(max(resumed, kept.lowerBound), kept.upperBound)
            positions[input] = start
            if start == resumed { startOffsets[input] = start }
            if start < kept.upperBound { backlog[input] = kept.upperBound }
            if !isOwn(input) { misplaced.oweReceipt(upTo: Position(input, start)) }
        }
    }

    /// Notes that the journal is read up to `journalEnd`.
    package mutating func beginPublishing(listener: UInt64) { self.listener = listener }

    mutating func finishHistory() {
        if journalEnd != nil { isReadingHistory = false }
    }

    mutating func advance(_ partition: TopicPartition, to next: Offset) {
        positions.update(partition) { $0 = max($0, next) }
        if let end = backlog[partition], next >= end { backlog[partition] = nil }
    }

    mutating func advance(past batch: RecordBatch) {
        let partition = batch.partition
        advance(partition, to: batch.next)
        if isOwn(partition), marks[partition] == nil, batch.count > 0 {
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
