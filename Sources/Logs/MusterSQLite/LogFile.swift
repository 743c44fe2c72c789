import Glibc
import MusterLog
import Synchronization

/// The file of a log. Opens connections that keep the promises of the backend, or throws the reason
/// why this is impossible.
struct LogFile: Sendable {
    let path: String
    let options: SQLiteLog.Options
    /// The id in the header, which tells the main file from that of the heartbeats.
    var application = LogSchema.applicationID

    /// When a connection waits for the disk. The numbers are those of `PRAGMA synchronous`.
    enum Durability: Int64 {
        /// A power cut may damage the file.
        case none = 0
        /// A power cut may undo the last commits.
        case checkpoints = 1
        case eachCommit = 2
    }

    var url: String { "sqlite:\(path)" }

    /// Opens a connection that writes. If the file does not exist, an empty log is created.
    ///
    /// - Throws: `notALog` and `incompatible`, which leave the file unchanged; `unsafePlace`; the
    ///   errors of `openForReading`.
    func openForWriting(_ durability: Durability) throws(LogError) -> Database {
        if access(path + SQLiteDraft.suffix, F_OK) == 0, access(path, F_OK) != 0 {
            throw .missing(
                log: url,
                reason: "it is half restored; wait until the restore has ended, run it again "
                    + "with the same backup, or move away \(path)\(SQLiteDraft.suffix)")
        }
        createIfMissing()
        let level = durability.rawValue
        let database: Database
        do throws(LogError) {
            database = try Database(self, mode: .create)
        } catch {
            throw creationError ?? error
        }
        try checkHeader(of: database)
        try createIfEmpty(database)
        let mode = try switchToWAL(database)
        guard mode == "wal" else {
            throw .unsafePlace(
                log: url, reason: "SQLite uses the journal mode \"\(mode)\", not WAL")
        }
        database.stopCheckpoints()
        // SQLite reuses the `-wal` file, and would keep the largest size that it ever had.
        try database.execute("PRAGMA journal_size_limit = \(options.walBytesKept)")
        // Some builds overwrite each free page with zeros: in the `-wal` file and in the main file.
        try database.execute("PRAGMA secure_delete = FAST")
        try database.execute("PRAGMA synchronous = \(level)")
        guard try database.integer("PRAGMA synchronous") == level else {
            throw .unsafePlace(log: url, reason: "SQLite refused to synchronise every commit")
        }
        try checkFormat(of: database)
        return database
    }

    /// Only the owner and the group may read a new log. The files beside it get the rights of the main file.
    static let modeOfNewFile: mode_t = 0o640

    /// Closing a descriptor releases all locks of this process on the file. So no other thread may begin to write
    /// while one creates it.
    private static let creation = Mutex(())

    /// SQLite would let everybody read the file. If this fails, SQLite fails too, and names the cause.
    private func createIfMissing() {
        Self.creation.withLock { _ in
            if access(path, F_OK) == 0 { return }
            let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, Self.modeOfNewFile)
            if descriptor >= 0 { close(descriptor) }
        }
    }

    /// Opens a connection that only reads. Changes nothing, and creates no log.
    ///
    /// - Throws: `missing`, `notALog`, `incompatible`, `permission`, `damaged`, `unavailable`,
    ///   `full`.
    func openForReading() throws(LogError) -> Database {
        let database = try Database(self, mode: .read)
        if try checkHeader(of: database) == 0 {
            throw .missing(log: url, reason: "the file is empty")
        }
        do throws(LogError) {
            _ = try database.integer("PRAGMA application_id")
        } catch {
            switch error {
            case .permission, .unsafePlace: return try openImmutable(wal: database.walPath)
            default: throw error
            }
        }
        try checkFormat(of: database)
        return database
    }

    /// Opens a log in a directory that is not writable, for example a copy on a read-only file
    /// system.
    private func openImmutable(wal: String?) throws(LogError) -> Database {
        var status = stat()
        if let wal, stat(wal, &status) == 0, status.st_size > 0 {
            throw .permission(
                log: url,
                reason: "its newest records are in \(wal), which SQLite can read only in a "
                    + "writable directory; copy both files to one")
        }
        let database = try Database(self, mode: .immutable)
        try checkFormat(of: database)
        return database
    }
}

extension LogFile {
    /// Checks the first page of the file before any SQL runs. This way the file of another
    /// application is not changed.
    ///
    /// - Returns: the number of header bytes; 0 if the file is empty or its header was never
    ///   written.
    @discardableResult
    func checkHeader(of database: Database) throws(LogError) -> Int {
        let header = try database.firstBytes(100)
        // A power cut during the creation may leave zeros. Then a rollback journal exists, and
        // SQLite restores the empty file. Without a journal, the first SQL statement fails, because
        // the file is not a database.
        if header.allSatisfy({ $0 == 0 }) { return 0 }
        guard header.count == 100, header.starts(with: Array("SQLite format 3\0".utf8)) else {
            throw .notALog(log: url, reason: "it is not a SQLite database")
        }
        func word(_ place: Int) -> UInt32 {
            header[place..<place + 4].reduce(0) { $0 << 8 | UInt32($1) }
        }
        try check(application: word(68), format: word(60))
        return header.count
    }

    /// Checks the same values in the last commit, which may not be in the main file yet.
    private func checkFormat(of database: Database) throws(LogError) {
        let application = try database.integer("PRAGMA application_id") ?? 0
        let format = try database.integer("PRAGMA user_version") ?? 0
        try check(
            application: UInt32(truncatingIfNeeded: application),
            format: UInt32(truncatingIfNeeded: format))
        for query in LogSchema.queries { _ = try database.prepare(query) }
    }

    private func check(application: UInt32, format: UInt32) throws(LogError) {
        if application == LogSchema.heartbeatsID, self.application != application {
            throw .notALog(
                log: url,
                reason:
                    "it has only the heartbeats of a log; give the path without \(HeartbeatFile.suffix)"
            )
        }
        if application != self.application {
            throw .notALog(
                log: url, reason: "it is the SQLite database of another application")
        }
        if format > UInt32(LogSchema.format) {
            throw .incompatible(log: url, found: Int(format), supported: LogSchema.format)
        }
        if format == 0 { throw .damaged(log: url, reason: "it has no format number") }
    }

    /// Creates the tables if there are none: in a new file, or after an interrupted creation that
    /// was rolled back. If several processes do this at the same time, only one creates them.
    ///
    /// - Parameter more: SQL that runs in the same transaction.
    func createIfEmpty(_ database: Database, adding more: String = "") throws(LogError) {
        if try database.integer("PRAGMA application_id") != 0 { return }
        try database.execute("PRAGMA page_size = 4096")
        try database.transaction("BEGIN EXCLUSIVE") { () throws(LogError) in
            if try database.integer("SELECT count(*) FROM sqlite_schema") == 0 {
                try LogSchema.create(in: database, application: application)
                try database.execute(more)
            }
        }
    }

    /// SQLite does not call the busy handler when the journal mode changes. Therefore this waits
    /// itself.
    private func switchToWAL(_ database: Database) throws(LogError) -> String {
        let deadline = ContinuousClock.now + options.patience
        while true {
            do throws(LogError) {
                return try database.text("PRAGMA journal_mode = WAL") ?? ""
            } catch {
                if error != busy || ContinuousClock.now > deadline { throw error }
                usleep(1_000)
            }
        }
    }
}
