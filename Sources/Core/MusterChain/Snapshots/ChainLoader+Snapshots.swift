package import MusterFormat
package import MusterLog
internal import MusterValues

// Each snapshot contains one cluster as of a journal offset. The journal is read from the lowest of
// these offsets, but not above the offset of the checkpoint, and from the start without a
// checkpoint. Records of a cluster before its own snapshot are ignored.

extension ChainLoader {
    typealias Snapshot = StateSnapshot<State>

    func readSnapshots(
        _ log: any EventLog, _ partitions: [Int32], _ projection: inout Projection
    ) async throws {
        var found = StoredSnapshots<State>(projection.only.map { .only($0) } ?? .all)
        for partition in partitions { try await found.read(partition, of: log) }
        var snapshots = SortedMap<Int32, [Snapshot]>()
        for cluster in found.snapshots.keys.sorted() {
            guard let snapshot = found.snapshots[cluster],
                let home = projection.reader.partition(of: cluster)
            else { continue }
            snapshots.update(home, default: []) { $0.append(snapshot) }
        }
        var forgotten = SortedMap<Int32, [Snapshot]>()
        for (partition, checkpoint) in found.checkpoints {
            let hasOthers = checkpoint.clusters.contains { $0 != projection.only ?? $0 }
            if hasOthers { projection.hasLeftOutClusters = true }
            snapshots.update(partition) { own in
                if projection.only == nil {
                    forgotten[partition] = UnchangedSnapshots.advance(all: &own, by: checkpoint)
                } else {
                    UnchangedSnapshots.advance(&own[0], by: checkpoint)
                }
            }
        }
        var journals = SortedMap<Int32, KnownJournal>()
        // A manager continues from the checkpoints, so it needs all decisions that they rest on.
        let marked = found.checkpoints.values.flatMap(\.marks.keys).filter { $0.topic == .journal }
        let others = self.partitions == nil ? [] : marked.map(\.partition)
        for partition in Set(partitions + others).sorted() {
            let place = TopicPartition(.journal, partition)
            let marks = found.checkpoints.values.compactMap { $0.marks[place] }
            let heads = (snapshots[partition] ?? []).compactMap(\.head)
            // Asked after the snapshots were read, which may belong to new records.
            let range = try await log.range(of: place)
            let hashes = try await hashes(at: (marks + heads).map(\.offset), of: place, range, log)
            journals[partition] = KnownJournal(end: range.upperBound, hashes: hashes)
        }
        projection.misplacedRecords = found.traces(projection.reader).filter {
            journals[$0.partition]?.has($0.mark) == false
        }
        for checkpoint in found.checkpoints.values {
            let own = snapshots[checkpoint.partition] ?? []
            guard isTrue(checkpoint, own, journals) else { continue }
            projection.checkpoints.append(checkpoint)
            guard let journal = journals[checkpoint.partition] else { continue }
            let proved =
                own.filter { journal.has($0.head) } + (forgotten[checkpoint.partition] ?? [])
            use(proved, checkpoint, journal.end, &projection)
        }
    }

    /// What is known of a journal partition: its end, and the hashes of some records.
    private struct KnownJournal {
        let end: Offset
        let hashes: [Offset: Hash]

        func has(_ mark: RecordMark?) -> Bool { mark.map { hashes[$0.offset] == $0.hash } ?? false }
    }

    /// Whether the journal still has the decisions that the checkpoint is based on. After a loss of
    /// its last records, or a return to an older copy, their inputs must be considered again.
    private func isTrue(
        _ checkpoint: Checkpoint, _ snapshots: [Snapshot],
        _ journals: SortedMap<Int32, KnownJournal>
    ) -> Bool {
        if checkpoint.marks.isEmpty, let journal = journals[checkpoint.partition] {
            // An earlier release wrote it. Only the snapshots may show a loss.
            return snapshots.allSatisfy { journal.has($0.head) && $0.journalOffset <= journal.end }
        }
        return checkpoint.marks.allSatisfy { place, mark in
            guard place.topic == .journal, let journal = journals[place.partition] else {
                return true
            }
            return journal.has(mark)
        }
    }

