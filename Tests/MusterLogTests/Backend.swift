import Foundation
import MusterKafka
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import Testing

/// A backend that the contract tests run with.
enum Backend: String, CaseIterable, CustomTestStringConvertible, Sendable {
    case memory
    case sqlite
    case faultyWithoutFaults
    /// The mock broker of librdkafka. It can append and read, but has no administration, groups or
    /// append times.
    case mock
    /// A real Apache Kafka. `MUSTER_TEST_KAFKA` is its address (host:port).
    case kafka
    /// A client of a server in front of these backends.
    case httpsToSQLite, httpsToKafka

    /// The backend that keeps the records.
    var storage: Backend {
        self == .httpsToSQLite ? .sqlite : self == .httpsToKafka ? .kafka : self
    }

    /// The address of the Kafka for tests; nil if there is none.
    static let servers = ProcessInfo.processInfo.environment["MUSTER_TEST_KAFKA"]

    /// The backends that implement the whole contract and can run here.
    static let all = allCases.filter { $0 != .mock && ($0.storage != .kafka || servers != nil) }
    /// All backends that can run here. Some can only append and read.
    static let plain = all + [.mock]
    /// The backends that use the clock of the test.
    static let withTestClock = allCases.filter { $0.storage != .kafka && $0 != .mock }
    /// The backends that delete old records. The memory log keeps all of them.
    static let deleting = all.filter { $0.storage == .sqlite || $0.storage == .kafka }
    /// The backends whose retention and compaction a test can run.
    static let maintained = all.filter { $0.storage == .sqlite }
    /// The backends for managers, which create topics and share partitions.
    static let direct = all.filter { $0.storage == $0 }

    var testDescription: String { rawValue }

    /// Runs a test with a new log that has all topics, and removes the log afterwards.
    func withLog(
        partitions: Int32 = 2, _ body: (LogUnderTest) async throws -> Void
    ) async throws {
        let log = try LogUnderTest(storage)
        do {
            let handle = try await log.open()
            if self == .mock {
                await log.createMockTopics(partitions)
            } else {
                try await handle.createTopics(TopicSettings.standard(partitions: partitions))
            }
            if storage != self { try await log.serve() }
            try await body(log)
        } catch {
            try await log.clear()
            throw error
        }
        try await log.clear()
    }
}

/// One log with several handles. Each handle behaves like one of a separate process.
actor LogUnderTest {
    let clock = ManualClock()
    private let backend: Backend
    private let store: MemoryStore
    private let directory: URL
    private let mock: MockBrokers?
    private let prefix = "t-\(UUID().uuidString.prefix(13))"
    private var handles: [any EventLog] = []
    private var server: OpenServer?

    init(_ backend: Backend) throws {
        self.backend = backend
        mock = backend == .mock ? try MockBrokers(1) : nil
        store = MemoryStore { [clock] in clock.now }
        directory = FileManager.default.temporaryDirectory
            .appending(path: "muster-log-\(UUID().uuidString)")
        if backend == .sqlite {
            try FileManager.default.createDirectory(
                at: directory, withIntermediateDirectories: true)
        }
    }

    /// The handle that was opened first.
    var handle: any EventLog { handles[0] }

    /// Puts a server in front of the first handle. All handles are its clients from now on.
    func serve() async throws {
        server = try await OpenServer(handles.removeFirst())
        _ = try await open()
    }

    func open() async throws -> any EventLog {
        if let client = try server?.connect() {
            handles.append(client)
            return client
        }
        let handle: any EventLog
        switch backend {
        case .memory: handle = MemoryLog(store)
        case .kafka, .httpsToKafka:
            var options = try KafkaOptions(
                url: "kafka://\(Backend.servers ?? "")/\(prefix)")
            options.sessionTimeout = .seconds(10)
            handle = try await KafkaLog.open(options)
        case .mock:
            handle = try await KafkaLog.open(
                KafkaOptions(url: "kafka://\(mock?.servers ?? "")/\(prefix)"))
        case .faultyWithoutFaults:
            handle = FaultyLog(MemoryLog(store))
        case .sqlite, .httpsToSQLite:
            var options = SQLiteLog.Options()
            options.clock = { [clock] in clock.now }
            options.lease = .seconds(10)
            // The tests call `maintain`. An earlier round would leave it nothing new to compact.
            options.upkeepInterval = .seconds(24 * 60 * 60)
            handle = try await SQLiteLog.open(
                path: directory.appending(path: "muster.db").path(), options: options)
        }
        handles.append(handle)
        return handle
    }

    func createMockTopics(_ partitions: Int32) {
        for topic in Topic.allCases { mock?.create("\(prefix).\(topic.name)", partitions) }
    }

    /// Advances the clock of the test by 20 ms if the backend uses it, and otherwise waits.
    func wait() async throws {
        if Backend.withTestClock.contains(backend) {
            clock.advance(by: .milliseconds(20))
        } else {
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    /// Deletes the records of a partition before the offset, like retention. With SQLite, all
    /// current records must be deleted.
    func deleteRecords(_ partition: TopicPartition, before offset: Offset) async throws {
        if backend == .kafka {
            try DeletedRecords.delete(
                "\(prefix).\(partition.topic.name)", partition.partition, before: offset,
                on: Backend.servers ?? "")
        } else {
            clock.advance(by: .seconds(8 * 24 * 60 * 60))
            try await maintain()
        }
    }

    /// Runs the retention and compaction of SQLite.
    func maintain() async throws {
        let log = try #require((server?.log ?? handle) as? SQLiteLog)
        try await log.maintain()
    }

    func clear() async throws {
        for handle in handles { await handle.close() }
        await server?.stop()
        if backend == .sqlite { try FileManager.default.removeItem(at: directory) }
    }
}

/// Shortcuts for the tests.
extension EventLog {
    /// Reads this number of records from an offset, or fewer if no more arrive.
    func read(_ count: Int, of partition: TopicPartition, from offset: Offset = .zero)
        async throws -> [LogRecord]
    {
        let reader = try await makeReader()
        reader.assign(partition, from: offset)
        let records = try await reader.collect(count)
        await reader.close()
        return records
    }
}

extension LogReader {
    func collect(_ count: Int, max: Int = 1000) async throws -> [LogRecord] {
        var records: [LogRecord] = []
        while records.count < count {
            let batches = try await next(max: max, waitingUpTo: .patience)
            if batches.isEmpty { break }
            for batch in batches { records += batch.indices.map { batch.record(at: $0) } }
        }
        return records
    }
}

let journal = TopicPartition(.journal, 0)
let members = TopicPartition(.members, 1)

func record(_ value: String, key: String? = "k", in partition: TopicPartition = journal)
    -> NewRecord
{
    NewRecord(partition, key: key.map { Array($0.utf8) }, value: Array(value.utf8))
}

func text(_ record: LogRecord) -> String? {
    record.value.map { String(decoding: $0, as: UTF8.self) }
}
