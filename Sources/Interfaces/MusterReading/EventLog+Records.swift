package import MusterLog
package import MusterModel

/// After this time without records the log counts as unreachable.
private let silenceMax: Duration = .seconds(10)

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
    func readInPlace(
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

    private func readInPlace(
        _ partition: TopicPartition, in range: Range<Offset>,
        _ body: (RecordBatch, Int) throws -> Void
    ) async throws {
        if range.isEmpty { return }
        let end = range.upperBound
        try await withReader { reader in
            reader.assign(partition, from: range.lowerBound)
            var position = range.lowerBound
            var heard = ContinuousClock.now
            while position < end {
                let batches = try await reader.next(max: 4096, waitingUpTo: .milliseconds(200))
                if batches.isEmpty {
                    // The records were deleted meanwhile.
                    if try await self.range(of: partition).lowerBound >= end { break }
                    guard ContinuousClock.now - heard < silenceMax else {
                        throw LogError.unavailable(
                            log: url, reason: "\(partition) has no records after \(position)")
                    }
                    continue
                }
                heard = .now
                for batch in batches {
                    for index in batch.indices where batch[index].offset < end {
                        try body(batch, index)
                    }
                    position = batch.next
                }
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