    /// The newest checkpoint of each partition that has one, in order.
    package func checkpoints(of log: any EventLog) async throws -> [Checkpoint] {
        var found = StoredSnapshots<State>(.none)
        for partition in 0..<(try await log.partitionCounts()[.snapshots] ?? 0) {
            try await found.read(partition, of: log)
        }
        return found.checkpoints.values
    }

    /// The checkpoint that a record of the topic snapshots holds; nil for anything else.
    package static func checkpoint(
        in batch: RecordBatch, _ index: Int, _ json: JSONReader
    ) -> Checkpoint? {
        StoredSnapshots<State>.checkpoint(in: batch, index, json)
    }

    /// How many records are read over rather than leapt over.
    private static var leapMin: UInt64 { 4096 }
    /// So many records are fetched one by one. Those between them can have a million decisions.
    private static var singleReadsMax: Int { 3 }

    /// The hashes of the records at those offsets, as far as there are any: read in one pass, which
    /// leaps where they lie far apart.
    private func hashes(
        at offsets: [Offset], of place: TopicPartition, _ range: Range<Offset>, _ log: any EventLog
    ) async throws -> [Offset: Hash] {
        var wanted = Set(offsets).filter { range.contains($0) }.sorted()[...]
        if wanted.count <= Self.singleReadsMax {
            var found: [Offset: Hash] = [:]
            for offset in wanted {
                let value = try await log.readOne(Position(place, offset))?.value
                found[offset] = value.map { SHA256.hash(of: $0) }
            }
            return found
        }
        guard var position = wanted.first else { return [:] }
        return try await log.withReader(for: .history) { reader in
            var found: [Offset: Hash] = [:]
            reader.assign(place, from: position)
            while let next = wanted.first {
                if next.value > position.value + Self.leapMin {
                    reader.assign(place, from: next)
                    position = next
                }
                let batches = try await reader.next(max: 4096, waitingUpTo: .seconds(5))
                if batches.isEmpty {
                    // The record is late, or there is none at this offset.
                    let value = try await log.readOne(Position(place, next))?.value
                    found[next] = value.map { SHA256.hash(of: $0) }
                    wanted.removeFirst()
                }
                for batch in batches {
                    withExtendedLifetime(batch) {
                        for index in batch.indices where wanted.first != nil {
                            let view = batch[index]
                            wanted = wanted.drop { $0 < view.offset }
                            guard wanted.first == view.offset else { continue }
                            found[view.offset] = view.value.map { SHA256.hash(of: $0) }
                        }
                    }
                    position = max(position, batch.next)
                    wanted = wanted.drop { $0 < position }
                }
            }
            return found
        }
    }

    /// - Parameters:
    ///   - snapshots: those whose head is in the journal.
    ///   - end: the end of the journal partition.
    private func use(
        _ snapshots: [Snapshot], _ checkpoint: Checkpoint, _ end: Offset,
        _ projection: inout Projection
    ) {
        let names = Set(snapshots.map(\.state.id))
        let isComplete = checkpoint.clusters.allSatisfy {
            names.contains($0) || $0 != projection.only ?? $0
        }
        guard isComplete else { return }
        // A later snapshot may contain records that the journal has lost since. Reading the others
        // again changes nothing.
        let journal = TopicPartition(.journal, checkpoint.partition)
        let known = checkpoint.marks[journal]?.offset.next ?? end
        // A cluster without a snapshot may have records from the floor on.
        var lowest = projection.only == nil ? checkpoint.journalFloor : end
        for snapshot in snapshots {
            guard let head = snapshot.headOffset else { continue }
            let from = min(snapshot.journalOffset, max(known, head.next))
            projection.reader.take(snapshot.state, headOffset: head, from: from)
            projection.snapshotCount += 1
            lowest = min(lowest, from)
        }
        if !snapshots.isEmpty { projection.reader.skip(to: lowest, of: checkpoint.partition) }
    }
}

extension StateSnapshot {
    /// The last journal record in the state.
    var head: RecordMark? {
        headOffset.map { RecordMark(offset: $0, hash: state.head.hash) }
    }
}
