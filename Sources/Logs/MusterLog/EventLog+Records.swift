package import MusterValues

extension EventLog {
    /// Passes on every record of a partition, in order.
    ///
    /// - Parameter moment: only records that were appended since; nil: all.
    package func read(
        _ partition: TopicPartition, since moment: Timestamp? = nil,
        _ body: (LogRecord) throws -> Void
    ) async throws {
        try await readInPlace(partition, since: moment) { try body($0.record(at: $1)) }
    }

    /// The same without a copy of each record: `body` gets its batch and its index there.
    package func readInPlace(
        _ partition: TopicPartition, since moment: Timestamp?,
        _ body: (RecordBatch, Int) throws -> Void
    ) async throws {
        var from: Offset?
        if let moment {
            from = try await offset(of: partition, since: moment)
            if from == nil { return }
        }
        let range = try await range(of: partition)
        let start = min(from ?? range.lowerBound, range.upperBound)
        try await readInPlace(partition, in: start..<range.upperBound, body)
    }

    /// Passes on every record of a range of offsets, in order.
    ///
    /// - Throws: errors of the log, and `unavailable` if expected records do not arrive, because an
    ///   incomplete answer would be wrong.
    package func read(
        _ partition: TopicPartition, in range: Range<Offset>, _ body: (LogRecord) throws -> Void
    ) async throws {
        try await readInPlace(partition, in: range) { try body($0.record(at: $1)) }
    }

    /// The same without a copy of each record.
    package func readInPlace(
        _ partition: TopicPartition, in range: Range<Offset>,
        _ body: (RecordBatch, Int) throws -> Void
    ) async throws {
        try await eachBatch(of: partition, in: range) { batch in
            for index in batch.indices where batch[index].offset < range.upperBound {
                try body(batch, index)
            }
        }
    }

    /// The available offsets of all partitions of some topics.
    package func ranges(of topics: [Topic]) async throws -> SortedMap<TopicPartition, Range<Offset>>
    {
        var ranges = SortedMap<TopicPartition, Range<Offset>>()
        for topic in topics {
            for number in try await partitions(of: topic) {
                let place = TopicPartition(topic, number)
                ranges[place] = try await range(of: place)
            }
        }
        return ranges
    }

    /// The number of inputs in quarantine.
    ///
    /// - Parameter withDeleted: whether to include inputs that retention has deleted.
    package func quarantinedCount(withDeleted: Bool = false) async throws -> UInt64 {
        try await ranges(of: [.quarantine]).values.reduce(0) { count, range in
            count + range.upperBound.value - (withDeleted ? 0 : range.lowerBound.value)
        }
    }
}
