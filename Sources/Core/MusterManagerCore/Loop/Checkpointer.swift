package import MusterChain
internal import MusterFormat
internal import MusterLog
package import MusterValues

/// From which offsets may the next manager read facts and requests?
///
/// Invariant: a checkpoint stays true forever. Every input before its offsets is covered by an
/// accepted record, or gave no decision on an accepted state that was current when the input was
/// appended, or later. To prove the second case, a checkpoint takes three steps:
///
/// ```
/// note the offsets ──► ask for the journal's ends ──► read to these ends, then write
/// ```
///
/// Example: the inputs are considered up to offset 20. Reading the journal to its end shows a
/// decision of another manager, so a reset returns the inputs from 17 on to the queue. The
/// checkpoint then says 17.
package struct Checkpointer: Sendable {
    /// For each input partition, the first offset that the next manager must read.
    package typealias InputOffsets = SortedMap<TopicPartition, Offset>

    /// The newest checkpoint of each journal partition, written by any manager.
    private(set) var newest = SortedMap<Int32, Checkpoint>()
    /// Whether the last checkpoint before a shutdown is made.
    private(set) var hasFinalCheckpoint = false
    /// The own partitions whose last checkpoint in the log is not the newest one.
    private var overwritten: Set<Int32> = []
    private let interval: Duration
    private var due: Duration = .zero
    private var draft: Draft?
    /// The open requests for ends, by token, with how far the partition was read at the time.
    private var endRequests: [UInt64: (partition: Int32, read: Offset)] = [:]

    private struct Draft: Sendable {
        /// By journal partition.
        var offsets: SortedMap<Int32, InputOffsets>
        /// The partitions of the journal whose ends are not known yet.
        var asked: Set<Int32>
        var journalEnds: [Int32: Offset] = [:]
        let isFinal: Bool

        mutating func keepBefore(_ inputs: (Int32) -> [Position]) {
            for partition in offsets.keys {
                offsets.update(partition) { found in
                    for input in inputs(partition) {
                        found.update(input.partition) { $0 = min($0, input.offset) }
                    }
                }
            }
        }
    }

    package init(interval: Duration) { self.interval = interval }

    /// When the next checkpoint begins, in monotonic time; nil while a checkpoint is in progress.
    var nextStart: Duration? { draft == nil ? due : nil }

    /// The checkpoint in progress, in words, for tests.
    var unfinishedWork: [String] { draft.map { ["a checkpoint to \($0.journalEnds)"] } ?? [] }

    /// Takes a checkpoint that was read from the log.
    mutating func adopt(_ checkpoint: Checkpoint) { newest[checkpoint.partition] = checkpoint }

    /// Takes a checkpoint of an own partition that was read from the log. Its last owner may have written it late,
    /// and other managers wait for the receipts.
    mutating func compare(_ read: Checkpoint) {
        let own = newest[read.partition]
        if own?.positions == read.positions, own?.receipts == read.receipts {
            overwritten.remove(read.partition)
        } else {
            overwritten.insert(read.partition)
        }
    }

    /// Takes what a loader has found for a partition, which may be nothing.
    mutating func replace(of partition: Int32, with loaded: [Checkpoint]) {
        newest[partition] = loaded.first { $0.partition == partition }
    }

    /// The manager has considered no input for this journal partition, and stops reading it.
    mutating func stopAwaiting(_ partition: Int32) {
        endRequests = endRequests.filter { $0.value.partition != partition }
        draft?.asked.remove(partition)
        draft?.journalEnds[partition] = nil
    }

    mutating func release(_ partition: Int32) { draft?.offsets[partition] = nil }

    /// - Parameter isFinal: whether the manager is shutting down, and has no decision in flight.
    func isDue(isFinal: Bool, now: Duration) -> Bool {
        draft == nil && (now >= due || isFinal && !hasFinalCheckpoint)
    }

    /// Notes how far the inputs are considered, and asks for the ends of the journal.
    ///
    /// - Parameter queuedInputs: gives those of a partition's clusters.
    package mutating func begin(
        _ owned: SortedMap<Int32, OwnedPartition>, queuedInputs: (Int32) -> [Position],
        _ reader: ChainReader<some ClusterFold>, isFinal: Bool, now: Duration,
        _ effects: inout LoopEffectBuffer
    ) {
        guard reader.header != nil else { return }
        due = now + interval
        var positions = SortedMap<Int32, InputOffsets>()
        for (partition, ownership) in owned where !ownership.positions.isEmpty {
            positions[partition] = ownership.positions
        }
        if positions.isEmpty { return }
        draft = Draft(offsets: positions, asked: Set(reader.positions.keys), isFinal: isFinal)
        draft?.keepBefore(queuedInputs)
        for (partition, read) in reader.positions {
            let token = effects.nextToken()
            endRequests[token] = (partition, read)
            effects.append(.askJournalEnd(ask: token, partition: partition))
        }
    }

    /// - Returns: the request that is answered; nil if the token is unknown.
    package mutating func noteJournalEnd(_ end: Offset, token: UInt64) -> (
        partition: Int32, read: Offset
    )? {
        guard let request = endRequests.removeValue(forKey: token) else { return nil }
        draft?.asked.remove(request.partition)
        draft?.journalEnds[request.partition] = end
        return request
    }

    /// Whether a checkpoint is in progress, and the journal is read to all requested ends.
    package func canFinish(_ reader: ChainReader<some ClusterFold>) -> Bool {
        guard let draft, draft.asked.isEmpty else { return false }
        return draft.journalEnds.allSatisfy { (reader.positions[$0.key] ?? .zero) >= $0.value }
    }

    /// - Returns: for each partition of the journal, up to where the inputs of its clusters are considered.
    package mutating func finish(before unfinishedInputs: (Int32) -> [Position]) -> SortedMap<
        Int32, InputOffsets
    > {
        guard var finished = draft else { return SortedMap() }
        draft = nil
        finished.keepBefore(unfinishedInputs)
        if finished.isFinal { hasFinalCheckpoint = true }
        return finished.offsets
    }

    /// Makes the newest checkpoint of a partition. Its marks are hashes of records, by which a
    /// later manager notices that a topic was created again.
    ///
    /// - Returns: whether the checkpoint has changed, and must be published.
    mutating func update(
        _ partition: Int32, to positions: InputOffsets, receipts: InputOffsets,
        inputMarks: SortedMap<TopicPartition, RecordMark>, snapshots: SnapshotSchedule.Coverage?,
        summaries: [UInt8]?, gapsCountedUntil: Timestamp?,
        _ reader: ChainReader<some ClusterFold>
    ) -> Bool {
        var marks = SortedMap<TopicPartition, RecordMark>()
        for (number, record) in reader.last {
            marks[TopicPartition(.journal, number)] = RecordMark(
                offset: record.offset, hash: record.hash)
        }
        for input in positions.keys {
            marks[input] = inputMarks[input] ?? newest[partition]?.marks[input]
        }
        var checkpoint = Checkpoint(
            partition: partition, positions: positions,
            journalFloor: snapshots?.journalOffset ?? .zero,
            foldVersion: Checkpoint.foldVersionOfProgram,
            clusters: snapshots?.clusters ?? [], marks: marks)
        (checkpoint.summaries, checkpoint.gapsCountedUntil) = (summaries, gapsCountedUntil)
        (checkpoint.unchanged, checkpoint.receipts) = (snapshots?.unchanged, receipts)
        var known = newest[partition]
        let hasMarks = known.map { !$0.marks.isEmpty } ?? false
        // Newer marks alone are no reason to publish.
        known?.marks = checkpoint.marks
        if overwritten.remove(partition) == nil, hasMarks, known == checkpoint { return false }
        newest[partition] = checkpoint
        return true
    }
}
