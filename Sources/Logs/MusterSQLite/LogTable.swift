import Glibc
import MusterLog
import MusterValues

/// The SQL statements of a log on one connection. Each is prepared once. The statements about
/// heartbeats run in the file that has them, which joins a transaction when it is first used there.
///
/// Thread: the connection's.
final class LogTable {
    let database: Database
    /// The number of pages in the `-wal` file from which a write runs a checkpoint; nil: never.
    private let checkpointPages: Int?
    private var statements: [Statement?]
    private var partitionCounts: [Topic: Int32] = [:]
    /// nil if all records are in this file.
    private(set) var heartbeats: HeartbeatRoute?
    /// nil outside of transactions.
    private var transaction: Transaction?

    private struct Transaction {
        let begin: String
        /// The table with the heartbeats, which may be this one; nil before the first statement about them.
        var ofHeartbeats: LogTable?
        var checkpointOfHeartbeats: Checkpoint?
    }

    /// The statements of one file.
    init(_ database: Database, checkpointPages: Int? = nil) {
        self.database = database
        self.checkpointPages = checkpointPages
        statements = Array(repeating: nil, count: Query.allCases.count * Topic.allCases.count + 1)
    }

    /// The statements of a main file and of the file with its heartbeats.
    static func withHeartbeats(_ database: Database, checkpointPages: Int? = nil) throws(LogError)
        -> LogTable
    {
        let table = LogTable(database, checkpointPages: checkpointPages)
        table.heartbeats = try HeartbeatRoute(of: database)
        return table
    }

    /// The statements for one topic. The SQL contains the name of the topic, so the name is not
    /// bound at each call, and SQLite can use the partial index for compaction.
    enum Query: Int, CaseIterable {
        case insert, insertWithChecksum, checksum, insertMany, last, cut, saveCut, read, at,
            expired, delete, fresh, superseded,
            tombstones, keyed

        func text(_ topic: Topic) -> String {
            let place = "FROM records WHERE topic = '\(topic.name)' AND partition = ?1"
            switch self {
            case .insert:
                return "INSERT INTO records VALUES ('\(topic.name)', ?1, ?2, ?3, ?4, ?5, ?6)"
            case .insertWithChecksum:
                return "INSERT INTO records VALUES ('\(topic.name)', ?1, ?2, ?3, ?4, ?5, ?6, ?7)"
            case .checksum: return "SELECT checksum \(place) AND offset = ?2"
            case .insertMany:
                // With FAIL, SQLite keeps no journal to undo the first rows.
                let rows = (0..<LogTable.rowsAtOnce).map {
                    "('\(topic.name)', ?1, ?2 + \($0), ?3, ?, ?, ?)"
                }
                return "INSERT OR FAIL INTO records VALUES " + rows.joined(separator: ", ")
            case .last: return "SELECT offset, time \(place) ORDER BY offset DESC LIMIT 1"
            case .cut:
                return "SELECT first, next, time, compacted FROM cuts "
                    + "WHERE topic = '\(topic.name)' AND partition = ?1"
            case .saveCut:
                return "INSERT OR REPLACE INTO cuts VALUES ('\(topic.name)', ?1, ?2, ?3, ?4, ?5)"
            case .read:
                return "SELECT offset, time, key, headers, value \(place) AND offset >= ?2 "
                    + "ORDER BY offset LIMIT ?3"
            case .at:
                return "SELECT offset, time \(place) AND offset >= ?2 ORDER BY offset LIMIT 1"
            case .expired:
                return "SELECT max(offset) FROM (SELECT offset, time \(place) "
                    + "ORDER BY offset LIMIT ?3) WHERE time < ?2"
            case .delete: return "DELETE \(place) AND offset <= ?2"
            case .fresh:
                return "SELECT offset, key \(place) AND offset >= ?2 AND key IS NOT NULL "
                    + "ORDER BY offset LIMIT ?3"
            case .superseded:
                // This repeats the condition of the partial index. Without it, SQLite would not use
                // the index, and would read all earlier records.
                return "DELETE \(place) AND key = ?3 AND offset < ?2 "
                    + "AND topic IN ('members', 'snapshots')"
            case .keyed:
                // No text in UTF-8 has the byte FF. The last condition is that of the partial index.
                return "SELECT offset \(place) AND key >= ?3 AND key < ?3 || x'FF' "
                    + "AND topic IN ('members', 'snapshots') LIMIT ?2"
            case .tombstones:
                return "DELETE \(place) AND value IS NULL AND key IS NOT NULL AND time < ?2"
            }
        }
    }

