import Glibc
import MusterCommandLine
import MusterRuntime
import MusterViews

/// A process of a demonstration. The program that starts it writes its id to a file.
struct DemoProcess: Sendable {
    /// The path of the file with its id, without `.pid`. The output is beside it, in `.txt`.
    let path: String
    /// A part of its command line, because process ids are reused.
    let mark: String
    let context: ProcessContext

    private var file: String { path + ".pid" }

    /// The process id; nil if it does not run.
    var id: pid_t? {
        // The file is missing if it was never started.
        guard let bytes = try? context.readFile(file),
            let id = pid_t(String(decoding: bytes, as: UTF8.self).prefix { $0.isNumber })
        else { return nil }
        // Releases the process if it is a child that has ended.
        var status: Int32 = 0
        waitpid(id, &status, WNOHANG)
        guard let line = try? context.readFile("/proc/\(id)/cmdline"),
            String(decoding: line, as: UTF8.self).contains(mark)
        else { return nil }
        return id
    }

    func signal(_ number: Int32) {
        if let id { kill(id, number) }
    }

    /// Starts a program in its own session, so that signals of the terminal do not reach it.
    ///
    /// - Parameter words: the program's path, then its arguments.
    func start(_ words: [String], _ environment: [String: String]) throws(CommandError) {
        let id = try Self.spawn(words, environment, path + ".txt")
        do {
            try context.write("\(id)\n", to: file)
        } catch {
            kill(id, SIGKILL)
            throw error
        }
    }

    private static func spawn(
        _ words: [String], _ environment: [String: String], _ output: String
    ) throws(CommandError) -> pid_t {
        let file = open(output, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644)
        guard file >= 0 else { throw FileProblem.ofSystem.commandError(output) }
        defer { close(file) }
        do throws(SystemError) {
            return try ChildProcess(
                words, environment: environment.map { "\($0)=\($1)" },
                streams: (.nothing, .file(file), .file(file)), in: .session
            ).id
        } catch {
            throw CommandError(.failed, "\(words[0]) could not be started: \(error.description)")
        }
    }
}

/// The programs of `muster demo etcd`.
struct DemoPrograms: Sendable {
    let etcd: String
    private let environment: [String: String]

    /// - Parameter needsControl: whether etcdctl is needed too.
    /// - Throws: an error that names the package of a missing program.
    init(_ environment: [String: String], needsControl: Bool) throws(CommandError) {
        self.environment = environment
        etcd = try RealPath.of(program: "etcd", package: "etcd-server", environment)
        if needsControl { _ = try etcdctl() }
    }

    func etcdctl() throws(CommandError) -> String {
        try RealPath.of(program: "etcdctl", package: "etcd-client", environment)
    }
}
