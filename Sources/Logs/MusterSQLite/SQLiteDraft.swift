import Dispatch
import Glibc
package import MusterLog
import MusterModel
import MusterRuntime
import Synchronization

/// A new log that gets its name only when it is filled and durable.
///
/// Nobody else reads it before, so each page is written once, and no write waits for the disk. A draft
/// that is dropped leaves nothing. One that was killed keeps others from creating the log, until the
/// next one replaces it.
package final class SQLiteDraft: Sendable {
    private let target: String
    private let file: LogFile
    /// Holds a lock, so that the folder has one draft at a time.
    private let folder: Int32
    private let descriptor: Int32
    private let time = AppendClock().now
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
        var ends: [TopicPartition: Int64] = [:]
        var unsynced = 0
    }

    static let suffix = "-muster-draft"

    /// - Returns: nil if a file of that log exists, or if no draft can be made. Opening the log then
    ///   tells why.
    package init?(of target: String) {
        var found = stat()
        let isNew = ["", "-wal", "-shm", "-journal"].allSatisfy { lstat(target + $0, &found) != 0 }
        let name = target.lastIndex(of: "/").map { String(target[...$0]) } ?? "."
        let folder = open(name, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        let path = target + Self.suffix
        let isFree = flock(folder, LOCK_EX | LOCK_NB) == 0 && (unlink(path) == 0 || errno == ENOENT)
        let descriptor =
            isNew && isFree ? open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o644) : -1
        guard descriptor >= 0 else {
            if folder >= 0 { close(folder) }
            return nil
        }
        (self.target, self.folder, self.descriptor) = (target, folder, descriptor)
        file = LogFile(path: path, options: SQLiteLog.Options())
    }

    /// Adds records to their partition, after the place of its first one. It returns before they are
    /// written, and a later call reports a failure.
    package func add(_ batch: RecordBatch, from first: Int) async throws(LogError) {
        let headers = batch.indices.map { HeaderCoding.encode(headersOf: batch, at: $0) }
        let done = Latch()
        writer.async { [self] in
            write { table, state throws(LogError) in
                var offset = state.ends[batch.partition] ?? 1
                for index in batch.indices[first...] {
                    try table.insert(
                        batch[index], headers[index], at: batch.partition, offset, time)
                    offset += 1
                }
                state.ends[batch.partition] = offset
                state.unsynced += batch.bytes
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
                for record in records { try table.insert(record, offset: 0, time: time) }
                try table.database.execute("COMMIT")
                state.table = nil
            }
            syncer.sync { sync(descriptor) }
            let isNamed = failure.withLock { $0 == nil } && link(file.path, target) == 0
            sync(folder)
            if let error = failure.withLock({ $0 }) { throw error }
            return isNamed
        }
    }

    /// Removes the draft's own name. Call it once, before the log is opened.
    package func drop() async {
        await writer.answer { [self] in
            state.withLock { $0.table = nil }
            syncer.sync {}
            unlink(file.path)
            close(descriptor)
            close(folder)
        }
    }

    private func write(_ body: @Sendable (LogTable, inout State) throws(LogError) -> Void) {
        if failure.withLock({ $0 != nil }) { return }
        state.withLock { state in
            do throws(LogError) {
                if state.table == nil { state.table = try begin() }
                if let table = state.table { try body(table, &state) }
            } catch {
                failure.withLock { $0 = $0 ?? error }
            }
            // The disk works while more is written.
            if state.unsynced < 32 << 20 { return }
            state.unsynced = 0
            syncer.async { [self] in sync(descriptor) }
        }
    }

    private func begin() throws(LogError) -> sending LogTable {
        let database = try Database(file, mode: .create)
        try database.execute("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF")
        try file.createIfEmpty(database)
        try database.execute("BEGIN EXCLUSIVE")
        return LogTable(database)
    }

    private func sync(_ descriptor: Int32) {
        if fsync(descriptor) == 0 { return }
        let error = LogError.unavailable(log: file.url, reason: String(cString: strerror(errno)))
        failure.withLock { $0 = $0 ?? error }
    }
}