    /// The lower limits for the offset and the time of the next record of a partition.
    struct Head {
        var next: Int64
        var newest: Timestamp?
    }

    /// The traces of retention and compaction in a partition: see the table `cuts` in `LogSchema`.
    struct Cut {
        var first: Int64 = 0
        var next: Int64 = 0
        var newest: Int64 = .min
        var compacted: Int64 = 0
    }

    /// The prepared statement. The partition is bound as ?1, and the numbers from ?2 on.
    func statement(
        _ query: Query, _ partition: TopicPartition, _ numbers: Int64...
    ) throws(LogError) -> Statement {
        let place = query.rawValue * Topic.allCases.count + Int(partition.topic.rawValue)
        let statement = try table(of: partition.topic).statement(
            at: place, query.text(partition.topic))
        statement.bind(1, Int64(partition.partition))
        for (index, number) in numbers.enumerated() { statement.bind(Int32(index + 2), number) }
        return statement
    }

    private func statement(
        at place: Int, _ text: @autoclosure () -> String
    ) throws(LogError) -> Statement {
        if let known = statements[place] { return known }
        let statement = try database.prepare(text())
        statements[place] = statement
        return statement
    }

    func insert(_ record: NewRecord, offset: Int64, time: Timestamp) throws(LogError) {
        let file = try table(of: record.partition.topic).database.file
        let hasChecksum = file.application == LogSchema.heartbeatsID
        let statement = try statement(
            hasChecksum ? .insertWithChecksum : .insert, record.partition, offset, time.milliseconds
        )
        if hasChecksum { statement.bind(7, HeartbeatFile.checksum(of: record, at: time)) }
        let headers = HeaderCoding.encode(record.packedHeaders)
        try statement.run(binding: (4, record.key), (5, headers), (6, record.value))
    }

    /// Within one statement, SQLite does not search the end of the table and of its index again.
    private static let rowsAtOnce = 64

    /// The same for the records of a batch from an index on. After an error, the transaction must not be committed.
    func insert(_ batch: RecordBatch, from first: Int, offset: Int64, time: Timestamp)
        throws(LogError)
    {
        var next = first
        while next < batch.count {
            let rows = batch.count - next >= Self.rowsAtOnce ? Self.rowsAtOnce : 1
            let statement = try statement(
                rows > 1 ? .insertMany : .insert, batch.partition, offset + Int64(next - first),
                time.milliseconds)
            var headers: [(Int32, [UInt8]?)] = []
            for row in 0..<rows {
                let (view, place) = (batch[next + row], Int32(4 + 3 * row))
                statement.bind(place, borrowing: view.key)
                headers.append((place + 1, HeaderCoding.encode(headersOf: batch, at: next + row)))
                statement.bind(place + 2, borrowing: view.value)
            }
            try statement.bind(headers[...])
            next += rows
        }
    }

    func cut(of partition: TopicPartition) throws(LogError) -> Cut {
        let statement = try statement(.cut, partition)
        guard try statement.step() else { return Cut() }
        defer { statement.reset() }
        guard (0..<4).allSatisfy(statement.isInteger) else {
            throw damage(
                "a row of the table cuts has a value that is not an integer", in: partition)
        }
        return Cut(
            first: statement.integer(0), next: statement.integer(1), newest: statement.integer(2),
            compacted: statement.integer(3))
    }

