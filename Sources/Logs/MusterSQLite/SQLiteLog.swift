import Dispatch
import Glibc
package import MusterLog
import MusterRuntime
package import MusterValues
import Synchronization

/// The embedded backend: a log in a SQLite file. Each acknowledged append is durable, except for the
/// heartbeats of the last seconds (`HeartbeatRoute`). Several
/// processes on one machine can use the file. `LogSchema` describes the tables for `sqlite3`.
///
/// One queue writes, with one transaction for all waiting appends. Every reader has its own thread
/// and connection. Another queue runs queries. The log must be closed: the last connection copies
/// the `-wal` file into the main file.
package final class SQLiteLog: EventLog {
    package var url: String { file.url }
    private let appender: Appender?
    private let file: LogFile
    private let readers = ReaderList()
    /// The group members of this log; nil if it may have none, because it is closed or only reads.
    private let leases: Mutex<[LeaseThread]?>
    /// The queue for queries, which run one after another on a connection that only reads.
    private let queries = DispatchQueue(label: "muster.sqlite.queries")
    /// Used only on the queue. nil before the file is open, and after the log is closed.
    private let table = Mutex<LogTable?>(nil)

    /// The settings of a log.
    package struct Options: Sendable {
        /// Whether the log only reads. Then a missing file is an error, and nothing is created,
        /// changed or owned.
        package var isReadOnly = false
        /// The append times for tests; nil: the system's clock.
        package var clock: (@Sendable () -> Timestamp)?
        /// The id of the machine's boot; nil if a sandbox hides it.
        package var boot = Self.systemBoot
        /// How long a member that has died keeps its partitions.
        package var lease: Duration = .seconds(2)
        /// The interval of retention and compaction.
        package var upkeepInterval: Duration = .seconds(60)
        /// How long to wait if another process has locked the file for writing.
        package var patience: Duration = .seconds(10)
        /// The number of pages in the `-wal` file from which they are copied into the main file.
        package var checkpointPages = 1_000
        /// The size to which a larger `-wal` file shrinks after its pages were copied. It is above
        /// the usual size, because a commit that extends the file takes longer.
        package var walBytesKept = 10_000_000
        /// The SQLite file layer (VFS); nil: the system's. For tests that record the written data.
        package var fileLayer: String?
        /// Called after every transaction with its number of records, on the thread of the backend.
        /// For measurements.
        package var onCommit: (@Sendable (Int) -> Void)?

        package init() {}

        private static let systemBoot: String? = {
            let id = ProcessTable.read("/proc/sys/kernel/random/boot_id").prefix(36)
            return id.isEmpty ? nil : String(decoding: id, as: UTF8.self)
        }()
    }

    private init(_ file: LogFile) {
        self.file = file
        appender = file.options.isReadOnly ? nil : Appender(file, readers: readers)
        leases = Mutex(appender == nil ? nil : [])
    }

    /// Opens the log at this path, and creates it unless it is opened only for reading.
    ///
    /// - Throws: `missing`; `notALog` and `incompatible`, which leave the file unchanged;
    ///   `unsafePlace`, `permission`, `damaged`, `full`; `unavailable` if another process keeps the
    ///   file locked.
    package static func open(path: String, options: Options = Options())
        async throws(LogError) -> SQLiteLog
    {
        let file = LogFile(path: path, options: options)
        let log = SQLiteLog(file)
        try await log.appender?.open()
        do throws(LogError) {
            try await log.queries.answer { () throws(LogError) in
                try log.table.withLock { table throws(LogError) in
                    table = try LogTable.withHeartbeats(file.openForReading())
                }
            }
        } catch {
            await log.close()
            throw error
        }
        return log
    }

    package func places() async throws(LogError) -> [String] { try file.places() }

    package func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        if let appender { return appender.submit((record, completion)) }
        let url = url
        DispatchQueue.global().async { completion(.failure(.readOnly(log: url))) }
    }

    package func makeReader() async throws(LogError) -> any LogReader {
        let reader = SQLiteReader(file, readers: readers)
        guard readers.add(reader) else { throw .closed(log: url) }
        do throws(LogError) {
            try await reader.start()
        } catch {
            readers.remove(reader)
            throw error
        }
        return reader
    }

    package func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        try await ask(position.partition) { table throws(LogError) in
            try table.readOne(position)
        }
    }

    package func records(of partition: TopicPartition, keyPrefix: String, max: Int)
        async throws(LogError) -> [LogRecord]?
    {
        try await ask(partition) { table throws(LogError) in
            try table.records(of: partition, keyPrefix: keyPrefix, max: max)
        }
    }

    package func range(of partition: TopicPartition) async throws(LogError) -> Range<Offset> {
        try await ask(partition) { table throws(LogError) in try table.range(of: partition) }
    }

    package func offset(of partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Offset?
    {
        try await ask(partition) { table throws(LogError) in
            try table.offset(of: partition, since: moment)
        }
    }

    package func describeTopics() async throws(LogError) -> [TopicSettings] {
        try await ask { table throws(LogError) in try table.topics() }
    }

    /// With less than a megabyte, SQLite may be unable to extend its files.
    package func isFull() -> Bool {
        var disk = statvfs()
        return statvfs(file.path, &disk) == 0
            && UInt64(disk.f_bavail) * UInt64(disk.f_frsize) < 1 << 20
    }

    package var library: String { "SQLite \(Database.version)" }

    package func createTopics(_ topics: [TopicSettings]) async throws(LogError) {
        guard let appender else { throw .readOnly(log: url) }
        let url = url
        try await appender.write { group throws(LogError) in
            let table = group.table
            try table.write { () throws(LogError) in
                let present = try table.topics()
                try topics.check(against: present, url: url)
                for wanted in topics where !present.contains(wanted) { try table.save(wanted) }
            }
        }
    }

    /// Runs retention and compaction immediately. They also run regularly.
    package func maintain() async throws(LogError) {
        guard let appender else { throw .readOnly(log: url) }
        try await appender.write { group throws(LogError) in
            var upkeep = Upkeep()
            while try !upkeep.step(group.table, now: group.now).isDone {}
        }
    }

    package func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
        let (stream, continuation) = AsyncStream.makeStream(of: Set<Int32>.self)
        let lease = LeaseThread(
            file, .init(group: group, name: member, lease: file.options.lease), continuation)
        let isTaken = leases.withLock { leases in
            leases?.removeAll { $0.hasEnded }
            leases?.append(lease)
            return leases != nil
        }
        if isTaken { lease.start() } else { continuation.finish() }
        return stream
    }

    package func close() async {
        for lease in leases.withLock({ $0.take() }) ?? [] { await lease.end() }
        await readers.close()
        await queries.answer { [self] in table.withLock { $0 = nil } }
        await appender?.close()
    }

    private func ask<Answer: Sendable>(
        _ partition: TopicPartition,
        _ body: @escaping @Sendable (LogTable) throws(LogError) -> Answer
    ) async throws(LogError) -> Answer {
        try await ask { [url] table throws(LogError) in
            guard try table.exists(partition) else { throw .topicMissing(log: url, partition) }
            return try body(table)
        }
    }

    /// Runs a query in a read transaction.
    private func ask<Answer: Sendable>(
        _ body: @escaping @Sendable (LogTable) throws(LogError) -> Answer
    ) async throws(LogError) -> Answer {
        try await queries.answer { [self] () throws(LogError) in
            try table.withLock { table throws(LogError) in
                guard let table else { throw .closed(log: url) }
                return try table.reading { () throws(LogError) in try body(table) }
            }
        }
    }
}
