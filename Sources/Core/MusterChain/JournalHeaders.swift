package import MusterFormat
package import MusterLog
package import MusterValues

/// The headers of all partitions of a journal. They tell a new journal from a lost one.
package struct JournalHeaders: Sendable {
    /// Nil if no manager has begun a journal.
    package let header: JournalHeader?
    /// The record of the header in each partition that has one.
    package let records: SortedMap<Int32, LogRecord>

    /// - Throws: `JournalFailure` if a partition was lost or is half restored, and errors of
    ///   the log.
    package init(of log: any EventLog) async throws {
        let known = try await log.partitionCounts()
        // Checked first: a manager that has decided anything had written all headers before.
        let hasTraces = try await Self.hasTraces(in: log, known)
        var headers = PartitionHeaders()
        var records = SortedMap<Int32, LogRecord>()
        var empty: Int32? = known[.journal] == nil ? 0 : nil
        for partition in 0..<(known[.journal] ?? 0)
        where partition < headers.header?.partitions ?? .max {
            let range = try await log.range(of: TopicPartition(.journal, partition))
            guard let record = try await log.journalHeader(of: partition, in: range) else {
                empty = empty ?? partition
                continue
            }
            try headers.take(record.value ?? [], of: partition)
            records[partition] = record
        }
        if let empty, records.values.contains(where: { RestoreMark(of: $0) != nil }) {
            throw JournalFailure.halfRestored(empty)
        }
        if let empty, hasTraces { throw JournalFailure.lost(empty) }
        header = headers.header
        self.records = records
    }

    /// Whether the log contains records that only exist after a decision.
    private static func hasTraces(in log: any EventLog, _ known: [Topic: Int32]) async throws
        -> Bool
    {
        for topic in [Topic.commands, .members, .snapshots] {
            for number in 0..<(known[topic] ?? 0) {
                let place = TopicPartition(topic, number)
                if try await log.range(of: place).upperBound > .zero { return true }
            }
        }
        return false
    }
}
