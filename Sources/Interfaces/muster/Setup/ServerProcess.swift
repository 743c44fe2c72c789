import Glibc
import MusterAgent
import MusterCommandLine
import MusterRuntime

/// A server that runs on this machine, as `/proc` shows it to root.
struct ServerProcess {
    let id: pid_t

    /// The processes of the program with this name.
    static func all(named name: String) -> [ServerProcess] {
        ProcessTable.processes { _ in true }.map(ServerProcess.init)
            .filter { $0.text("comm") == name + "\n" }
    }

    /// Its command line without the program.
    var arguments: [String] {
        text("cmdline").split(separator: "\0").dropFirst().map(String.init)
    }

    /// The paths of its open files, as it sees them.
    var openFiles: [String] {
        // The process may end or close a file at any time.
        let numbers = (try? LocalFile.names(in: "/proc/\(id)/fd")) ?? []
        return numbers.compactMap { number in
            var target = [UInt8](repeating: 0, count: Int(PATH_MAX))
            let length = readlink("/proc/\(id)/fd/\(number)", &target, target.count)
            return length > 0 ? String(decoding: target[..<length], as: UTF8.self) : nil
        }
    }

    func belongs(toUnit unit: String) -> Bool { text("cgroup").contains("/\(unit)\n") }

    func account() throws(CommandError) -> Account {
        var state = stat()
        guard stat("/proc/\(id)", &state) == 0 else {
            throw CommandError(.notFound, "the server has just ended")
        }
        return try Account(id: state.st_uid)
    }

    /// The one server whose data the agent would find at `data`, or else at the server's own path.
    /// For a server in a container, that path may lead to other data here.
    ///
    /// - Returns: nil if there are no servers.
    static func choose(
        among servers: [(ServerProcess, folder: String)], data: String?
    ) throws(CommandError) -> (ServerProcess, folder: String)? {
        let fitting = servers.filter { server, folder in
            LocalFile.areSameFolder(data ?? folder, ProcessTable.path(folder, asSeenBy: server.id))
        }
        let isClear = fitting.count == 1 && (data != nil || servers.count == 1)
        if servers.isEmpty || isClear { return fitting.first }
        let folders = servers.map(\.folder).sorted().joined(separator: " and ")
        throw CommandError(
            .conflict, "the data directory is not proved: running servers use \(folders)",
            advice: "name the directory with --data, by its path outside any container")
    }

    private func text(_ file: String) -> String {
        String(decoding: ProcessTable.read("/proc/\(id)/\(file)"), as: UTF8.self)
    }
}
