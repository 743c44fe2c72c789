package import MusterLog
package import MusterModel
internal import MusterWire

extension EventLog {
    /// The header of a journal partition: the first record that begins as one; normally the very
    /// first.
    ///
    /// - Returns: nil if the partition has neither a header nor a decision.
    /// - Throws: `JournalReader.Failure.noHeader` if there is a decision before it, or if earlier
    ///   records were deleted.
    package func journalHeader(
        of partition: Int32, in range: Range<Offset>
    ) async throws -> [UInt8]? {
        var offset = range.lowerBound
        while offset < range.upperBound {
            let position = Position(TopicPartition(.journal, partition), offset)
            if let value = try await readOne(position)?.value {
                if JournalHeader.begins(value) { return value }
                if JournalEnvelope(of: value) != nil {
                    throw JournalReader.Failure.noHeader(partition)
                }
            }
            offset = offset.next
        }
        if range.lowerBound > .zero { throw JournalReader.Failure.noHeader(partition) }
        return nil
    }
}