    func save(_ cut: Cut, of partition: TopicPartition) throws(LogError) {
        try statement(.saveCut, partition, cut.first, cut.next, cut.newest, cut.compacted).run()
    }

    func head(of partition: TopicPartition) throws(LogError) -> Head {
        let cut = try cut(of: partition)
        var head = Head(
            next: cut.next,
            newest: cut.newest == .min ? nil : Timestamp(milliseconds: cut.newest))
        let last = try statement(.last, partition)
        if try last.step() {
            defer { last.reset() }
            guard 0..<Int64.max ~= last.integer(0) else {
                throw damage("a record has the invalid offset \(last.integer(0))", in: partition)
            }
            head.next = max(head.next, last.integer(0) + 1)
            let time = Timestamp(milliseconds: last.integer(1))
            head.newest = max(head.newest ?? time, time)
        }
        return head
    }

    /// The append time of the newest record of these partitions; nil if there is none.
    func newest(of partitions: [TopicPartition]) throws(LogError) -> Timestamp? {
        try partitions.map(head).compactMap(\.newest).max()
    }

    func range(of partition: TopicPartition) throws(LogError) -> Range<Offset> {
        let end = try head(of: partition).next
        let first = try cut(of: partition).first
        guard first >= 0, end >= 0 else {
            throw damage("a partition has the invalid range from \(first) to \(end)", in: partition)
        }
        return Offset(UInt64(min(first, end)))..<Offset(UInt64(end))
    }

    func topics() throws(LogError) -> [TopicSettings] {
        let statement = try database.prepare("SELECT * FROM topics")
        var topics: [TopicSettings] = []
        while try statement.step() {
            // Ignores topics of newer versions.
            guard let topic = statement.text(0).flatMap(Topic.init(name:)) else { continue }
            let retention = statement.isNull(3) ? nil : statement.integer(3)
            guard let partitions = Int32(exactly: statement.integer(1)), partitions > 0 else {
                throw damage("the topic \(topic.name) has \(statement.integer(1)) partitions")
            }
            topics.append(
                TopicSettings(
                    topic, partitions: partitions,
                    cleanup: statement.text(2) == "compact"
                        ? .compact : .delete(retention: retention.map { .milliseconds($0) })))
        }
        return topics.sorted { $0.topic < $1.topic }
    }

    func exists(_ partition: TopicPartition) throws(LogError) -> Bool {
        try 0..<partitionCount(of: partition.topic) ~= partition.partition
    }

    func partitions(of topic: Topic) throws(LogError) -> [TopicPartition] {
        try (0..<partitionCount(of: topic)).map { TopicPartition(topic, $0) }
    }

    /// Topics are cached, because their number of partitions never changes.
    private func partitionCount(of topic: Topic) throws(LogError) -> Int32 {
        if partitionCounts[topic] == nil {
            for each in try topics() { partitionCounts[each.topic] = each.partitions }
        }
        return partitionCounts[topic] ?? 0
    }

    /// An error for damage that SQLite does not detect. Mostly two values contradict each other.
    func damage(_ what: String, in partition: TopicPartition? = nil) -> LogError {
        let table = partition?.topic == .heartbeats ? heartbeats?.knownTable : nil
        return .damaged(log: (table ?? self).database.file.url, reason: what)
    }

    func save(_ settings: TopicSettings) throws(LogError) {
        let statement = try database.prepare(
            "INSERT OR REPLACE INTO topics VALUES (?1, ?2, ?3, ?4)")
        statement.bind(1, copying: settings.topic.name)
        statement.bind(2, Int64(settings.partitions))
        switch settings.cleanup {
        case .compact: statement.bind(3, copying: "compact")
        case .delete(let retention):
            statement.bind(3, copying: "delete")
            if let retention { statement.bind(4, retention.milliseconds) }
        }
        try statement.run()
    }

    // MARK: Transactions

    /// Numbers that change when another connection has committed.
    struct Version: Equatable {
        let ofMainFile: Int64
        /// nil while this connection uses no file of heartbeats.
        let ofHeartbeats: Int64?
    }

