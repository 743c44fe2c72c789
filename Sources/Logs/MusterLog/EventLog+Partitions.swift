internal import MusterFormat
package import MusterValues

// A tool can add partitions to the topics of Kafka, and nothing takes them away again. Clusters stay
// in the partitions that follow from the number in the journal's header.

extension EventLog {
    /// The default for backends that have to look at the journal.
    package func journalPartitionCount() async throws(LogError) -> Int32? {
        guard let count = try await partitionCounts()[.journal] else { return nil }
        if count == 1 { return count }
        if try await isUsed(count - 1) { return count }
        do throws(LogError) {
            let place = TopicPartition(.journal, 0)
            let first = try await readOne(Position(place, range(of: place).lowerBound))?.value
            guard let first else { return count }
            // Void records may come before the header.
            if let header = try? JournalHeader(first, reader: JSONReader()) {
                return Int32(clamping: header.partitions)
            }
        } catch {
            guard case .permission = error else { throw error }
        }
        // Only the partitions in use have a header. A manager may be writing them just now. After a
        // cancellation, nobody uses the answer.
        try? await Task.sleep(for: .seconds(2))
        for number in (0..<count).reversed() where try await isUsed(number) { return number + 1 }
        return count
    }

    private func isUsed(_ partition: Int32) async throws(LogError) -> Bool {
        try await range(of: TopicPartition(.journal, partition)).upperBound > .zero
    }

    /// The partition of a cluster in each topic; nil if there is no journal.
    package func partition(of cluster: ClusterID) async throws(LogError) -> Int32? {
        try await journalPartitionCount().map {
            Partitioner.partition(of: cluster, count: UInt32($0))
        }
    }

    /// The topics with the problems of their settings and of their numbers of partitions.
    package func checkedTopics() async throws(LogError) -> LogReport {
        var report = try await inspect()
        guard let count = try await journalPartitionCount() else { return report }
        let all = report.findings + report.topics.compactMap { $0.finding(journal: count) }
        report.findings = LogReport.Severity.allCases.flatMap { severity in
            all.filter { $0.severity == severity }
        }
        return report
    }
}

extension LogReport.Detail {
    fileprivate func finding(journal count: Int32) -> LogReport.Finding? {
        if partitions == count { return nil }
        let asMany =
            "\(count), as many as " + (topic == .journal ? "its header names" : "the journal has")
        let found = counted(partitions, "partition")
        if partitions < count {
            return .init(
                topic, .blocking, found: found, wanted: "at least \(asMany)",
                cost: "some clusters have no partition. If a client has created the topic, delete "
                    + "it and run `muster topics create`")
        }
        return .init(
            topic, .advice, found: found, wanted: asMany,
            cost: "nothing is lost: Muster reads all inputs, and writes to the first partitions")
    }
}
