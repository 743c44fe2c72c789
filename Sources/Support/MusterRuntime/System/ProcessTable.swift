package import Glibc

/// The processes of this machine according to `/proc`.
package enum ProcessTable {
    /// Returns the processes whose environment satisfies the condition, except this process. A
    /// program that marks the environment of its children can find them later, with all their
    /// descendants, even if the program itself has ended.
    ///
    /// - Parameter isWanted: receives the variables with which a process was started, each as
    ///   `NAME=VALUE`; none if this user may not read them.
    /// - Returns: their process ids. Some of these processes may have ended already.
    package static func processes(withVariables isWanted: ([String]) -> Bool) -> [pid_t] {
        all().filter { id in
            id != getpid()
                && isWanted(
                    read("/proc/\(id)/environ").split(separator: 0)
                        .map { String(decoding: $0, as: UTF8.self) })
        }
    }

    private static func all() -> [pid_t] {
        guard let folder = opendir("/proc") else { return [] }
        defer { closedir(folder) }
        var found: [pid_t] = []
        // The entry belongs to the folder, and is valid until the next call of `readdir`.
        while let entry = readdir(folder) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) { bytes in
                String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            if let id = pid_t(name) { found.append(id) }
        }
        return found
    }

    /// Returns the bytes of a file in `/proc`; empty if the file does not exist or this user may
    /// not read it.
    package static func read(_ path: String) -> [UInt8] {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return [] }
        defer { close(file) }
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 16 * 1024)
        while true {
            let count = Glibc.read(file, &chunk, chunk.count)
            if count < 0, errno == EINTR { continue }
            if count <= 0 { break }
            bytes += chunk[..<count]
        }
        return bytes
    }
}
