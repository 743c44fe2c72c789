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
        all().filter { $0 != getpid() && isWanted(variables(of: $0)) }
    }

    /// The variables with which a process was started; none if this user may not read them.
    package static func variables(of id: pid_t) -> [String] {
        read("/proc/\(id)/environ").split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }

    /// The processes whose program has a name with this beginning.
    package static func processes(named prefix: String) -> [pid_t] {
        all().filter { read("/proc/\($0)/comm").starts(with: prefix.utf8) }
    }

    /// The paths that lead to the folders in which a process has open files; none if this user may not know them.
    package static func foldersOfOpenFiles(of id: pid_t) -> Set<String> {
        var folders: Set<String> = []
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
        for descriptor in numbers(in: "/proc/\(id)/fd") {
            let count = readlink("/proc/\(id)/fd/\(descriptor)", &buffer, buffer.count)
            let bytes = buffer.prefix(max(0, count)).map { UInt8(truncatingIfNeeded: $0) }
            // Sockets and pipes have no path.
            guard let end = bytes.lastIndex(of: UInt8(ascii: "/")) else { continue }
            folders.insert(path(String(decoding: bytes[..<end], as: UTF8.self), asSeenBy: id))
        }
        return folders
    }

    /// What a path means to a process, which has its own working directory and mounts.
    package static func path(_ path: String, asSeenBy id: pid_t) -> String {
        path.hasPrefix("/") ? "/proc/\(id)/root\(path)" : "/proc/\(id)/cwd/\(path)"
    }

    /// Whether a process is in the control groups of this one, as those of one systemd unit are.
    package static func isInOwnControlGroup(_ id: pid_t) -> Bool {
        let own = read("/proc/self/cgroup")
        return !own.isEmpty && own == read("/proc/\(id)/cgroup")
    }

    /// A process that runs.
    package struct Entry: Sendable {
        package let parent: pid_t
        package let session: pid_t
        /// When it began, in ticks since the machine's start.
        package let start: UInt64

        /// Nil if the process has ended, also if its parent has not waited for it yet.
        package init?(of id: pid_t) {
            let line = ProcessTable.read("/proc/\(id)/stat")
            // The name of the program is in parentheses, and may contain anything.
            guard let end = line.lastIndex(of: UInt8(ascii: ")")) else { return nil }
            let fields = String(decoding: line[(end + 1)...], as: UTF8.self).split(separator: " ")
            guard fields.count > 19, fields[0] != "Z", let parent = pid_t(fields[1]),
                let session = pid_t(fields[3]), let start = UInt64(fields[19])
            else { return nil }
            (self.parent, self.session, self.start) = (parent, session, start)
        }
    }

    private static func all() -> [pid_t] { numbers(in: "/proc") }

    private static func numbers(in path: String) -> [Int32] {
        guard let folder = opendir(path) else { return [] }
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
        // A process may end at any time, and then has no files.
        (try? FileContent.read(path, upTo: .max)) ?? []
    }
}