    func version() throws(LogError) -> Version {
        // If the file of the heartbeats is damaged, the next statement about them deals with that.
        Version(
            ofMainFile: try dataVersion(), ofHeartbeats: try? heartbeats?.knownTable?.dataVersion())
    }

    private func dataVersion() throws(LogError) -> Int64 {
        let statement = try statement(at: statements.count - 1, "PRAGMA data_version")
        guard try statement.step() else { return 0 }
        defer { statement.reset() }
        return statement.integer(0)
    }

    /// Runs `body` in a read transaction, so that it sees one state of each file.
    func reading<Answer>(_ body: () throws(LogError) -> Answer)
        throws(LogError) -> Answer
    {
        try database.execute("BEGIN")
        // An error here is harmless: the next read transaction reports it.
        defer { try? database.execute("COMMIT") }
        return try includingHeartbeats("BEGIN", body)
    }

    /// Runs `body` in a transaction with the write lock. Either all changes of a file are committed,
    /// or none. After an error, only those of the heartbeats may be committed.
    func write<Answer>(_ body: () throws(LogError) -> Answer) throws(LogError) -> Answer {
        let checkpoint = dueCheckpoint()
        let answer = try database.transaction("BEGIN IMMEDIATE") { () throws(LogError) in
            try includingHeartbeats("BEGIN IMMEDIATE", body)
        }
        checkpoint?.run()
        return answer
    }

    private func dueCheckpoint() -> Checkpoint? {
        checkpointPages.flatMap { Checkpoint(database, pagesMin: $0) }
    }

    /// Ends the transaction that `body` may begin in the file of the heartbeats. That happens under the
    /// lock of the main file, which therefore orders all writers.
    private func includingHeartbeats<Answer>(_ begin: String, _ body: () throws(LogError) -> Answer)
        throws(LogError) -> Answer
    {
        transaction = Transaction(begin: begin)
        var joined: Database? {
            transaction?.ofHeartbeats.flatMap { $0 === self ? nil : $0.database }
        }
        defer {
            joined?.rollBack()
            transaction = nil
        }
        do throws(LogError) {
            let answer = try body()
            try joined?.execute("COMMIT")
            transaction?.checkpointOfHeartbeats?.run()
            return answer
        } catch {
            throw heartbeats?.recovering(from: error) ?? error
        }
    }

    private func table(of topic: Topic) throws(LogError) -> LogTable {
        guard topic == .heartbeats else { return self }
        if let table = transaction?.ofHeartbeats { return table }
        let table = try heartbeats?.table() ?? self
        if let begin = transaction?.begin, table !== self {
            transaction?.checkpointOfHeartbeats = table.dueCheckpoint()
            try table.database.execute(begin)
        }
        transaction?.ofHeartbeats = table
        return table
    }
}

extension Statement {
    /// Binds bytes that stay in place until the statement has run: as TEXT if they are UTF-8 without
    /// NUL, otherwise as a BLOB.
    fileprivate func bind(_ place: Int32, borrowing bytes: UnsafeRawBufferPointer?) {
        guard let bytes else { return bindNull(place) }
        let hasZero = bytes.baseAddress.map { memchr($0, 0, bytes.count) != nil } ?? false
        bind(place, bytes, isText: !hasZero && HeaderCoding.isUTF8(bytes))
    }

    /// Binds the values in that way, and runs the statement.
    func run(binding values: (Int32, [UInt8]?)...) throws(LogError) {
        try bind(values[...])
    }

    fileprivate func bind(_ values: ArraySlice<(Int32, [UInt8]?)>) throws(LogError) {
        guard let (place, value) = values.first else { return try run() }
        guard let value else {
            bindNull(place)
            return try bind(values.dropFirst())
        }
        // Recursion keeps the bytes of all values in place until the innermost call has run the
        // statement.
        try value.span.withUnsafeBytes { bytes throws(LogError) in
            bind(place, borrowing: bytes)
            try bind(values.dropFirst())
        }
    }
}
