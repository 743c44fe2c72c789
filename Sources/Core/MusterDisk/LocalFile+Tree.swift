internal import Glibc

// What a path leads to, and the only functions that move or delete.

extension LocalFile {
    /// What the file system says of a name. A link is not followed.
    package struct Status: Hashable, Sendable {
        package let kind: Kind
        private let device: UInt64
        private let number: UInt64

        /// The kinds of files that the agent treats differently.
        package enum Kind: Hashable, Sendable { case folder, link, other }

        fileprivate init(_ state: stat) {
            let type = state.st_mode & S_IFMT
            kind = type == S_IFDIR ? .folder : type == S_IFLNK ? .link : .other
            device = UInt64(state.st_dev)
            number = UInt64(state.st_ino)
        }
    }

    /// Nil if the name does not exist.
    package static func status(of path: String) throws(LocalProblem) -> Status? {
        var state = stat()
        if lstat(path, &state) == 0 { return Status(state) }
        if errno == ENOENT || errno == ENOTDIR { return nil }
        throw .last(path)
    }

    /// Whether the path leads to a file or folder. Links are followed.
    package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// Whether the path leads to a file or folder of this user.
    package static func isOwn(_ path: String) -> Bool {
        var state = stat()
        return stat(path, &state) == 0 && state.st_uid == geteuid()
    }

    /// Whether both paths lead to one folder. Links are followed.
    package static func areSameFolder(_ one: String, _ other: String) -> Bool {
        // What cannot be seen is not proved to be the same.
        guard let first = try? status(of: one + "/.") else { return false }
        return first == (try? status(of: other + "/."))
    }

    /// The first link on a relative path, including its last name; nil if there is none.
    package static func firstLink(in folder: String, towards path: String) throws(LocalProblem)
        -> String?
    {
        var walked: [Substring] = []
        for name in path.split(separator: "/") {
            walked.append(name)
            let part = walked.joined(separator: "/")
            if try status(of: "\(folder)/\(part)")?.kind == .link { return part }
        }
        return nil
    }

    /// Whether the path of this open file is known to lead to another file now, or to none.
    package var isDisplaced: Bool {
        var state = stat()
        guard fstat(descriptor, &state) == 0 else { return false }
        do throws(LocalProblem) {
            return try Self.status(of: path) != Status(state)
        } catch {
            return false
        }
    }

    /// Whether a process holds a lock of `fcntl` on the file. The question takes no lock.
    package static func isLocked(_ path: String) -> Bool {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var wanted = flock()
        wanted.l_type = Int16(F_WRLCK)
        return fcntl(descriptor, F_GETLK, &wanted) == 0 && wanted.l_type != Int16(F_UNLCK)
    }

    /// Whether a process holds an exclusive lock of `flock` on the file. The question takes a shared
    /// lock for a moment.
    package static func isLockedAsWhole(_ path: String) -> Bool {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        if flock(descriptor, LOCK_SH | LOCK_NB) != 0 { return errno == EWOULDBLOCK }
        _ = flock(descriptor, LOCK_UN)
        return false
    }

    /// Whether files can be moved between two folders. A second mount of a file system counts as
    /// another one.
    package static func areOnOneMount(_ one: String, _ other: String) -> Bool {
        // This moves nothing. It always fails, and the kernel compares the mounts first.
        rename(one + "/.", other + "/.") != 0 && errno != EXDEV
    }

    /// Moves a file or folder within its file system.
    package static func move(_ old: String, to new: String) throws(LocalProblem) {
        if rename(old, new) != 0 { throw .last(old) }
    }

    /// Deletes a file, or a folder with everything in it. It follows no link, and fails at a folder
    /// of another file system.
    package static func remove(_ path: String) throws(LocalProblem) {
        guard let status = try status(of: path) else { return }
        guard status.kind == .folder else {
            if unlink(path) != 0 { throw .last(path) }
            return
        }
        guard areOnOneMount(path, folder(of: path)) else {
            throw LocalProblem("\(path) is another file system, in which nothing is deleted")
        }
        for name in try names(in: path) { try remove(path + "/" + name) }
        if rmdir(path) != 0 { throw .last(path) }
    }

    /// Deletes a folder if nothing is in it.
    package static func removeIfEmpty(_ path: String) { _ = rmdir(path) }
}
