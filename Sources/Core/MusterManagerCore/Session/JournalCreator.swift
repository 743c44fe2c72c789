internal import MusterChain
internal import MusterFormat
package import MusterLog
internal import MusterValues

/// Creates a journal if there is none: the topics, and a header in each journal partition.
///
/// Several managers may do this at the same time. The first header in partition 0 wins, and the
/// headers of all other partitions repeat its id.
package struct JournalCreator {
    private let log: any EventLog
    private let partitions: Int32
    private let replication: Int32?

    /// - Parameters:
    ///   - partitions: nil for the usual number.
    ///   - replication: the replication factor of new topics; nil leaves it to the brokers.
    package init(log: any EventLog, partitions: Int32?, replication: Int32? = nil) {
        self.log = log
        self.partitions = partitions ?? log.usualPartitionCount
        self.replication = replication
    }

    /// Creates what is missing and leaves existing topics unchanged.
    ///
    /// - Returns: recommendations about the topics.
    /// - Throws: `topicUnsafe` if an existing topic could lose data, and errors of the log.
    @discardableResult
    package func createIfMissing() async throws -> [LogReport.Finding] {
        let journal = try await JournalHeaders(of: log)
        // The counts are available even to a user who may not read the settings of topics.
        let known = try await log.partitionCounts()
        let count =
            journal.header.map { Int32(clamping: $0.partitions) } ?? known[.journal] ?? partitions
        let missing = TopicSettings.standard(
            partitions: count, replication: replication
        ).filter { known[$0.topic] == nil }
        if !missing.isEmpty { try await log.createTopics(missing) }
        let findings = try await log.checkedTopics().findings
        if let finding = findings.first(where: { $0.severity == .blocking }) {
            throw LogError.topicUnsafe(log: log.url, finding)
        }
        let identity = Identifier(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        var header = journal.header ?? JournalHeader(log: identity, partitions: UInt32(count))
        for partition in 0..<count where journal.records[partition] == nil {
            if let found = try await self.header(of: partition) {
                header = found
            } else {
                header = try await self.header(of: partition, proposing: header)
            }
        }
        return findings
    }

    /// Appends the proposed header, and returns the header that came first in the partition.
    private func header(
        of partition: Int32, proposing proposal: JournalHeader
    ) async throws -> JournalHeader {
        let record = proposal.outgoing(partition: UInt32(partition))
        _ = try await log.append(NewRecord(record, partition))
        guard let found = try await header(of: partition) else {
            throw JournalFailure.noHeader(partition)
        }
        return found
    }

    private func header(of partition: Int32) async throws -> JournalHeader? {
        let range = try await log.range(of: TopicPartition(.journal, partition))
        guard let value = try await log.journalHeader(of: partition, in: range)?.value else {
            return nil
        }
        var headers = PartitionHeaders()
        try headers.take(value, of: partition)
        return headers.header
    }
}
