package import MusterValues

extension EventLog {
    /// Calls `body` with a reader, and closes it afterwards.
    package func withReader<Result>(
        for purpose: ReaderPurpose = .following, _ body: (any LogReader) async throws -> Result
    ) async throws -> Result {
        let reader = try await purpose == .history ? makeHistoryReader() : makeReader()
        do {
            let result = try await body(reader)
            await reader.close()
            return result
        } catch {
            await reader.close()
            throw error
        }
    }

    /// Calls `body` with each record that the partition has at the time of the call, in order: its
    /// batch and its index there.
    ///
    /// - Parameter patience: how long to wait for records that exist but do not arrive.
    /// - Returns: whether the end was reached; false if the last records were deleted, or if the
    ///   task is cancelled.
    /// - Throws: `unavailable` if existing records do not arrive, and errors of the log.
    package func eachRecord(
        of partition: TopicPartition, patience: Duration = .seconds(30),
        _ body: (RecordBatch, Int) throws -> Void
    ) async throws -> Bool {
        let range = try await range(of: partition)
        if range.isEmpty { return true }
        return try await withReader(for: .history) { reader in
            reader.assign(partition, from: range.lowerBound)
            var position = range.lowerBound
            var deadline = ContinuousClock.now + patience
            while position < range.upperBound {
                let batches = try await reader.next(max: 1024, waitingUpTo: .seconds(1))
                if batches.isEmpty {
                    if Task.isCancelled { return false }
                    let isGap = try await !hasRecord(in: position..<range.upperBound, of: partition)
                    if isGap { return false }
                    if .now >= deadline {
                        let reason = "no record of \(partition) arrives from offset \(position) on"
                        throw LogError.unavailable(log: url, reason: reason)
                    }
                    continue
                }
                for batch in batches {
                    try withExtendedLifetime(batch) {
                        for index in batch.indices { try body(batch, index) }
                    }
                    position = batch.next
                }
                deadline = .now + patience
            }
            return true
        }
    }

    /// Passes on the records of a range of offsets, in order. The last batch may have later ones too.
    ///
    /// - Throws: errors of the log, and `unavailable` if expected records do not arrive for ten
    ///   seconds, because an incomplete answer would be wrong.
    package func eachBatch(
        of partition: TopicPartition, in range: Range<Offset>,
        _ body: (RecordBatch) async throws -> Void
    ) async throws {
        if range.isEmpty { return }
        try await withReader(for: .history) { reader in
            reader.assign(partition, from: range.lowerBound)
            var position = range.lowerBound
            var heard = ContinuousClock.now
            while position < range.upperBound {
                let batches = try await reader.next(max: 4096, waitingUpTo: .milliseconds(200))
                if batches.isEmpty {
                    // The records were deleted meanwhile.
                    if try await self.range(of: partition).lowerBound >= range.upperBound { break }
                    guard ContinuousClock.now - heard < .seconds(10) else {
                        throw LogError.unavailable(
                            log: url, reason: "\(partition) has no records after \(position)")
                    }
                    continue
                }
                for batch in batches {
                    try await body(batch)
                    position = batch.next
                }
                heard = .now
            }
        }
    }

    /// Whether there is a record at one of the offsets. Gaps at the end of a partition are short, so
    /// the search begins there.
    package func hasRecord(
        in range: Range<Offset>, of partition: TopicPartition
    ) async throws(LogError) -> Bool {
        for offset in (range.lowerBound.value..<range.upperBound.value).reversed() {
            if try await readOne(Position(partition, Offset(offset))) != nil { return true }
        }
        return false
    }
}
