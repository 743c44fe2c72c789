internal import Glibc
internal import MusterRuntime

// With its extensions, the only type that accesses a node's disk through the C library.

/// Why a file or folder of the node cannot be used, as a sentence.
package struct LocalProblem: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String
    package let kind: Kind

    /// What would help.
    package enum Kind: Hashable, Sendable {
        /// It belongs to another node, or the owner is unknown. A person must decide.
        case identity
        /// Different permissions.
        case permission
        /// Another path: the file does not exist or has the wrong type.
        case name
        /// More space, a working disk, or time.
        case fault
    }

    package init(_ description: String, _ kind: Kind = .fault) {
        self.description = description
        self.kind = kind
    }

    /// The error of the last call of the C library.
    package static func last(_ path: String) -> LocalProblem {
        let code = errno
        return LocalProblem(
            "\(path): \(String(cString: strerror(code)))",
            code == EACCES || code == EPERM ? .permission : .fault)
    }
}

/// An open file. It is closed with its last reference. Only one thread at a time may use it.
package final class LocalFile: Sendable {
    package let path: String
    package let descriptor: Int32

    private init(_ path: String, _ descriptor: Int32) {
        self.path = path
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    /// The absolute path without symbolic links.
    package static func resolve(_ path: String) throws(LocalProblem) -> String {
        guard let real = realpath(path, nil) else {
            let isMissing = errno == ENOENT || errno == ENOTDIR
            let problem = LocalProblem.last(path)
            throw isMissing ? LocalProblem(problem.description, .name) : problem
        }
        defer { free(real) }
        return String(cString: real)
    }

    /// Opens a file for reading and writing. A missing file is created for the owner only.
    package static func open(_ path: String) throws(LocalProblem) -> LocalFile {
        LocalFile(path, try descriptor(of: path, O_RDWR | O_CREAT))
    }

    private static func descriptor(of path: String, _ flags: Int32) throws(LocalProblem) -> Int32 {
        let descriptor = Glibc.open(path, flags | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw .last(path) }
        return descriptor
    }

    /// The content of a file of at most `max` bytes; nil if it does not exist.
    package static func read(_ path: String, max: Int) throws(LocalProblem) -> [UInt8]? {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            if errno == ENOENT { return nil }
            throw .last(path)
        }
        return try LocalFile(path, descriptor).readAll(max: max)
    }

    /// At most `count` bytes of a file. Does not wait for a writer if it is a pipe.
    package static func read(_ path: String, first count: Int, from offset: Int = 0)
        throws(LocalProblem) -> [UInt8]
    {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw .last(path) }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: count)
        let found = pread(descriptor, &bytes, count, off_t(offset))
        guard found >= 0 else { throw .last(path) }
        return Array(bytes[..<found])
    }

    /// The whole content, unless it has more than `max` bytes.
    package func readAll(max: Int) throws(LocalProblem) -> [UInt8] {
        lseek(descriptor, 0, SEEK_SET)
        let bytes: [UInt8]
        do {
            bytes = try FileContent.read(from: descriptor, upTo: max == .max ? max : max + 1)
        } catch {
            throw LocalProblem("\(path): \(error)")
        }
        if bytes.count > max { throw LocalProblem("\(path) is larger than \(max) bytes") }
        return bytes
    }

    /// Writes all bytes at that position and makes them durable.
    package func write(_ bytes: [UInt8], at offset: Int) throws(LocalProblem) {
        var done = 0
        while done < bytes.count {
            let rest = Array(bytes[done...])
            let count = pwrite(descriptor, rest, rest.count, off_t(offset + done))
            if count < 0 {
                if errno == EINTR { continue }
                throw .last(path)
            }
            done += count
        }
        if fdatasync(descriptor) != 0 { throw .last(path) }
    }

    /// Removes everything after so many bytes.
    package func cut(to length: Int) throws(LocalProblem) {
        if ftruncate(descriptor, off_t(length)) != 0 { throw .last(path) }
    }

    /// Locks the file for this process.
    ///
    /// - Returns: false if another process has locked it.
    package func lock() -> Bool { flock(descriptor, LOCK_EX | LOCK_NB) == 0 }

    /// Unlocks the file, even if a program that is being started has inherited it.
    package func unlock() { _ = flock(descriptor, LOCK_UN) }

    /// Replaces a file. After a crash the old or the new content exists completely. The new one is
    /// guaranteed once `keepNames` has succeeded.
    ///
    /// - Returns: the new file.
    package static func replace(
        _ path: String, with bytes: [UInt8], owner: (user: UInt32, group: UInt32)? = nil
    ) throws(LocalProblem)
        -> LocalFile
    {
        let new = path + ".new"
        let file = LocalFile(path, try descriptor(of: new, O_RDWR | O_CREAT | O_TRUNC))
        if let owner, fchown(file.descriptor, owner.user, owner.group) != 0 { throw .last(new) }
        try file.write(bytes, at: 0)
        if rename(new, path) != 0 { throw .last(path) }
        return file
    }

    /// As `replace`, but through a file with a new name, so that no other file is overwritten.
    package static func replaceAlone(_ path: String, with bytes: [UInt8]) throws(LocalProblem) {
        let new = "\(path).\(String(UInt64.random(in: 0 ... .max), radix: 16)).new"
        let file = LocalFile(new, try descriptor(of: new, O_RDWR | O_CREAT | O_EXCL))
        do throws(LocalProblem) {
            try file.write(bytes, at: 0)
            try move(new, to: path)
        } catch {
            unlink(new)
            throw error
        }
    }

    /// Makes the list of files in a folder durable.
    @Sendable package static func keepNames(of path: String) throws(LocalProblem) {
        let folder = folder(of: path)
        let descriptor = Glibc.open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .last(folder) }
        defer { close(descriptor) }
        if fsync(descriptor) != 0 { throw .last(folder) }
    }

    /// The folder that contains the last name of a path.
    package static func folder(of path: String) -> String {
        let folder = path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "."
        return folder.isEmpty ? "/" : folder
    }

    /// The names in a folder, sorted, without `.` and `..`.
    package static func names(in folder: String) throws(LocalProblem) -> [String] {
        guard let stream = opendir(folder) else { throw .last(folder) }
        defer { closedir(stream) }
        var names: [String] = []
        // An entry is valid until the next one is read.
        while let entry = readdir(stream) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) { bytes in
                String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != "." && name != ".." { names.append(name) }
        }
        return names.sorted()
    }

    /// Creates one folder. It fails if the one above it does not exist.
    package static func makeFolder(_ name: String, in folder: String) throws(LocalProblem) {
        let path = folder + "/" + name
        if mkdir(path, 0o755) != 0, errno != EEXIST { throw .last(path) }
    }

    /// Creates a folder and those above it, for the owner only.
    package static func makeFolder(_ path: String) throws(LocalProblem) {
        var folder = path.hasPrefix("/") ? "/" : ""
        for name in path.split(separator: "/") {
            folder += name + "/"
            if mkdir(folder, 0o700) != 0, errno != EEXIST { throw .last(folder) }
        }
    }
}
