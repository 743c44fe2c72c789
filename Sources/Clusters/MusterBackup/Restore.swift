package import MusterJournal
package import MusterLog
package import MusterModel
internal import MusterRuntime
internal import MusterSQLite
internal import MusterWire

/// Fills an empty log with the journal of a backup, and records this in the chain of each cluster.
///
/// The first record of each partition says how many belong there (`RestoreMark`), and all readers
/// refuse a partition with fewer. The log always has the start of what is to be written, so another run
/// continues an interrupted one. Inputs are not restored: with new append times they would be news.
package struct Restore {
    /// The clusters of the backup.
    package let projection: Projection
    /// The number of records that this run has written.
    package private(set) var written: UInt64 = 0
    package var taken: Timestamp { backup.content.head.taken }

    private let backup: BackupLog
    private var parts: [Part] = []

    /// A partition of the journal.
    private struct Part {
        let place: TopicPartition
        let header: NewRecord
        let mark: RestoreMark
        /// How many records of the backup are left out: its own header, and void ones before it.
        let skipped: UInt64
        /// How many records come from the backup, with the header.
        let copied: UInt64
        /// What the log has already.
        var present = Offset.zero..<Offset.zero

        var count: UInt64 { present.upperBound.value - present.lowerBound.value }
    }

    /// Reads and checks the whole backup.
    ///
    /// - Parameters:
    ///   - file: the path of the log, if it is a SQLite file. A new one gets the records during the
    ///     check, and appears only after it. `fill` then has little left to do.
    ///   - progress: gets the number of checked records, and of all.
    package static func prepare(
        _ backup: BackupLog, for file: String?, progress: @escaping (UInt64, UInt64) -> Void
    ) async throws -> Restore {
        guard let file, let draft = SQLiteDraft(of: file, source: backup.content.head.digest) else {
            return try await Restore(backup, nil, progress)
        }
        do {
            var restore = try await Restore(backup, draft, progress)
            try Task.checkCancellation()
            let topics = TopicSettings.standard(partitions: Int32(restore.parts.count))
            if try await draft.publish(topics, first: restore.parts.map(\.header)) {
                restore.written = restore.parts.reduce(0) { $0 + $1.copied } - draft.foundCount
            }
            await draft.end(.complete)
            return restore
        } catch {
            await draft.end(Task.isCancelled ? .interrupted : .failed)
            throw error
        }
    }

    private init(
        _ backup: BackupLog, _ draft: SQLiteDraft?, _ progress: @escaping (UInt64, UInt64) -> Void
    ) async throws {
        self.backup = backup
        let blocks = backup.content.blocks
        try await backup.file.check(blocks.values.joined().filter(\.place.topic.isInput))
        let headers = try await JournalHeaders(of: backup)
        var loader = ProjectionLoader()
        loader.onProgress = progress
        loader.onRead = { batch in
            guard let header = headers.records[batch.partition.partition]?.position.offset,
                let first = batch.indices.first(where: { batch[$0].offset > header })
            else { return }
            try await draft?.add(batch, from: first)
        }
        projection = try await loader.load(backup)
        guard let header = headers.header else { throw ProjectionError.empty(log: backup.url) }
        for number in 0..<Int32(clamping: header.partitions) {
            let place = TopicPartition(.journal, number)
            var first = NewRecord(header.outgoing(partition: UInt32(number)), number)
            first.value = headers.records.values[0].value
            let skipped = try await count(
                of: place, through: headers.records[number]?.position.offset)
            let copied = UInt64(blocks[place]?.reduce(0) { $0 + $1.count } ?? 0) - skipped + 1
            let mark = RestoreMark(
                count: copied + UInt64(try endings(in: number).count),
                backup: backup.content.head.digest)
            first.headers.append(mark.header)
            parts.append(
                Part(place: place, header: first, mark: mark, skipped: skipped, copied: copied))
        }
    }

    /// The number of records of the backup up to an offset; nil: all.
    private func count(of place: TopicPartition, through last: Offset?) async throws -> UInt64 {
        var count = 0
        for block in backup.content.blocks[place] ?? []
        where block.offsets.lowerBound <= last ?? Offset(.max) {
            let batch = try await backup.file.records(of: block)
            count += batch.indices.count { batch[$0].offset <= last ?? Offset(.max) }
        }
        return UInt64(count)
    }

    /// Writes what the log lacks.
    ///
    /// - Parameters:
    ///   - replication: as `TopicSettings` has it.
    ///   - decision: makes a decision without events, at a time of the log.
    ///   - progress: gets the number of written records, and of all that are to be written.
    /// - Throws: `BackupError.occupied` before anything is changed, and errors of the log.
    package mutating func fill(
        _ log: any EventLog, replication: Int32?, reason: String,
        decision: (ManagerCause, Timestamp) throws -> Decision,
        progress: (UInt64, UInt64) -> Void
    ) async throws {
        let known = try await log.partitionCounts()
        try await survey(log, partitions: known[.journal])
        let total = parts.reduce(0) { $0 + $1.mark.count - min($1.mark.count, $1.count) }
        if total == 0 { return }
        try await checkOtherTopics(log, known)
        let wanted = TopicSettings.standard(
            partitions: known[.journal] ?? Int32(parts.count), replication: replication)
        let topics = TopicPreparation(log: log, wanted: wanted)
        let unusable = try await topics.create(known)
        // From here on, no manager takes the log for a new one, whatever fails.
        for index in parts.indices where parts[index].count == 0 {
            try await append([parts[index].header], index, log)
        }
        try await topics.takeOver(unusable)
        for index in parts.indices {
            try await copy(index, log) { progress($0, total) }
            try await close(index, log, reason: reason, decision)
        }
    }

    // MARK: What the log has

    private mutating func survey(_ log: any EventLog, partitions: Int32?) async throws {
        guard let partitions else { return }
        guard partitions >= parts.count else {
            let reason = "its journal has fewer than the \(parts.count) partitions of the backup"
            throw BackupError.occupied(log: log.url, reason: reason)
        }
        for number in 0..<partitions {
            let range = try await log.range(of: TopicPartition(.journal, number))
            if number < parts.count { parts[Int(number)].present = range }
            if range.isEmpty { continue }
            guard number < parts.count, try await isContinued(parts[Int(number)], log) else {
                throw BackupError.occupied(log: log.url, reason: "it has another journal")
            }
        }
    }

    /// Whether a partition has exactly the start of what this restore writes.
    private func isContinued(_ part: Part, _ log: any EventLog) async throws -> Bool {
        let first = try await log.readOne(Position(part.place, part.present.lowerBound))
        guard first.flatMap(RestoreMark.init(of:)) == part.mark else { return false }
        let count = min(part.count, part.copied)
        if count == 1 { return true }
        // After a failed append, later records would be at earlier offsets.
        let last = Position(part.place, Offset(part.present.lowerBound.value + count - 1))
        guard let (block, index) = blocks(of: part, after: count - 1).first else { return false }
        let own = try await backup.file.records(of: block).record(at: index)
        return try await log.readOne(last)?.value == own.value
    }

    /// The blocks with the records after the first ones, each with the index of its first such record.
    private func blocks(of part: Part, after count: UInt64) -> [(BackupBlock, Int)] {
        var before = Int(clamping: part.skipped + count - 1)
        return (backup.content.blocks[part.place] ?? []).compactMap { block in
            defer { before = max(0, before - block.count) }
            return before < block.count ? (block, before) : nil
        }
    }

    /// Agents would believe the views of an earlier journal, and managers would decide its inputs again.
    private func checkOtherTopics(_ log: any EventLog, _ known: [Topic: Int32]) async throws {
        for topic in [Topic.commands, .members, .snapshots, .events, .requests] {
            for number in 0..<(known[topic] ?? 0) {
                let place = TopicPartition(topic, number)
                let range = try await log.range(of: place)
                if range.isEmpty { continue }
                let first = try await log.readOne(Position(place, range.lowerBound))
                if topic.isInput, first?.appended ?? .zero > taken { continue }
                let reason = "its topic \(topic.name) has records of an earlier journal"
                throw BackupError.occupied(log: log.url, reason: reason)
            }
        }
    }

    // MARK: Writing

    private mutating func copy(_ index: Int, _ log: any EventLog, progress: (UInt64) -> Void)
        async throws
    {
        let place = parts[index].place
        for (block, first) in blocks(of: parts[index], after: parts[index].count) {
            let batch = try await backup.file.records(of: block)
            let records = batch.indices[first...].map { number in
                let record = batch.record(at: number)
                return NewRecord(
                    place, key: record.key, headers: record.headers, value: record.value)
            }
            try await append(records, index, log)
            progress(written)
        }
    }

    /// The decisions that follow the backup in a partition. A cluster that has stopped at a damaged
    /// record first skips it, as with `muster rebase --past`. Otherwise no manager could start.
    ///
    /// - Returns: for each its cluster, and the record that it skips; nil if it records the restore.
    private func endings(in partition: Int32) throws -> [(
        cluster: JournalReader.Cluster, skipped: Head?
    )] {
        try projection.reader.sorted.filter { $0.partition == partition }.flatMap {
            cluster -> [(cluster: JournalReader.Cluster, skipped: Head?)] in
            guard let stopped = cluster.stopped else { return [(cluster, nil)] }
            guard case .damaged = stopped else { throw BackupError.newer(backup.url) }
            return [(cluster, cluster.beyond), (cluster, nil)]
        }
    }

    /// Writes the decisions that an earlier run has not written. One at a time, so that a failed append
    /// leaves no gap in their order.
    private mutating func close(
        _ index: Int, _ log: any EventLog, reason: String,
        _ decision: (ManagerCause, Timestamp) throws -> Decision
    ) async throws {
        let part = parts[index]
        let end = Position(part.place, Offset(part.present.upperBound.value - 1))
        let last = try await log.readOne(end)
        var previous = SHA256.hash(of: last?.value ?? [])
        let done = Int(clamping: part.count - part.copied)
        for (cluster, skipped) in try endings(in: part.place.partition).dropFirst(done) {
            let state = cluster.state
            let afterSkip = cluster.beyond.map { Head(sequence: $0.sequence.next, hash: previous) }
            let cause =
                skipped.map { .skipped($0.sequence, $0.hash, reason: reason) }
                ?? ManagerCause.restored(taken: taken, reason: reason)
            let record = JournalRecord(
                JournalEnvelope(extending: skipped ?? afterSkip ?? state.head, of: state.id),
                try decision(cause, max(state.at, last?.appended ?? state.at)))
            let bytes = record.bytes
            previous = SHA256.hash(of: bytes)
            let outgoing = record.outgoing(value: bytes, hash: previous)
            try await append([NewRecord(outgoing, cluster.partition)], index, log)
        }
    }

    /// Appends records, and checks that they directly follow the known ones.
    private mutating func append(_ records: [NewRecord], _ index: Int, _ log: any EventLog)
        async throws
    {
        let results = Mailbox<Result<Appended, LogError>>()
        for record in records { log.submit(record) { results.send($0) } }
        var (present, left) = (parts[index].present, records.count)
        while left > 0 {
            try Task.checkCancellation()
            for result in await results.next() {
                guard try result.get().offset == present.upperBound else {
                    let reason = "another process writes to its journal"
                    throw BackupError.occupied(log: log.url, reason: reason)
                }
                (present, left) = (present.lowerBound..<present.upperBound.next, left - 1)
            }
        }
        parts[index].present = present
        written += UInt64(records.count)
    }
}
