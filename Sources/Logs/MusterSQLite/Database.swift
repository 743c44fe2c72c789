import CSQLite
import Glibc
import MusterLog

// Only this file calls the functions of SQLite's C library. It converts handles and strings to
// Swift types. `LogFile+Errors.swift` interprets the error codes.

/// A connection to a database file.
///
/// Owner: the code that creates it. It is closed with the last reference. Thread: one at a time,
/// because SQLite's mutexes are off. The compiler checks this, because the type is not `Sendable`.
/// Lifetime: statements keep their connection alive.
final class Database {
    /// The mode in which a file is opened.
    enum Mode: Sendable {
        /// Reading and writing. A missing file is created, empty.
        case create
        /// Reading. A missing file is an error.
        case read
        /// Reading a file that nobody changes, in a place where no other file can be written.
        case immutable
    }

    let file: LogFile
    let mayWrite: Bool
    fileprivate let handle: OpaquePointer
    private let callbacks: Callbacks

    /// Opens the file without reading or changing its content.
    init(_ file: LogFile, mode: Mode) throws(LogError) {
        self.file = file
        mayWrite = mode == .create
        var name = file.path
        var flags = SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE
        switch mode {
        case .create: flags |= SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
        case .read: flags |= SQLITE_OPEN_READONLY
        case .immutable:
            flags |= SQLITE_OPEN_READONLY | SQLITE_OPEN_URI
            // Every byte is percent-encoded, so that none has a special meaning in a URI.
            let path = file.path.utf8.map { ($0 < 16 ? "%0" : "%") + String($0, radix: 16) }
            name = "file:" + path.joined() + "?immutable=1"
        }
        var opened: OpaquePointer?
        let code = sqlite3_open_v2(name, &opened, flags, file.options.fileLayer)
        guard let opened else { throw file.describe(code, "out of memory", errno: 0) }
        handle = opened
        callbacks = Callbacks(file.options.patience)
        if code != SQLITE_OK { throw error(code) }
        let context = Unmanaged.passUnretained(callbacks).toOpaque()
        sqlite3_busy_handler(
            handle,
            { context, attempt in
                guard let context else { return 0 }
                let callbacks = Unmanaged<Callbacks>.fromOpaque(context).takeUnretainedValue()
                return callbacks.wait(attempt: attempt) ? 1 : 0
            }, context)
    }

    deinit { sqlite3_close_v2(handle) }

    /// Turns off the automatic checkpoints of this connection's commits, and counts the pages of
    /// the `-wal` file instead.
    func stopCheckpoints() {
        sqlite3_wal_autocheckpoint(handle, 0)
        let context = Unmanaged.passUnretained(callbacks).toOpaque()
        sqlite3_wal_hook(
            handle,
            { context, _, _, pages in
                guard let context else { return SQLITE_OK }
                let callbacks = Unmanaged<Callbacks>.fromOpaque(context).takeUnretainedValue()
                callbacks.walPages = Int(pages)
                callbacks.commitCount += 1
                return SQLITE_OK
            }, context)
    }

    /// The number of pages in the `-wal` file after the last commit of this connection.
    var walPages: Int { callbacks.walPages }

    /// How many commits of this connection have added pages to the `-wal` file.
    var commitCount: Int { callbacks.commitCount }

    /// Copies the `-wal` file into the main file, as far as readers allow it.
    func checkpoint() throws(LogError) {
        let code = sqlite3_wal_checkpoint_v2(
            handle, nil, SQLITE_CHECKPOINT_PASSIVE, nil, nil)
        if code != SQLITE_OK { throw error(code) }
    }

    /// The version of the loaded library, for example "3.40.1".
    static var version: String { String(cString: sqlite3_libversion()) }

