package import MusterLog
package import MusterModel

/// A log as a value, for simulations: partitions with their records in order. The offset of a
/// record is its index.
package struct SimulatedLog {
    /// The number of partitions of each topic.
    package let width: Int32
    package var records: [TopicPartition: [LogRecord]] = [:]

    package init(width: Int32) { self.width = width }

    /// The offset that the next record gets.
    package func end(of partition: TopicPartition) -> Offset {
        Offset(UInt64(records[partition]?.count ?? 0))
    }

    /// The ends of several partitions.
    package func ends(of partitions: [TopicPartition]) -> SortedMap<TopicPartition, Offset> {
        var ends = SortedMap<TopicPartition, Offset>()
        for partition in partitions { ends[partition] = end(of: partition) }
        return ends
    }

    /// All partitions of a topic.
    package func partitions(of topic: Topic) -> [TopicPartition] {
        (0..<width).map { TopicPartition(topic, $0) }
    }

    /// The record at that position; nil if there is none.
    package func record(at position: Position) -> LogRecord? {
        position.offset < end(of: position.partition)
            ? records[position.partition]?[Int(position.offset.value)] : nil
    }

    /// Appends a record with the given append time.
    package mutating func append(_ record: NewRecord, at moment: Timestamp) -> LogRecord {
        let place = Appended(offset: end(of: record.partition), appended: moment)
        let found = LogRecord(record, place)
        records[record.partition, default: []].append(found)
        return found
    }

    /// The next records from an offset, up to a limit; nil if there are none.
    package func batch(
        of partition: TopicPartition, from: Offset, upTo limit: Int = 256
    ) -> RecordBatch? {
        guard let all = records[partition], from.value < all.count else { return nil }
        return .copying(Array(all[Int(from.value)...].prefix(limit)), of: partition, start: from)
    }

    /// The journal and the snapshots as a log in memory, for tests that load a projection.
    package func memoryLog() throws -> MemoryLog {
        let kept = records.filter { $0.key.topic == .journal || $0.key.topic == .snapshots }
        return MemoryLog(try MemoryStore(TopicSettings.standard(partitions: width), with: kept))
    }
}
