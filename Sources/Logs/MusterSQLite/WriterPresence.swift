import Glibc

/// Shows other processes that a writer of a log runs. Then the machine has not rebooted since that writer
/// has looked, even if containers give the processes different boot ids.
///
/// It is a shared lock on the `-wal` file, which SQLite itself does not lock. The lock is of another kind
/// than that of `Checkpoint`, and ends with this object or with the process.
final class WriterPresence {
    private let descriptor: Int32

    /// `F_OFD_GETLK` and `F_OFD_SETLK`. These locks belong to the descriptor, and not to the process.
    private static let (testLock, setLock): (Int32, Int32) = (36, 37)

    init(_ database: Database) {
        descriptor = database.walPath.map { open($0, O_RDONLY | O_CLOEXEC) } ?? -1
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    var hasOtherWriter: Bool {
        var lock = flock()
        lock.l_type = Int16(F_WRLCK)
        return fcntl(descriptor, Self.testLock, &lock) == 0 && lock.l_type != F_UNLCK
    }

    /// If this fails, others only take a different boot id for a reboot.
    func announce() {
        var lock = flock()
        lock.l_type = Int16(F_RDLCK)
        _ = fcntl(descriptor, Self.setLock, &lock)
    }
}
