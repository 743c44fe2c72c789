package import MusterLog
package import MusterModel
internal import Synchronization

/// A backup as a log that can only be read. Records have their original offsets and times.
package final class BackupLog: EventLog {
    let file: BackupFile
    let content: BackupFile.Content

    package var url: String { file.path }
    package var library: String { "backup" }
    /// When the backup was made, or last continued.
    package var taken: Timestamp { content.head.taken }

    init(_ file: BackupFile, _ content: BackupFile.Content) {
        self.file = file
        self.content = content
    }

    /// Whether a file begins like a backup.
    package static func isBackup(_ path: String) -> Bool { BackupFile.isBackup(path) }

    /// Opens a backup, and checks that it is complete. Damage in a block is found when it is read.
    package static func open(_ path: String) async throws(BackupError) -> BackupLog {
        let file = try BackupFile(path, isWritten: false)
        guard let content = try await file.content() else { throw .foreign(path) }
        guard content.head.taken != .zero else { throw .unfinished(path) }
        return BackupLog(file, content)
    }

    package func describeTopics() -> [TopicSettings] {
        // The topic of the snapshots is empty.
        let topics: [Topic] =
            (content.head.hasInputs ? [.events, .requests] : []) + [.journal, .snapshots]
        return topics.map { topic in
            let highest = content.blocks.keys.filter { $0.topic == topic }.map(\.partition).max()
            let count = max(content.head.partitions, (highest ?? 0) + 1)
            return TopicSettings(topic, partitions: count, cleanup: .delete(retention: nil))
        }
    }

    package func range(of partition: TopicPartition) throws(LogError) -> Range<Offset> {
        if let blocks = content.blocks[partition], let first = blocks.first, let last = blocks.last
        {
            return first.offsets.lowerBound..<max(first.offsets.lowerBound, last.offsets.upperBound)
        }
        guard describeTopics().contains(where: { $0.topic == partition.topic }) else {
            throw .topicMissing(log: url, partition)
        }
        return .zero..<(.zero)
    }

    /// The records from a position to the end of their block; nil if there are no more.
    fileprivate func records(from position: Position) async throws(LogError) -> RecordBatch? {
        let blocks = content.blocks[position.partition] ?? []
        guard let block = blocks.first(where: { $0.offsets.upperBound > position.offset }) else {
            return nil
        }
        do {
            return try await file.records(of: block, from: position.offset)
        } catch {
            throw .badCopy(error.description)
        }
    }

    package func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        guard let batch = try await records(from: position), batch.count > 0,
            batch[0].offset == position.offset
        else { return nil }
        return batch.record(at: 0)
    }

    package func offset(of partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Offset?
    {
        guard let block = content.blocks[partition]?.first(where: { $0.latest >= moment }),
            let batch = try await records(from: Position(partition, block.offsets.lowerBound))
        else { return nil }
        return batch.indices.first { batch[$0].appended >= moment }.map { batch[$0].offset }
    }

    package func makeReader() -> any LogReader { Reader(self) }

    package func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        Task { completion(.failure(.readOnly(log: url))) }
    }

    package func createTopics(_ topics: [TopicSettings]) throws(LogError) {
        throw .readOnly(log: url)
    }

    package func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
        AsyncStream { $0.finish() }
    }

    package func close() {}

    /// Returns one block at a time, and never waits.
    private final class Reader: LogReader {
        private let log: BackupLog
        private let positions = Mutex(ReaderPositions())

        init(_ log: BackupLog) { self.log = log }

        func assign(_ partition: TopicPartition, from offset: Offset) {
            positions.withLock { $0.assign(partition, from: offset) }
        }

        func unassign(_ partition: TopicPartition) { positions.withLock { $0.unassign(partition) } }

        func next(max: Int, waitingUpTo limit: Duration) async throws(LogError) -> [RecordBatch] {
            for position in positions.withLock({ $0.inTurn() }) {
                guard let whole = try await log.records(from: position) else { continue }
                let batch = whole.count > max ? whole.split(at: Swift.max(1, max)).0 : whole
                positions.withLock { $0.advance(batch.partition, to: batch.next) }
                return [batch]
            }
            return []
        }

        func close() {}
    }
}
