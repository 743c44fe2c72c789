internal import MusterJournal
package import MusterLog
internal import MusterModel
internal import MusterWire

/// Creates a journal if there is none: the topics, and a header in each journal partition.
///
/// Several managers may do this at the same time. The first header of partition 0 wins, and all
/// others repeat its identity.
package struct JournalFounder {
    private let log: any EventLog
    private let partitions: Int32
    private let replication: Int32?

    /// - Parameter replication: as `TopicSettings` has it.
    package init(log: any EventLog, partitions: Int32, replication: Int32? = nil) {
        self.log = log
        self.partitions = partitions
        self.replication = replication
    }

    /// Creates what is missing and leaves existing topics unchanged.
    ///
    /// - Returns: recommendations about the topics.
    /// - Throws: `topicUnsafe` if an existing topic could lose data, and errors of the log.
    @discardableResult
    package func found() async throws -> [LogReport.Finding] {
        // The user may not see the settings of the topics.
        let known = try await log.partitionCounts()
        let count = known[.journal] ?? partitions
        // Checked first: a manager that has decided anything had written all headers before.
        let hasTraces = try await hasTraces(known)
        if hasTraces, known[.journal] == nil {
            throw JournalReader.Failure.lost(0)
        }
        let missing = TopicSettings.standard(
            partitions: count, replication: replication
        ).filter { known[$0.topic] == nil }
        if !missing.isEmpty { try await log.createTopics(missing) }
        let findings = try await log.inspect().findings
        if let finding = findings.first(where: { $0.severity == .blocking }) {
            throw LogError.topicUnsafe(log: log.url, finding)
        }
        let identity = Identifier(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        var header = JournalHeader(log: identity, partitions: UInt32(count))
        for partition in 0..<count {
            if let found = try await self.header(of: partition) {
                header = found
                continue
            }
            if hasTraces { throw JournalReader.Failure.lost(partition) }
            header = try await self.header(of: partition, proposing: header)
        }
        return findings
    }

    /// Whether the log contains records that only exist after a decision.
    private func hasTraces(_ known: [Topic: Int32]) async throws -> Bool {
        for topic in [Topic.commands, .members, .snapshots] {
            for number in 0..<(known[topic] ?? 0) {
                let place = TopicPartition(topic, number)
                if try await log.range(of: place).upperBound > .zero { return true }
            }
        }
        return false
    }

    /// The header of the partition; the proposed one if there was none.
    private func header(
        of partition: Int32, proposing proposal: JournalHeader
    ) async throws -> JournalHeader {
        let record = proposal.outgoing(partition: UInt32(partition))
        _ = try await log.append(NewRecord(record, partition))
        guard let found = try await header(of: partition) else {
            throw JournalReader.Failure.noHeader(partition)
        }
        return found
    }

    private func header(of partition: Int32) async throws -> JournalHeader? {
        let range = try await log.range(of: TopicPartition(.journal, partition))
        guard let value = try await log.journalHeader(of: partition, in: range) else { return nil }
        var reader = JournalReader()
        try reader.take(header: value, of: partition)
        return reader.header
    }
}
