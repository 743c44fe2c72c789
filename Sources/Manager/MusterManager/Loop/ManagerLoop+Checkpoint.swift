internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterWire

// Checkpoints say where to resume. A checkpoint stays true: every input before it is covered by an
// accepted record, or led to no decision on an accepted state that was current when the input was
// appended, or later.

extension ManagerLoop {
    mutating func checkpointIfDue() {
        guard checkpointing == nil, !owned.isEmpty, !hasEnded else { return }
        let isFinal = isStopping && isQuiet
        let isDue = now >= checkpointDue || isFinal && !hasFinalCheckpoint
        guard isDue, let header = reader.header else { return }
        checkpointDue = now + settings.checkpointInterval
        var positions = SortedMap<Int32, SortedMap<TopicPartition, Offset>>()
        for (partition, part) in owned where !part.positions.isEmpty {
            positions[partition] = part.positions
        }
        if positions.isEmpty { return }
        for pipeline in pipelines {
            for entry in pipeline.queue.all { lower(&positions, to: entry.position) }
        }
        checkpointing = Checkpointing(positions: positions, isFinal: isFinal)
        for partition in 0..<Int32(header.partitions) {
            let ask = token()
            asks[ask] = .checkpoint(
                partition: partition, read: reader.positions[partition] ?? .zero)
            effects.append(.askJournalEnd(ask: ask, partition: partition))
        }
    }

    /// Writes the checkpoint once the journal was read to the requested ends. The positions stop
    /// before the oldest input that is still open: one that waits to be considered again after a
    /// reset, or whose decision is in flight.
    mutating func finishCheckpointIfRead() {
        guard let current = checkpointing, let header = reader.header,
            current.ends.count == Int(header.partitions)
        else { return }
        for (partition, end) in current.ends
        where !DeliberateBug.checkpointWithoutFence.isOn
            && (reader.positions[partition] ?? .zero) < end
        {
            return
        }
        var positions = current.positions
        for pipeline in pipelines {
            for entry in pipeline.queue.all { lower(&positions, to: entry.position) }
            for (partition, offset) in pipeline.held {
                lower(&positions, to: Position(partition, offset))
            }
            if pipeline.waiting.isEmpty { continue }
            let flying = Set<UInt64?>(pipeline.inFlight.map { $0.token })
            for entry in pipeline.waiting
            where flying.contains(entry.own) || flying.contains(entry.basis) {
                lower(&positions, to: entry.position)
            }
        }
        for position in quarantining { lower(&positions, to: position) }
        checkpointing = nil
        for (partition, found) in positions {
            for index in pipelines.indices where !pipelines[index].waiting.isEmpty {
                pipelines[index].settle(below: found)
            }
            write(partition, found)
        }
        if current.isFinal { hasFinalCheckpoint = true }
    }

    private func lower(
        _ positions: inout SortedMap<Int32, SortedMap<TopicPartition, Offset>>,
        to open: Position
    ) {
        positions.update(journalPartition(of: open.partition)) { found in
            found.update(open.partition) { $0 = min($0, open.offset) }
        }
    }

    private mutating func write(
        _ partition: Int32, _ positions: SortedMap<TopicPartition, Offset>
    ) {
        writeSnapshots(partition)
        let homes = pipelines.indices.filter {
            reader.clusters.span[$0].partition == partition
                && reader.clusters.span[$0].headOffset != nil
        }
        let inLog = homes.filter { pipelines[$0].snapshot?.isInLog ?? false }
        let floor =
            inLog.count == homes.count
            ? inLog.compactMap { pipelines[$0].snapshot?.journal }.min() : nil
        let checkpoint = Checkpoint(
            partition: partition, positions: positions, journalFloor: floor ?? .zero,
            foldVersion: Projection.foldVersion,
            clusters: floor == nil ? [] : homes.map { reader.clusters.span[$0].state.id }.sorted(),
            marks: marks(partition, below: positions))
        var known = checkpoints[partition]
        let hasMarks = known.map { !$0.marks.isEmpty } ?? false
        // Old marks are as good as new ones.
        known?.marks = checkpoint.marks
        if !hasMarks || known != checkpoint {
            checkpoints[partition] = checkpoint
            publish(.checkpoint(partition))
        }
        if let last = reader.last[partition] {
            effects.append(
                .check(Position(TopicPartition(.journal, partition), last.offset), last.hash))
        }
    }

    /// The records by which a later manager recognizes the journal and the inputs.
    private mutating func marks(
        _ partition: Int32, below positions: SortedMap<TopicPartition, Offset>
    ) -> SortedMap<TopicPartition, RecordMark> {
        var marks = SortedMap<TopicPartition, RecordMark>()
        for (number, record) in reader.last {
            marks[TopicPartition(.journal, number)] = RecordMark(
                offset: record.offset, hash: record.hash)
        }
        for (place, next) in positions {
            marks[place] = checkpoints[partition]?.marks[place]
            guard let new = owned[partition]?.marks[place], new.offset < next else { continue }
            marks[place] = new
            owned.update(partition) { $0.marks[place] = nil }
        }
        return marks
    }

    // MARK: Snapshots

    private mutating func writeSnapshots(_ partition: Int32) {
        guard let position = reader.positions[partition] else { return }
        // With many clusters, there would otherwise be more snapshots than decisions.
        let least = 4 * UInt64(reader.clusters.count { $0.partition == partition })
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            if let mark = pipelines[index].snapshot {
                let went = position.value - min(position.value, mark.journal.value)
                let changed = mark.sequence != reader.clusters.span[index].state.head.sequence
                let distance = max(settings.snapshotEvery * (changed ? 1 : 100), least)
                if went < distance && !(isStopping && changed) { continue }
            }
            let cluster = reader.clusters[index]
            guard cluster.stopped == nil, cluster.headOffset != nil else { continue }
            let snapshot = Snapshot(
                journalOffset: position, headOffset: cluster.headOffset,
                foldVersion: Projection.foldVersion, state: cluster.state)
            guard let outgoing = snapshot.outgoing() else { continue }
            let mark = ClusterPipeline.SnapshotMark(
                sequence: cluster.state.head.sequence, journal: position, isInLog: false)
            if pipelines[index].snapshot == nil { pipelines[index].snapshot = mark }
            publish(.snapshot(pipeline: index, mark, NewRecord(outgoing, partition)))
        }
    }

    /// Reads checkpoints of other managers: they say where to resume when this manager takes over
    /// their partitions. Managers write to this topic regularly, so its records also show the time
    /// of the log when no node is heard.
    mutating func readSnapshots(_ batch: RecordBatch) {
        for index in batch.indices {
            let view = batch[index]
            clock.note(view.appended, isLive: true, from: .managers, now: now)
            guard let key = view.key, key.starts(with: "p/".utf8), let value = view.value else {
                continue
            }
            // If a checkpoint cannot be read, an older one is used. This costs time only.
            guard
                let checkpoint = try? Checkpoint(
                    value, headers: batch.headers(at: index), reader: json),
                owned[checkpoint.partition] == nil
            else { continue }
            checkpoints[checkpoint.partition] = checkpoint
        }
    }
}
