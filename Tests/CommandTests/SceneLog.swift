import Foundation
import MusterLog
import MusterLogChoice
import MusterModel
import MusterTesting
import Testing

/// The storage of a scene's log.
enum SceneLog: String, CaseIterable, CustomTestStringConvertible, Sendable {
    /// A file in the scene's folder.
    case file
    /// The Apache Kafka at MUSTER_TEST_KAFKA (host:port). Each scene has its own topic prefix. Only
    /// used with MUSTER_LONG=1 or MUSTER_TEST_LOG=kafka.
    case kafka

    private static let environment = ProcessInfo.processInfo.environment
    private static let isOnKafka = environment["MUSTER_TEST_LOG"] == "kafka"
    private static let servers =
        isOnKafka || environment["MUSTER_LONG"] == "1" ? environment["MUSTER_TEST_KAFKA"] : nil

    /// The default of scenes. MUSTER_TEST_LOG=kafka runs whole suites on Kafka.
    static let usual = isOnKafka ? SceneLog.kafka : .file

    /// The storages that are available in this test run.
    static let all = allCases.filter { $0 == .file || servers != nil }

    var testDescription: String { rawValue }

    /// The environment variables that select a new log of this kind. Empty for a file, because that
    /// is the program's default.
    func variables() -> [String: String] {
        if self == .file { return [:] }
        guard let servers = Self.servers else {
            fatalError("a scene on Kafka needs MUSTER_TEST_KAFKA")
        }
        let prefix = "t-\(UUID().uuidString.lowercased().prefix(13))"
        return [
            "MUSTER_LOG": "kafka://\(servers)/\(prefix)",
            "MUSTER_KAFKA_SESSION_TIMEOUT_MS": "10000",
        ]
    }
}

extension Scene {
    /// The URL of the scene's log.
    var url: String { muster.url }

    func withLog<Result>(_ body: (any EventLog) async throws -> Result) async throws -> Result {
        let log = try await LogChoice.open(url, for: .write)
        do {
            let result = try await body(log)
            await log.close()
            return result
        } catch {
            await log.close()
            throw error
        }
    }

    /// All current records of a topic, ordered by partition.
    func records(_ topic: Topic) async throws -> [LogRecord] {
        try await withLog { try await Self.records(topic, of: $0) }
    }

    private static func records(_ topic: Topic, of log: any EventLog) async throws -> [LogRecord] {
        var records: [LogRecord] = []
        for number in 0..<(try await log.partitionCounts()[topic] ?? 0) {
            let partition = TopicPartition(topic, number)
            let end = try await log.range(of: partition).upperBound
            let reader = try await log.makeReader()
            reader.assign(partition, from: .zero)
            var next = Offset.zero
            while next < end {
                let batches = try await reader.next(max: 1000, waitingUpTo: .patience)
                try #require(!batches.isEmpty, "\(partition) ends at \(next), not at \(end)")
                for batch in batches {
                    records += batch.indices.map { batch.record(at: $0) }
                    next = batch.next
                }
            }
            await reader.close()
        }
        return records
    }

    /// Appends a value to the events, like a faulty program. The record has the key, the headers
    /// and the partition of the first event.
    func appendEvent(_ value: [UInt8]) async throws {
        try await withLog { log in
            let first = try #require(try await Self.records(.events, of: log).first)
            let record = NewRecord(
                first.position.partition, key: first.key, headers: first.headers, value: value)
            _ = try await log.append(record)
        }
    }

    /// Runs the body on a new log that contains only a changed copy of this log's journal, because
    /// records on Kafka cannot be changed.
    ///
    /// - Parameter change: returns the new value of a record, from its offset in the partition and
    ///   its value. Nil omits the record.
    func withCopiedJournal(
        _ change: (UInt64, String) -> String?, _ body: (Scene) async throws -> Void
    ) async throws {
        let journal = try await records(.journal)
        var copy = Scene(muster: muster)
        copy.muster.environment.merge(SceneLog.kafka.variables()) { $1 }
        try await copy.withLog { log in
            try await log.createTopics(TopicSettings.standard(partitions: 2))
            for record in journal {
                let value = String(decoding: record.value ?? [], as: UTF8.self)
                guard let changed = change(record.position.offset.value, value) else { continue }
                _ = try await log.append(
                    NewRecord(
                        record.position.partition, key: record.key, headers: record.headers,
                        value: Array(changed.utf8)))
            }
        }
        try await body(copy)
    }
}