    /// - Throws: `damaged` if the tables do not match the format, for example after an interrupted
    ///   conversion. The SQL of this module is valid, so an SQL error has no other cause.
    func prepare(_ text: String) throws(LogError) -> Statement {
        var statement: OpaquePointer?
        let flags = UInt32(SQLITE_PREPARE_PERSISTENT)
        let code = sqlite3_prepare_v3(handle, text, -1, flags, &statement, nil)
        if code == SQLITE_OK, let statement { return Statement(statement, of: self) }
        let error = error(code)
        guard code == SQLITE_ERROR, case .unavailable(let log, let reason) = error else {
            throw error
        }
        throw .damaged(log: log, reason: "its tables do not match its format: \(reason)")
    }

    /// Runs statements and ignores their results.
    func execute(_ text: String) throws(LogError) {
        let code = sqlite3_exec(handle, text, nil, nil, nil)
        if code != SQLITE_OK { throw error(code) }
    }

    /// The first column of the first row; nil if there is no row or the value is NULL.
    func integer(_ text: String) throws(LogError) -> Int64? {
        let statement = try prepare(text)
        guard try statement.step(), !statement.isNull(0) else { return nil }
        return statement.integer(0)
    }

    /// The first column of the first row as text; nil if there is no row or the value is NULL.
    func text(_ text: String) throws(LogError) -> String? {
        let statement = try prepare(text)
        guard try statement.step() else { return nil }
        return statement.text(0)
    }

    /// Runs `body` in a transaction that starts with the statement `begin`. Either all changes are
    /// committed, or none.
    func transaction<Answer>(_ begin: String, _ body: () throws(LogError) -> Answer)
        throws(LogError) -> Answer
    {
        try execute(begin)
        do throws(LogError) {
            let answer = try body()
            try execute("COMMIT")
            return answer
        } catch {
            rollBack()
            throw error
        }
    }

    /// Ends the transaction without its changes, if one is open.
    func rollBack() {
        // After some errors SQLite has already rolled back. An error of this statement changes
        // nothing.
        if sqlite3_get_autocommit(handle) == 0 { try? execute("ROLLBACK") }
    }

    func hasTable(_ name: StaticString) throws(LogError) -> Bool {
        try integer("SELECT count(*) FROM sqlite_schema WHERE name = '\(name)'") == 1
    }

    /// Whether the file was moved or deleted after it was opened. Then written records would be
    /// lost.
    var hasMoved: Bool {
        var moved: Int32 = 0
        let code = sqlite3_file_control(handle, nil, SQLITE_FCNTL_HAS_MOVED, &moved)
        return code == SQLITE_OK && moved != 0
    }

    /// The absolute path of the file, without symbolic links.
    var path: String? { sqlite3_db_filename(handle, nil).map { String(cString: $0) } }

    /// The absolute path of the `-wal` file, which contains the last commits.
    private(set) lazy var walPath = sqlite3_db_filename(handle, nil)
        .flatMap { sqlite3_filename_wal($0) }.map { String(cString: $0) }

    /// The first bytes of the file, at most `count`, read without SQL.
    ///
    /// This uses SQLite's file handle. Opening the file again would be wrong: closing any
    /// descriptor of the file releases all locks that this process has on it.
    func firstBytes(_ count: Int) throws(LogError) -> [UInt8] {
        var pointer: UnsafeMutablePointer<sqlite3_file>?
        let code = sqlite3_file_control(handle, nil, SQLITE_FCNTL_FILE_POINTER, &pointer)
        guard code == SQLITE_OK, let file = pointer, let methods = file.pointee.pMethods?.pointee
        else { throw error(code) }
        var size: sqlite3_int64 = 0
        let sized = methods.xFileSize(file, &size)
        if sized != SQLITE_OK { throw error(sized) }
        let length = Swift.min(count, Int(size))
        if length == 0 { return [] }
        var bytes = [UInt8](repeating: 0, count: length)
        let read = bytes.withUnsafeMutableBytes {
            methods.xRead(file, $0.baseAddress, Int32(length), 0)
        }
        if read != SQLITE_OK { throw error(read) }
        return bytes
    }

    fileprivate func error(_ code: Int32) -> LogError {
        file.describe(
            code, String(cString: sqlite3_errmsg(handle)), errno: sqlite3_system_errno(handle))
    }
}

