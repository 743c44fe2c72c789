import Glibc

/// The right to run one checkpoint. Only one connection of all processes has it at a time.
///
/// SQLite before 3.51.3 (except 3.50.7 and 3.44.6) can damage the file if a checkpoint starts when
/// the `-wal` file has nothing left to copy, and another connection commits at that moment.
/// Therefore a connection takes the right before its commit. The pages of this commit then remain
/// to be copied until the connection's own checkpoint, because no other connection may run one.
///
/// The right is a lock on the `-wal` file. SQLite itself does not lock this file. The lock ends
/// with this object or with the process.
final class Checkpoint {
    private let database: Database
    private let pagesMin: Int
    private let commitsBefore: Int
    private let lock: Int32

    /// - Parameter pagesMin: the number of pages from which a checkpoint is worthwhile.
    /// - Returns: nil if no checkpoint is due, or if another connection has the right.
    init?(_ database: Database, pagesMin: Int) {
        guard database.walPages >= pagesMin, let path = database.walPath else { return nil }
        lock = open(path, O_RDONLY | O_CLOEXEC)
        self.database = database
        self.pagesMin = pagesMin
        commitsBefore = database.commitCount
        if lock < 0 || flock(lock, LOCK_EX | LOCK_NB) != 0 { return nil }
    }

    deinit { if lock >= 0 { close(lock) } }

    /// Runs the checkpoint after the commit. It is not necessary if another connection ran one just
    /// before the commit, and not safe if the commit has written nothing.
    func run() {
        if database.walPages < pagesMin || database.commitCount == commitsBefore { return }
        // An error is harmless: the commit is safe in the `-wal` file, and a later commit tries
        // again.
        try? database.checkpoint()
    }
}
