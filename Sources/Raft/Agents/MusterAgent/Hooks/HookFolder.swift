internal import Glibc
internal import MusterModel
internal import MusterWire

/// The directory of the programs that carry out commands. Each program has the name of a kind of
/// command. The program `default` is run for every kind that has no program of its own.
///
/// Only this machine decides which programs run, never a topic. Only root and the agent's own user
/// may be able to change a program: the program and the folders above it must not be writable by
/// others, and no symbolic link may lead out of the directory. This is checked before every run.
package struct HookFolder: Sendable {
    /// The directory without symbolic links.
    package let path: String

    /// - Throws: an error that describes what is wrong with the directory.
    package init(_ path: String) throws(LocalProblem) {
        self.path = try LocalFile.resolve(path)
        try Self.checkFolders(to: self.path)
    }

    /// What a program expects.
    enum Form: Hashable {
        /// One command.
        case command
        /// The program `startServer` starts one server for all groups of the node.
        case server
        /// The program `setMembers` gets all members that the group is to have.
        case allMembers
    }

    /// The program for a kind of command: its own, one that serves several kinds, or `default`. Nil
    /// if there is none.
    ///
    /// - Throws: why it may not be run.
    func program(for kind: String) throws(LocalProblem) -> (path: String, form: Form)? {
        if let own = try file(kind) { return (own, .command) }
        let isChange = ["addMember", "promoteMember", "demoteMember", "removeMember"].contains(kind)
        if isChange, let common = try file("setMembers") { return (common, .allMembers) }
        if kind == "startMember", let common = try file("startServer") { return (common, .server) }
        return try file("default").map { ($0, .command) }
    }

    /// The path of the program for a kind of command; nil if there is none.
    ///
    /// - Throws: why it may not be run.
    func program(_ kind: String) throws(LocalProblem) -> String? { try program(for: kind)?.path }

    /// The path of the program with exactly this name; nil if there is none.
    ///
    /// - Throws: why it may not be run.
    func file(_ name: String) throws(LocalProblem) -> String? {
        let place = path + "/" + name
        var link = stat()
        // A link to nothing is a mistake, not a missing program.
        if lstat(place, &link) != 0, errno == ENOENT { return nil }
        let real = try LocalFile.resolve(place)
        guard real.hasPrefix(path + "/") else {
            throw LocalProblem("\(place) leads out of the directory, to \(real): it is not run")
        }
        // A link may lead to another folder of the directory, which is checked too.
        try Self.checkFolders(to: real.lastIndex(of: "/").map { String(real[..<$0]) } ?? path)
        let state = try Self.check(real)
        guard state.st_mode & S_IFMT == S_IFREG else {
            throw LocalProblem("\(real) is no file: it is not run")
        }
        guard access(real, X_OK) == 0 else {
            throw LocalProblem(
                "\(real) is not executable: it is not run; allow it with `chmod 755`")
        }
        if let fault = HookScript.fault(of: real) {
            throw LocalProblem("\(real) cannot be run: \(fault)")
        }
        return real
    }

    /// Rejects names that a program could misinterpret.
    ///
    /// - Returns: why the command is not passed to a program; nil if it may be.
    static func refusal(of command: Command) -> String? {
        let names = [
            command.node.text, command.executor.node.text, command.group?.text,
            command.action.otherNode?.text,
        ]
        let bad = names.compactMap { $0 }.first { name in
            name.hasPrefix("-") || name == "." || name.contains("..")
                || name.utf8.contains { $0 < 0x20 || $0 == 0x7F || $0 == UInt8(ascii: "/") }
        }
        return bad.map { "the name \(JSONExcerpt.quoted($0)) is not handed to a program" }
    }

    private static func checkFolders(to path: String) throws(LocalProblem) {
        var folder = path
        while true {
            let state = try check(folder)
            guard state.st_mode & S_IFMT == S_IFDIR else {
                throw LocalProblem("\(folder) is no directory", .name)
            }
            guard let slash = folder.lastIndex(of: "/"), folder != "/" else { return }
            folder = slash == folder.startIndex ? "/" : String(folder[..<slash])
        }
    }

    /// Only trusted users may be able to change the file. In a folder with the sticky bit, others
    /// cannot rename or delete it.
    @discardableResult
    private static func check(_ path: String) throws(LocalProblem) -> stat {
        var state = stat()
        guard lstat(path, &state) == 0 else { throw .last(path) }
        guard state.st_uid == 0 || state.st_uid == geteuid() else {
            throw LocalProblem(
                "\(path) belongs to the user \(state.st_uid), not to root or to the agent's own",
                .permission)
        }
        let isSticky = state.st_mode & S_IFMT == S_IFDIR && state.st_mode & S_ISVTX != 0
        if state.st_mode & (S_IWGRP | S_IWOTH) != 0 && !isSticky {
            throw LocalProblem("\(path) is writable by others: nothing in it is run", .permission)
        }
        return state
    }
}
