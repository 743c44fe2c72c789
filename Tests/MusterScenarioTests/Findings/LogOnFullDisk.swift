import MusterLog
import MusterModel

/// A log that says that its disk is full.
final class LogOnFullDisk: EventLog {
    private let log: any EventLog

    init(_ log: any EventLog) { self.log = log }

    func isFull() -> Bool { true }

    var url: String { log.url }
    var library: String { log.library }

    func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        log.submit(record, completion: completion)
    }

    func makeReader() async throws(LogError) -> any LogReader { try await log.makeReader() }

    func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        try await log.readOne(position)
    }

    func range(of partition: TopicPartition) async throws(LogError) -> Range<Offset> {
        try await log.range(of: partition)
    }

    func offset(of partition: TopicPartition, since moment: Timestamp) async throws(LogError)
        -> Offset?
    {
        try await log.offset(of: partition, since: moment)
    }

    func createTopics(_ topics: [TopicSettings]) async throws(LogError) {
        try await log.createTopics(topics)
    }

    func describeTopics() async throws(LogError) -> [TopicSettings] {
        try await log.describeTopics()
    }

    func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
        log.assignments(group: group, member: member)
    }

    func close() async { await log.close() }
}
