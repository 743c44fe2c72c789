internal import Glibc

/// The right to start and stop the server of a data directory: a lock on the directory itself.
struct SupervisorLock {
    private let folder: String
    /// The open directory; nil without the lock.
    private var held: (descriptor: Int32, status: LocalFile.Status)?

    init(of folder: String) { self.folder = folder + "/." }

    var isHeld: Bool { held != nil }

    /// Locks the directory that the path leads to now. It may have been created or replaced.
    ///
    /// - Returns: false if there is no directory, or another process has the lock.
    mutating func take() -> Bool {
        // A directory that cannot be seen has no server to start.
        let present = try? LocalFile.status(of: folder)
        if let held, held.status == present { return true }
        release()
        guard let present else { return false }
        let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { return false }
        // A file system that has no such locks must not keep the server down.
        if flock(descriptor, LOCK_EX | LOCK_NB) != 0, errno == EWOULDBLOCK {
            close(descriptor)
            return false
        }
        held = (descriptor, present)
        return true
    }

    mutating func release() {
        if let held {
            // A child process that is being started would keep the lock beyond `close`.
            flock(held.descriptor, LOCK_UN)
            close(held.descriptor)
        }
        held = nil
    }
}
