internal import CSQLite
internal import MusterLog
internal import MusterModel

/// The baseline for the SQLite log: the same rows, written with plain calls of the C library and
/// the same settings. One thread at a time may use a value. `close` closes its handles.
struct BareSQLite {
    private let database: OpaquePointer

    init(path: String) throws {
        var opened: OpaquePointer?
        let code = sqlite3_open_v2(
            path, &opened, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nil)
        guard code == SQLITE_OK, let opened else {
            throw BenchmarkFailure("cannot open \(path): SQLite's code \(code)")
        }
        database = opened
    }

    func close() { sqlite3_close_v2(database) }

    func execute(_ sql: String) throws {
        guard sqlite3_exec(database, sql, nil, nil, nil) == SQLITE_OK else {
            throw BenchmarkFailure("\(sql): \(String(cString: sqlite3_errmsg(database)))")
        }
    }

    /// Creates a minimal table with the settings of the backend.
    func createTable() throws {
        try execute(
            "PRAGMA page_size = 16384; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
        try execute(
            "CREATE TABLE records (topic TEXT, partition INTEGER, offset INTEGER, time INTEGER, "
                + "key ANY, headers ANY, value ANY, PRIMARY KEY (topic, partition, offset)) "
                + "STRICT, WITHOUT ROWID")
    }

    /// Inserts rows with this value in durable transactions, and reads each row back. `groups`
    /// contains the number of rows per transaction.
    func insertAndReadBack(_ value: [UInt8], groups: [Int]) throws {
        let insert = try prepare("INSERT INTO records VALUES ('journal', 0, ?1, 0, 'k', NULL, ?2)")
        let select = try prepare(
            "SELECT value FROM records WHERE topic = 'journal' AND partition = 0 "
                + "AND offset >= ?1 ORDER BY offset")
        defer {
            sqlite3_finalize(insert)
            sqlite3_finalize(select)
        }
        var done = 0
        for group in groups {
            let end = done + group
            try execute("BEGIN IMMEDIATE")
            for offset in done..<end {
                sqlite3_bind_int64(insert, 1, Int64(offset))
                value.withUnsafeBytes { bytes in
                    _ = sqlite3_bind_text64(
                        insert, 2, bytes.baseAddress?.assumingMemoryBound(to: CChar.self),
                        UInt64(bytes.count), nil, UInt8(SQLITE_UTF8))
                    sqlite3_step(insert)
                }
                sqlite3_reset(insert)
            }
            try execute("COMMIT")
            sqlite3_bind_int64(select, 1, Int64(done))
            while sqlite3_step(select) == SQLITE_ROW {}
            sqlite3_reset(select)
            done = end
        }
    }

    /// Inserts records into the file of a real log, with their own offsets and times.
    func insert(_ records: [LogRecord]) throws {
        let insert = try prepare("INSERT INTO records VALUES (?1, 0, ?2, ?3, ?4, ?5, ?6)")
        defer { sqlite3_finalize(insert) }
        // SQLITE_TRANSIENT: the library copies the bytes.
        let copying = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        func bind(_ place: Int32, _ bytes: [UInt8]?) {
            sqlite3_bind_null(insert, place)
            bytes?.withUnsafeBytes { bytes in
                let text = bytes.baseAddress?.assumingMemoryBound(to: CChar.self)
                sqlite3_bind_text(insert, place, text, Int32(bytes.count), copying)
            }
        }
        try execute("BEGIN IMMEDIATE")
        for record in records {
            bind(1, Array(record.position.partition.topic.name.utf8))
            sqlite3_bind_int64(insert, 2, Int64(record.position.offset.value))
            sqlite3_bind_int64(insert, 3, record.appended.milliseconds)
            bind(4, record.key)
            bind(5, HeaderCoding.encode(record.headers))
            bind(6, record.value)
            guard sqlite3_step(insert) == SQLITE_DONE else {
                throw BenchmarkFailure(
                    "\(record.position): \(String(cString: sqlite3_errmsg(database)))")
            }
            sqlite3_reset(insert)
        }
        try execute("COMMIT")
    }

    /// Reads and hashes every row of the journal's first partition.
    ///
    /// - Returns: the number of rows, and a value computed from all hashes, so that none can be
    ///   omitted.
    func readAndHash() throws -> (count: Int, mixed: UInt64) {
        let select = try prepare(
            "SELECT value FROM records WHERE topic = 'journal' AND partition = 0 ORDER BY offset")
        defer { sqlite3_finalize(select) }
        var count = 0
        var mixed: UInt64 = 0
        while sqlite3_step(select) == SQLITE_ROW {
            let bytes = UnsafeRawBufferPointer(
                start: sqlite3_column_blob(select, 0), count: Int(sqlite3_column_bytes(select, 0)))
            mixed = mixed &* 31 &+ SHA256.hash(of: bytes).words.0
            count += 1
        }
        return (count, mixed)
    }

    private func prepare(_ sql: String) throws -> OpaquePointer {
        var statement: OpaquePointer?
        guard sqlite3_prepare_v2(database, sql, -1, &statement, nil) == SQLITE_OK, let statement
        else { throw BenchmarkFailure("\(sql): \(String(cString: sqlite3_errmsg(database)))") }
        return statement
    }
}