/// The state of SQLite's callbacks.
///
/// Owner: the connection, which releases it after closing the handle. Thread: the connection's.
private final class Callbacks {
    var walPages = 0
    var commitCount = 0
    private let patience: Duration
    private var start = ContinuousClock.now

    init(_ patience: Duration) { self.patience = patience }

    /// Waits for a lock. The first waits are short, because commits take a fraction of a
    /// millisecond.
    func wait(attempt: Int32) -> Bool {
        if attempt == 0 { start = ContinuousClock.now }
        if ContinuousClock.now - start > patience { return false }
        usleep(attempt < 20 ? 50 << UInt32(attempt / 4) : 2_000)
        return true
    }
}

/// A prepared statement of one connection. Used on the thread of the connection.
final class Statement {
    private let handle: OpaquePointer
    private let database: Database

    fileprivate init(_ handle: OpaquePointer, of database: Database) {
        self.handle = handle
        self.database = database
    }

    deinit { sqlite3_finalize(handle) }

    /// Moves to the next row. Returns false if there is none, and resets the statement.
    func step() throws(LogError) -> Bool {
        let code = sqlite3_step(handle)
        if code == SQLITE_ROW { return true }
        if code == SQLITE_DONE {
            sqlite3_reset(handle)
            return false
        }
        let error = database.error(code)
        sqlite3_reset(handle)
        throw error
    }

    /// Runs a statement that returns no rows.
    func run() throws(LogError) {
        while try step() {}
    }

    /// Resets the statement, but keeps the bound values. Ends the read transaction that a row keeps
    /// open.
    func reset() { sqlite3_reset(handle) }

    func bind(_ place: Int32, _ number: Int64) { sqlite3_bind_int64(handle, place, number) }

    func bindNull(_ place: Int32) { sqlite3_bind_null(handle, place) }

    /// Binds texts to consecutive parameters, beginning with `first`.
    func bind(_ first: Int32, copying texts: String...) {
        // SQLITE_TRANSIENT: the library copies the text before it returns.
        let copying = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        for (index, text) in texts.enumerated() {
            sqlite3_bind_text(handle, first + Int32(index), text, -1, copying)
        }
    }

    /// Binds bytes as TEXT or as a BLOB without copying them. They must stay valid until the
    /// statement has run.
    func bind(_ place: Int32, _ bytes: UnsafeRawBufferPointer, isText: Bool) {
        guard let base = bytes.baseAddress, bytes.count > 0 else {
            // A null pointer would bind NULL.
            sqlite3_bind_text(handle, place, "", 0, nil)
            return
        }
        if isText {
            let characters = base.assumingMemoryBound(to: CChar.self)
            sqlite3_bind_text64(
                handle, place, characters, UInt64(bytes.count), nil, UInt8(SQLITE_UTF8))
        } else {
            sqlite3_bind_blob64(handle, place, base, UInt64(bytes.count), nil)
        }
    }

    @inline(__always)
    func integer(_ column: Int32) -> Int64 { sqlite3_column_int64(handle, column) }

    func isNull(_ column: Int32) -> Bool { sqlite3_column_type(handle, column) == SQLITE_NULL }

    func isInteger(_ column: Int32) -> Bool {
        sqlite3_column_type(handle, column) == SQLITE_INTEGER
    }

    func text(_ column: Int32) -> String? {
        sqlite3_column_text(handle, column).map { String(cString: $0) }
    }

    /// The bytes of a TEXT or BLOB; nil for NULL. They are valid until the next `step` or `reset`.
    @inline(__always)
    func bytes(_ column: Int32) -> UnsafeRawBufferPointer? {
        if let base = sqlite3_column_blob(handle, column) {
            let count = Int(sqlite3_column_bytes(handle, column))
            return UnsafeRawBufferPointer(start: base, count: count)
        }
        return isNull(column) ? nil : UnsafeRawBufferPointer(start: nil, count: 0)
    }
}
