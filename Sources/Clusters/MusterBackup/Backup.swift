internal import MusterJournal
package import MusterLog
package import MusterModel
internal import MusterWire

/// Copies a log to a backup file while managers run. Each cluster is in one partition, so the start of
/// each partition is a consistent state.
package struct Backup {
    /// What a file contains after a run.
    package struct Summary: Sendable {
        package var journalRecords = 0
        /// Nil if the backup has no inputs.
        package var inputs: Int?
        /// The records that this run has added.
        package var added = 0
        package var bytes = 0
        package var taken = Timestamp.zero
        /// Why some inputs were not continued, although the journal was; nil if all were.
        package var inputGap: BackupError?
        /// The partitions of the journal that were not continued, because the log has lost records that the
        /// file lacks too.
        package var journalGaps: [Int32] = []
    }

    private let log: any EventLog
    private let file: BackupFile
    private var content: BackupFile.Content
    private var added = 0
    private var inputGap: BackupError?
    private var journalGaps: [Int32] = []

    /// Writes a new file, or adds to an earlier backup of the same log what it lacks.
    ///
    /// - Parameters:
    ///   - withInputs: whether to copy facts and requests too. A file that has them keeps getting them.
    ///   - progress: gets the number of copied records, and of all that are to be copied.
    package static func write(
        _ log: any EventLog, to path: String, withInputs: Bool, now: Timestamp,
        progress: (UInt64, UInt64) -> Void
    ) async throws -> Summary {
        let (partitions, isWhole) = try await journal(of: log, continuing: path)
        let file = try BackupFile(path, isWritten: true)
        defer { file.unlock() }
        let earlier = try await file.content() ?? BackupFile.Content()
        try await file.check(earlier.blocks.values.joined())
        var backup = Backup(log: log, file: file, content: earlier)
        backup.content.head.hasInputs = withInputs || earlier.head.hasInputs
        backup.content.head.partitions = partitions
        guard [0, backup.content.head.partitions].contains(earlier.head.partitions) else {
            throw BackupError.diverged(path, reason: "the log has another number of partitions")
        }
        backup.content.head.taken = now
        let spans = try await backup.missing()
        try await file.commit(earlier.head)
        let total = spans.reduce(0) { $0 + $1.range.upperBound.value - $1.range.lowerBound.value }
        do {
            for (place, range) in spans {
                try await backup.copy(place, range) { progress(UInt64($0), total) }
            }
            if !isWhole { try await backup.checkChains(after: earlier) }
        } catch {
            // This frees the space of the new blocks. The earlier ones are valid in any case.
            try? await file.commit(earlier.head)
            throw error
        }
        try await file.commit(backup.content.head)
        return backup.summary
    }

    /// The number of partitions of the journal, and whether it has its beginning. If it has lost that, an
    /// earlier backup may have it, and the two together are whole.
    private static func journal(of log: any EventLog, continuing path: String) async throws
        -> (partitions: Int32, isWhole: Bool)
    {
        do {
            guard let header = try await JournalHeaders(of: log).header else {
                throw ProjectionError.empty(log: log.url)
            }
            return (Int32(clamping: header.partitions), true)
        } catch JournalReader.Failure.noHeader where BackupLog.isBackup(path) {
            return (try await BackupLog.open(path).content.head.partitions, false)
        }
    }

    /// Without its header, only the chains of its decisions show that a journal is that of the backup.
    private func checkChains(after earlier: BackupFile.Content) async throws {
        let before = try await ProjectionLoader().load(BackupLog(file, earlier)).reader
        let after = try await ProjectionLoader().load(BackupLog(file, content)).reader
        guard after.acceptedCount > before.acceptedCount || after.voidCount == before.voidCount
        else {
            throw BackupError.diverged(
                file.path, reason: "the decisions in the log do not follow it")
        }
    }

    private var summary: Summary {
        func count(_ isWanted: (Topic) -> Bool) -> Int {
            content.blocks.values.joined().reduce(0) {
                $0 + (isWanted($1.place.topic) ? $1.count : 0)
            }
        }
        return Summary(
            journalRecords: count { $0 == .journal },
            inputs: content.head.hasInputs ? count(\.isInput) : nil, added: added,
            bytes: content.head.length, taken: content.head.taken, inputGap: inputGap,
            journalGaps: journalGaps)
    }

    /// What the log has and the file lacks. The journal is asked last, so that it has the decisions about
    /// as many of the inputs as possible.
    private mutating func missing() async throws -> [(place: TopicPartition, range: Range<Offset>)]
    {
        var places: [TopicPartition] = []
        for topic in content.head.hasInputs ? [Topic.events, .requests] : [] {
            places += try await log.partitions(of: topic).map { TopicPartition(topic, $0) }
        }
        places += (0..<content.head.partitions).map { TopicPartition(.journal, $0) }
        var spans: [(place: TopicPartition, range: Range<Offset>)] = []
        for place in places {
            let range = try await log.range(of: place)
            // The clusters in the other partitions must not lose their decisions too.
            if place.topic == .journal, hasGap(before: range, in: place),
                journalGaps.count + 1 < content.head.partitions
            {
                journalGaps.append(place.partition)
                continue
            }
            do {
                spans.append(
                    (place, try await continuation(of: place, in: range)..<range.upperBound))
            } catch BackupError.diverged(let path, let reason) where place.topic.isInput {
                inputGap = .diverged(path, reason: reason)
            }
        }
        return spans.filter { !$0.range.isEmpty }
    }

    /// Whether the log has deleted records that come after those in the file.
    private func hasGap(before range: Range<Offset>, in place: TopicPartition) -> Bool {
        content.blocks[place]?.last.map { $0.offsets.upperBound < range.lowerBound } ?? false
    }

    /// The first offset to copy.
    ///
    /// - Throws: `diverged` unless the log continues the records in the file.
    private func continuation(of place: TopicPartition, in range: Range<Offset>) async throws
        -> Offset
    {
        guard let block = content.blocks[place]?.last else { return range.lowerBound }
        let next = block.offsets.upperBound
        if range.lowerBound == next { return next }
        if hasGap(before: range, in: place) {
            throw BackupError.diverged(file.path, reason: "later records of \(place) were deleted")
        }
        let position = Position(place, Offset(next.value - 1))
        let own = try await BackupLog(file, content).readOne(position)
        guard next <= range.upperBound, try await log.readOne(position)?.value == own?.value else {
            throw BackupError.diverged(file.path, reason: "the log has another history in \(place)")
        }
        return next
    }

    /// One thread reads while another one compresses and writes.
    private mutating func copy(
        _ place: TopicPartition, _ range: Range<Offset>, progress: (Int) -> Void
    ) async throws {
        var draft = BackupBlock.Draft(place)
        var writing: Task<BackupBlock, any Error>?
        func flush() async throws {
            if let block = try await writing?.value {
                content.head.take(block)
                content.blocks[place, default: []].append(block)
                added += block.count
                progress(added)
            }
            let (file, full, start) = (file, draft, content.head.length)
            writing = full.count == 0 ? nil : Task { try await file.append(full, at: start) }
            draft = BackupBlock.Draft(place)
        }
        try await log.eachBatch(of: place, in: range) { batch in
            for index in batch.indices where batch[index].offset < range.upperBound {
                draft.add(batch, index)
                if draft.isFull { try await flush() }
            }
        }
        // The second call waits for the last block.
        try await flush()
        try await flush()
    }
}
