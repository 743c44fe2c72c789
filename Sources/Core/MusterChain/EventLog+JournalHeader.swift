internal import MusterFormat
package import MusterLog
package import MusterValues

extension EventLog {
    /// The header of a journal partition: the first record that begins as one; normally the very
    /// first.
    ///
    /// - Returns: nil if the partition has neither a header nor a decision.
    /// - Throws: `JournalFailure.noHeader` if there is a decision before it, or if earlier
    ///   records were deleted. `halfRestored` if a restore has not ended.
    package func journalHeader(
        of partition: Int32, in range: Range<Offset>
    ) async throws -> LogRecord? {
        var offset = range.lowerBound
        while offset < range.upperBound {
            let position = Position(TopicPartition(.journal, partition), offset)
            if let record = try await readOne(position), let value = record.value {
                if JournalHeader.begins(value) {
                    guard
                        RestoreMark(of: record)?.isFulfilled(by: offset..<range.upperBound) ?? true
                    else { throw JournalFailure.halfRestored(partition) }
                    return record
                }
                if JournalEnvelope(of: value) != nil {
                    throw JournalFailure.noHeader(partition)
                }
            }
            offset = offset.next
        }
        if range.lowerBound > .zero { throw JournalFailure.noHeader(partition) }
        return nil
    }
}
