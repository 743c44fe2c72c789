import Glibc
import MusterAgent
import MusterCommandLine
import MusterDemoCommand
import MusterFleet
import MusterHTTP
import MusterModel
import MusterReading
import MusterRuntime
import Synchronization

/// Starts and ends the processes of a demonstration, among them its manager.
final class DemoProcesses: Sendable {
    /// The path of the folder with all files, without symbolic links.
    let folder: String
    let context: ProcessContext
    private let log: String
    private let muster: String
    private let environment: [String: String]
    /// Whether no more processes may start.
    private let isOver = Mutex(false)

    /// - Parameter environment: the variables of all processes.
    init(
        folder: String, log: String, _ environment: [String: String], _ call: Invocation
    ) throws(CommandError) {
        guard let muster = call.text(DemoCommand.program.name) else {
            throw .usage(
                "muster-demo is started by muster", advice: "for example, run `muster demo etcd`")
        }
        self.folder = try RealPath.of(folder)
        self.log = log
        self.environment = environment
        context = call.context
        self.muster = muster
    }

    /// - Throws: an error if a port is in use, because another server would be taken for one of the
    ///   demonstration.
    static func checkPorts(_ ports: Range<Int>) throws(CommandError) {
        if let taken = ports.first(where: { port in
            ListenAddress(host: "127.0.0.1", port: UInt16(port)).isTaken
        }) {
            throw CommandError(
                .failed, "port \(taken) of this machine is already in use",
                advice:
                    "stop the program that uses it, or name the first of \(ports.count) free ones "
                    + "with --port")
        }
    }

    /// A process whose files have this path.
    func process(_ path: String) -> DemoProcess {
        DemoProcess(path: path, mark: folder, context: context)
    }

    /// Its command line names the log, which may be elsewhere.
    var manager: DemoProcess {
        DemoProcess(path: folder + "/muster-manager", mark: log, context: context)
    }

    /// Each manager has its own group, so that a new one need not wait for the lease of the last
    /// one.
    func startManager() throws(CommandError) {
        try startMuster(
            manager,
            [
                "manager", "--allow-short-removal-delay", "--manager-group",
                "demo-\(FleetService.now.milliseconds)",
            ])
    }

    /// Starts a command of this program on the log of the demonstration.
    func startMuster(_ process: DemoProcess, _ words: [String]) throws(CommandError) {
        try start(process, [muster] + words + ["--log", log])
    }

    /// Starts a program.
    func start(
        _ process: DemoProcess, _ words: [String], _ more: [String: String] = [:]
    ) throws(CommandError) {
        let environment = environment.merging(more) { $1 }
        // The lock ensures that `endAll` sees every process that was started.
        try isOver.withLock { isOver throws(CommandError) in
            if isOver { throw CommandError(.failed, "the demonstration is over") }
            try process.start(words, environment)
        }
    }

    /// Ends the manager and these processes, and prevents new ones. May be called from any thread,
    /// and repeatedly.
    func endAll(_ others: [DemoProcess]) {
        isOver.withLock { $0 = true }
        // Hooks outlive their agents and may start a server at this moment. Their data directory
        // identifies them.
        let mark = "MUSTER_DATA=\(folder)/"
        for _ in 0..<500 {
            let programs = ProcessTable.processes { $0.contains { $0.hasPrefix(mark) } }
            let left = ([manager] + others).compactMap(\.id) + programs
            if left.isEmpty { return }
            for id in left { kill(id, SIGKILL) }
            // Processes need a moment to end, and new ones are found in the next round.
            _ = poll(nil, 0, 10)
        }
    }

    // MARK: Files

    func make(_ path: String) throws(CommandError) {
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else {
            throw FileProblem.failed(String(cString: strerror(errno))).commandError(path)
        }
    }

    /// Replaces the disk of a machine by an empty one.
    func takeDisk(_ path: String) throws(CommandError) {
        guard rename(path, path + "-old-disk") == 0 else {
            throw FileProblem.failed(String(cString: strerror(errno))).commandError(path)
        }
    }

    /// Writes the programs by which the agents start and stop their servers.
    ///
    /// - Parameter programs: their names and texts.
    /// - Returns: the folder with them.
    func writeHooks(_ programs: KeyValuePairs<String, String>) throws(CommandError) -> String {
        let path = folder + "/hooks"
        guard mkdir(path, 0o755) == 0 || errno == EEXIST else {
            throw FileProblem.failed(String(cString: strerror(errno))).commandError(path)
        }
        for (name, text) in programs {
            try context.write(text, to: path + "/" + name)
            chmod(path + "/" + name, 0o755)
        }
        do throws(LocalProblem) {
            return try HookFolder(path).path
        } catch {
            throw CommandError(error, "the hooks cannot be used")
        }
    }
}
