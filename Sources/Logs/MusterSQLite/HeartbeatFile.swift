import Glibc
import MusterLog
import MusterValues

/// The file beside a log that has its heartbeats. `HeartbeatRoute` says when it counts.
///
/// It has the tables of a log, and a table `token` with the number of its loan. Its commits do not wait
/// for the disk, and its `-wal` file stays tiny. So the system writes each page about once, however
/// often the page has changed. A power cut can leave half of a page, so each record has a checksum.
struct HeartbeatFile {
    private let file: LogFile
    private let mainPath: String
    private let isForWriting: Bool

    typealias Rescued = (record: NewRecord, time: Timestamp)

    /// Those of the file, and of its `-wal` and `-shm` files.
    typealias Inodes = [ino_t?]

    static let suffix = "-heartbeats"
    private static let checkpointPages = 8
    /// A node that was silent for longer before a reboot is already down in the journal.
    private static let rescuedPeriod = Duration.seconds(120)

    init?(beside database: Database) {
        guard let path = database.path else { return nil }
        mainPath = path
        isForWriting = database.mayWrite
        var options = database.file.options
        options.walBytesKept = 1_000_000
        file = LogFile(
            path: path + Self.suffix, options: options, application: LogSchema.heartbeatsID)
    }

    /// False if the file exists, and this process may not write to it.
    var isWritable: Bool { access(file.path, R_OK | W_OK) == 0 || errno == ENOENT }

    /// Whether this process can give the file the owner of the log, and no other file has its name.
    var mayCreate: Bool {
        var (main, present) = (stat(), stat())
        guard stat(mainPath, &main) == 0, [0, main.st_uid].contains(geteuid()),
            access(LogFile.directory(of: mainPath), W_OK) == 0
        else { return false }
        if lstat(file.path, &present) != 0 { return errno == ENOENT }
        // A file that cannot be read is not proved to be one of heartbeats.
        return present.st_mode & S_IFMT == S_IFREG
            && (try? file.checkHeader(of: Database(file, mode: .read))) != nil
    }

    /// Opens the file; nil if it is missing or damaged, or belongs to another loan.
    func open(token: Int64) throws(LogError) -> LogTable? {
        do throws(LogError) {
            let reader = try file.openForReading()
            guard try reader.integer("SELECT token FROM token") == token else { return nil }
            guard isForWriting else { return LogTable(reader) }
            return LogTable(try file.openForWriting(.none), checkpointPages: Self.checkpointPages)
        } catch {
            if damage(shownBy: error) == nil { throw error }
            return nil
        }
    }

    /// What is wrong with this file; nil if the error is about another file, or a new file would not help.
    func damage(shownBy error: LogError) -> String? {
        switch error {
        case file.busy: nil
        case .missing(file.url, let reason), .damaged(file.url, let reason),
            .notALog(file.url, let reason), .unavailable(file.url, let reason):
            reason
        default: nil
        }
    }

    /// If one of them changes while the file is open, somebody has deleted a part, and processes
    /// would see different content.
    var inodes: Inodes {
        ["", "-wal", "-shm"].map { part in
            var status = stat()
            return stat(file.path + part, &status) == 0 ? status.st_ino : nil
        }
    }

    /// Deletes the file if its inode is the one that had the loan's token. A read-only log deletes nothing.
    func delete(ifStill opened: Inodes) {
        if !file.options.isReadOnly, inodes.first == opened.first { unlink(file.path) }
    }

    static func checksum(of record: NewRecord, at time: Timestamp) -> Int64 {
        let parts = [record.key, HeaderCoding.encode(record.packedHeaders), record.value]
        let hash = SHA256.hash(of: parts.reduce(into: []) { $0 += $1 ?? [] })
        return Int64(bitPattern: hash.words.0) ^ time.milliseconds
    }

    /// The last heartbeats of each partition, up to the first one that a power cut has damaged.
    func lastHeartbeats(of partitions: [TopicPartition], token: Int64) -> [Rescued] {
        // After an error, there is nothing to rescue.
        guard let table = try? open(token: token), let newest = try? table.newest(of: partitions)
        else { return [] }
        return partitions.flatMap { partition in
            var found: [Rescued] = []
            // An error ends the search like a damaged record.
            var next = try? table.offset(of: partition, since: newest - Self.rescuedPeriod)
            while let offset = next,
                let heartbeat = try? intactHeartbeat(at: Position(partition, offset), in: table)
            {
                found.append(heartbeat)
                next = offset.next
            }
            return found
        }
    }

    private func intactHeartbeat(at position: Position, in table: LogTable) throws(LogError)
        -> Rescued?
    {
        guard let read = try table.readOne(position) else { return nil }
        let record = NewRecord(
            position.partition, key: read.key, headers: read.headers, value: read.value)
        let row = try table.statement(.checksum, position.partition, Int64(position.offset.value))
        defer { row.reset() }
        let isIntact =
            try row.step() && row.integer(0) == Self.checksum(of: record, at: read.appended)
        return isIntact ? (record, read.appended) : nil
    }

    /// Replaces the file with a new one, whose first content is durable. The caller has the write lock
    /// of the main file, and has checked `mayCreate`.
    func create(token: Int64, fill: (LogTable) throws(LogError) -> Void) throws(LogError) {
        for part in ["-wal", "-shm", "-journal", ""] { unlink(file.path + part) }
        createWithRightsOfMainFile()
        let table = LogTable(try file.openForWriting(.eachCommit))
        try table.write { () throws(LogError) in
            try table.database.execute("CREATE TABLE token AS SELECT \(token) AS token")
            try table.database.execute("ALTER TABLE records ADD COLUMN checksum INTEGER")
            try fill(table)
        }
    }

    /// If this fails, SQLite fails too, and names the cause.
    private func createWithRightsOfMainFile() {
        var main = stat()
        guard stat(mainPath, &main) == 0 else { return }
        let descriptor = Glibc.open(file.path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return }
        // The units of systemd end an unprivileged process that calls `fchown`.
        if geteuid() == 0 { fchown(descriptor, main.st_uid, main.st_gid) }
        fchmod(descriptor, main.st_mode & 0o666)
        close(descriptor)
    }
}
