import MusterFormat
package import MusterLog
package import MusterValues
import Synchronization

/// A log behind servers that speak HTTPS. Offsets, append times and durability are those of that log.
///
/// Opening it asks no server, so a program can start while they are away. It has nothing that only a
/// manager needs.
package final class RemoteLog: EventLog {
    private let servers: LogServers
    private let appender: RemoteAppender
    /// Nil when the log is closed.
    private let readers = Mutex<[RemoteReader]?>([])

    package var url: String { servers.url }
    package var library: String { "HTTPS" }
    package var generation: Hash? { servers.generation }

    /// - Throws: `badURL`, and the error of `credential`.
    package init(_ url: String, credential: () throws(LogError) -> Credential) throws(LogError) {
        servers = try LogServers(url, credential)
        appender = RemoteAppender(servers)
    }

    /// Each server of the URL. What a server says about its log is no place, because it may have been replaced.
    package func places() async throws(LogError) -> [String] { servers.servers }

    /// The error for what only works with the log behind the server.
    package static func indirect(_ url: String) -> LogError {
        .badURL(url, reason: "this needs the log behind the server: sqlite:PATH or kafka://…")
    }

    /// For how many seconds the certificate of the last answer was still valid; nil before the first.
    package var certificateLeft: Int? { servers.certificateLeft }

    /// The path of the client's certificate; nil if it has a token.
    package var ownCertificate: String? { servers.ownCertificate }

    /// Who the server takes this client for.
    package func owner() async throws(LogError) -> CredentialOwner? {
        try await ask(.facts).owner
    }

    package func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        appender.submit((record, completion))
    }

    package func makeReader() async throws(LogError) -> any LogReader {
        let reader = RemoteReader(servers)
        try readers.withLock { readers throws(LogError) in
            guard let known = readers else { throw .closed(log: url) }
            readers = known.filter { !$0.isClosed } + [reader]
        }
        return reader
    }

    package func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        try await ask(.record, at: position).record
    }

    package func range(of partition: TopicPartition) async throws(LogError) -> Range<Offset> {
        try required(await ask(.range, at: Position(partition, .zero)).range).value
    }

    package func offset(of partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Offset?
    {
        try await ask(.offset, at: Position(partition, .zero), since: moment).offset
    }

    /// As the log behind the server has it.
    package func heldBack(_ partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Range<Offset>?
    {
        try await ask(.held, at: Position(partition, .zero), since: moment).range?.value
    }

    /// The report of the log behind the server.
    package func inspect() async throws(LogError) -> LogReport {
        try required(await ask(.report).report)
    }

    /// The disk of the server.
    package func isFull() async throws(LogError) -> Bool { try await ask(.facts).isFull }

    /// As the server has seen them within the last seconds.
    package func partitionCounts() async throws(LogError) -> [Topic: Int32] {
        try required(await ask(.facts).facts).counts
    }

    /// Never nil: a server does not answer before there is a journal.
    package func journalPartitionCount() async throws(LogError) -> Int32? {
        max(1, try required(await ask(.facts).facts).journalPartitions)
    }

    package func describeTopics() async throws(LogError) -> [TopicSettings] {
        try await ask(.topics).topics
    }

    package func createTopics(_ topics: [TopicSettings]) throws(LogError) {
        throw Self.indirect(url)
    }

    package func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
        AsyncStream { $0.finish() }
    }

    package func close() async {
        for reader in readers.withLock({ $0.take() }) ?? [] { await reader.close() }
        await appender.close()
        await servers.close()
    }

    private func ask(
        _ operation: LogQuestion.Operation, at position: Position? = nil, since: Timestamp = .zero
    ) async throws(LogError) -> LogAnswer {
        if readers.withLock({ $0 == nil }) { throw .closed(log: url) }
        var question = LogQuestion.zero
        (question.positions, question.since) = (position.map { [$0] } ?? [], max(.zero, since))
        return try await servers.ask(operation, question)
    }

    private func required<Value>(_ value: Value?) throws(LogError) -> Value {
        guard let value else { throw .unavailable(log: url, reason: "its answer is incomplete") }
        return value
    }
}
