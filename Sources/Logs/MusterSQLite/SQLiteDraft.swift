import Dispatch
import Glibc
package import MusterLog
import MusterRuntime
package import MusterValues
import Synchronization

/// A new log that gets its name only when it is filled and durable.
///
/// Nobody else reads it before, so it needs no write-ahead log, and most pages are written once. Its table
/// `draft` names the source of its records. An interrupted draft keeps others from creating the log, and
/// the next one with that source continues after its last commit.
///
/// That table proves whose file it is. A draft has it before it gets its name, and no file without it is
/// written or removed.
package final class SQLiteDraft: Sendable {
    private let target: String
    private let source: Hash
    /// Whether this process has created the file.
    private let isNew: Bool
    private let file: LogFile
    /// Holds a lock, so that the folder has one draft at a time.
    private let folder: Int32
    private let descriptor: Int32
    private let writer = DispatchQueue(label: "muster.sqlite.draft")
    private let syncer = DispatchQueue(label: "muster.sqlite.draft.sync")
    /// Used only on `writer`.
    private let state = Mutex(State())
    /// The first error of any step.
    private let failure = Mutex<LogError?>(nil)
    /// Each opens when a batch is written, the oldest first.
    private let pending = Mutex<[Latch]>([])

    private struct State {
        var table: LogTable?
        /// The append time of all records: the start of the first run.
        var time = AppendClock().now
        var ends: [TopicPartition: Int64] = [:]
        /// The ends of what earlier runs have written.
        var found: [TopicPartition: Int64] = [:]
        var unsynced = 0
        var uncommitted = 0
    }

    static let suffix = "-muster-draft"

    /// The most that a killed draft writes again. A commit waits for the disk.
    private static let commitBytes = 128 << 20

    /// The number of records that earlier runs have written.
    package var foundCount: UInt64 {
        state.withLock { $0.found.values.reduce(0) { $0 + UInt64($1 - 1) } }
    }

    /// Begins or continues the draft of a log.
    ///
    /// - Returns: nil if a file of that log exists, if no draft can be made, or if another file has its
    ///   name. Opening the log then tells why.
    package init?(of target: String, source: Hash) {
        let name = target.lastIndex(of: "/").map { String(target[...$0]) } ?? "."
        let folder = open(name, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        let path = target + Self.suffix
        let isLocked = flock(folder, LOCK_EX | LOCK_NB) == 0
        let earlier = Self.inode(path)
        // A draft that was killed just after it got its name has two.
        if isLocked, Self.isSecondName(path, of: target) { unlink(path) }
        let isFree = ["", "-wal", "-shm", "-journal"].allSatisfy { Self.inode(target + $0) == nil }
        let exists = isLocked && isFree && (earlier != nil || Self.create(at: path, of: source))
        let descriptor = exists ? open(path, O_RDWR | O_NOFOLLOW | O_CLOEXEC) : -1
        file = LogFile(path: path, options: SQLiteLog.Options())
        // An unreadable file is no draft.
        guard descriptor >= 0, (try? Self.isDraft(file, of: source)) == true else {
            for each in [descriptor, folder] where each >= 0 { close(each) }
            return nil
        }
        (self.target, self.folder, self.descriptor) = (target, folder, descriptor)
        (self.source, isNew) = (source, earlier == nil)
    }

    /// Creates a draft without records under a new name, and then gives it its own.
    ///
    /// - Returns: false if that fails, or if SQLite would take another file for its journal.
    private static func create(at path: String, of source: Hash) -> Bool {
        guard inode(path + "-journal") == nil else { return false }
        let new = "\(path).\(String(UInt64.random(in: 0 ... .max), radix: 16)).new"
        let descriptor = open(new, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, LogFile.modeOfNewFile)
        guard descriptor >= 0 else { return false }
        close(descriptor)
        defer { unlink(new) }
        let (file, now) = (LogFile(path: new, options: SQLiteLog.Options()), AppendClock().now)
        let table =
            "CREATE TABLE draft AS SELECT '\(source)' AS source, \(now.milliseconds) AS time"
        do throws(LogError) {
            try file.createIfEmpty(Database(file, mode: .create), adding: table)
        } catch {
            return false
        }
        return link(new, path) == 0
    }

    /// Whether a draft was published as that log. Somebody may have given any log a second name.
    private static func isSecondName(_ path: String, of target: String) -> Bool {
        guard let found = inode(path), found == inode(target) else { return false }
        // An unreadable file is no draft.
        let log = try? LogFile(path: target, options: SQLiteLog.Options()).openForReading()
        return (try? log?.text("SELECT source FROM draft")) != nil
    }

    /// Removes the name of the draft if it still leads to the file that this process has open.
    private func removeName() {
        var own = stat()
        guard fstat(descriptor, &own) == 0, Self.inode(file.path) == own.st_ino else { return }
        unlink(file.path)
    }

    private static func inode(_ path: String) -> ino_t? {
        var found = stat()
        return lstat(path, &found) == 0 ? found.st_ino : nil
    }

    /// Whether the file is a draft with records of this source.
    private static func isDraft(_ file: LogFile, of source: Hash) throws(LogError) -> Bool {
        let database = try Database(file, mode: .create)
        if try file.checkHeader(of: database) == 0 { return false }
        return try database.text("SELECT source FROM draft") == "\(source)"
    }

    /// Adds records to their partition, after the place of its first one. It returns before they are
    /// written, and a later call reports a failure.
    package func add(_ batch: RecordBatch, from first: Int) async throws(LogError) {
        let done = Latch()
        writer.async { [self] in
            write { table, state throws(LogError) in
                let offset = state.ends[batch.partition] ?? 1
                if state.found[batch.partition] == nil {
                    state.found[batch.partition] = max(1, try table.head(of: batch.partition).next)
                }
                let found = state.found[batch.partition] ?? 1
                let (known, end) = (max(0, found - offset), offset + Int64(batch.count - first))
                try table.insert(
                    batch, from: first + Int(known), offset: offset + known, time: state.time)
                state.ends[batch.partition] = end
                if end > found { try save(batch.bytes, table, &state) }
            }
            done.open()
        }
        let oldest = pending.withLock { pending in
            pending.append(done)
            return pending.count > 4 ? pending.removeFirst() : nil
        }
        await oldest?.wait()
        if let error = failure.withLock({ $0 }) { throw error }
    }

    /// Adds the topics and the first record of each partition, and gives the log its name.
    ///
    /// - Returns: false if the name is taken by now, or if the file system has no hard links.
    package func publish(_ topics: [TopicSettings], first records: [NewRecord])
        async throws(LogError)
        -> Bool
    {
        try await writer.answer { [self] () throws(LogError) in
            write { table, state throws(LogError) in
                for topic in topics { try table.save(topic) }
                for record in records {
                    // A run that was killed after this commit has left one.
                    try table.statement(.delete, record.partition, 0).run()
                    try table.insert(record, offset: 0, time: state.time)
                }
                try table.database.execute("COMMIT")
                state.table = nil
            }
            syncer.sync {}
            let isNamed = failure.withLock { $0 == nil } && link(file.path, target) == 0
            sync(folder)
            if let error = failure.withLock({ $0 }) { throw error }
            return isNamed
        }
    }

    /// How the work on a draft has ended.
    package enum Ending: Sendable {
        /// `publish` has returned, so the draft's own name goes.
        case complete
        /// What was written is kept for the next run.
        case interrupted
        /// A draft that this run has begun goes.
        case failed
    }

    /// Closes the draft. Call it once, before the log is opened.
    package func end(_ ending: Ending) async {
        await writer.answer { [self] in
            if ending == .interrupted {
                write { table, _ throws(LogError) in try table.database.execute("COMMIT") }
            }
            state.withLock { $0.table = nil }
            syncer.sync {}
            if ending == .complete || ending == .failed && isNew { removeName() }
            close(descriptor)
            close(folder)
        }
    }

    private func write(_ body: @Sendable (LogTable, inout State) throws(LogError) -> Void) {
        if failure.withLock({ $0 != nil }) { return }
        state.withLock { state in
            do throws(LogError) {
                if state.table == nil { (state.table, state.time) = try begin(at: state.time) }
                if let table = state.table { try body(table, &state) }
            } catch {
                failure.withLock { $0 = $0 ?? error }
            }
        }
    }

    /// Lets the disk work while more is written, so that a commit has little to wait for.
    private func save(_ bytes: Int, _ table: LogTable, _ state: inout State) throws(LogError) {
        state.unsynced += bytes
        state.uncommitted += bytes
        if state.uncommitted >= Self.commitBytes {
            (state.unsynced, state.uncommitted) = (0, 0)
            try table.database.execute("COMMIT; BEGIN EXCLUSIVE")
        } else if state.unsynced >= 16 << 20 {
            state.unsynced = 0
            syncer.async { [self] in
                sync(descriptor)
                // Nobody reads these pages soon, and they would displace those of other programs.
                posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
            }
        }
    }

    private func begin(at now: Timestamp) throws(LogError) -> sending (LogTable, Timestamp) {
        let database = try Database(file, mode: .create)
        try database.execute("PRAGMA synchronous = FULL; BEGIN EXCLUSIVE")
        let time = try database.integer("SELECT time FROM draft") ?? now.milliseconds
        return (LogTable(database), Timestamp(milliseconds: time))
    }

    private func sync(_ descriptor: Int32) {
        if fsync(descriptor) == 0 { return }
        let error = LogError.unavailable(log: file.url, reason: String(cString: strerror(errno)))
        failure.withLock { $0 = $0 ?? error }
    }
}
