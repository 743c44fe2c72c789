import MusterLog
import MusterModel
import MusterRuntime
import MusterWire

/// Appends many inputs to the partitions of their clusters, without waiting for each one.
final class Publisher {
    private let log: any EventLog
    private let partitions: [Topic: UInt32]
    /// The results of completed appends.
    private let results = Mailbox<(TopicPartition, Result<Appended, LogError>)>()
    private var inFlight = 0
    private var last: Position?

    private static let inFlightMax = 2048

    /// - Throws: errors of the log, for instance `topicMissing`.
    init(_ log: any EventLog) async throws {
        self.log = log
        var partitions: [Topic: UInt32] = [:]
        let counts = try await log.partitionCounts()
        let shares = try await log.journalPartitionCount()
        for (topic, count) in counts {
            // If there are more input partitions than journal partitions, only the first ones are
            // used.
            partitions[topic] = UInt32(shares.map { min($0, count) } ?? count)
        }
        self.partitions = partitions
    }

    /// - Throws: `topicMissing`, or `permission` if the user may not see the topic.
    func partition(_ topic: Topic, of cluster: ClusterID) async throws(LogError) -> TopicPartition {
        guard let count = partitions[topic] else {
            let first = TopicPartition(topic, 0)
            _ = try await log.range(of: first)
            throw .topicMissing(log: log.url, first)
        }
        return TopicPartition(topic, Partitioner.partition(of: cluster, count: count))
    }

    /// Appends a record. Waits only if too many appends are in progress.
    ///
    /// - Throws: the first error of an earlier append.
    func publish(_ record: NewRecord) async throws {
        if results.count > 0 { try await takeResults() }
        inFlight += 1
        let (results, partition) = (results, record.partition)
        log.submit(record) { results.send((partition, $0)) }
        if inFlight >= Self.inFlightMax { try await drain() }
    }

    /// Waits for all appends.
    ///
    /// - Returns: the position of the newest record.
    @discardableResult
    func drain() async throws -> Position? {
        while inFlight > 0 { try await takeResults() }
        return last
    }

    private func takeResults() async throws {
        for (partition, result) in await results.next() {
            inFlight -= 1
            last = Position(partition, try result.get().offset)
        }
    }
}
