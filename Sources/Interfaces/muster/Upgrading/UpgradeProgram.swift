import Glibc
import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterViews
import Synchronization

/// The program that stops a node and starts it again.
final class UpgradeProgram: Sendable {
    let path: String
    /// The process group of the running program; 0 if none is running.
    private let running = Atomic<Int32>(0)
    /// The node whose upgrade has begun last; nil before the first.
    let node = Mutex<NodeID?>(nil)

    /// - Throws: an error if the program cannot be run.
    init(_ path: String) throws(CommandError) {
        self.path = path
        guard access(path, F_OK) == 0 else { throw FileProblem.missing.commandError(path) }
        guard access(path, X_OK) == 0 else {
            throw CommandError(.notPermitted, "\(path) cannot be run", advice: "chmod +x")
        }
    }

    /// Installs a signal watch that ends the program and this process.
    func watch(_ call: Invocation) -> StopSignalWatch? {
        call.endOnSignal { [self] in
            let group = running.load(ordering: .sequentiallyConsistent)
            if group > 0 { kill(-group, SIGTERM) }
            guard let node = node.withLock({ $0 }) else { return "stopped before the first node" }
            return """
                stopped at \(node.text), which may keep its permit; the same command continues there. To \
                give the upgrade up instead, run `\(CommandText("release", node.text, of: nil).description)`
                """
        }
    }

    /// Runs the program for a node and waits for its end.
    ///
    /// - Parameter watch: is called about once a second. If it throws, the program is stopped.
    /// - Throws: `ClusterUpgrade.Obstacle` if the program fails or takes too long.
    func run(
        _ node: NodeID, _ state: ClusterState, _ call: Invocation, limit: Duration,
        tether: Tether?, watch: () async throws -> Void
    ) async throws {
        let process = try start(node, state, call)
        running.store(process, ordering: .sequentiallyConsistent)
        defer { running.store(0, ordering: .sequentiallyConsistent) }
        tether?.note(group: process)
        defer { tether?.note(group: nil) }
        let end = ContinuousClock.now + limit
        var watched = ContinuousClock.now
        var status: Int32 = 0
        var ended = waitpid(process, &status, WNOHANG)
        while ended == 0 {
            do {
                if .now >= end {
                    throw ClusterUpgrade.Obstacle(
                        "\(path) did not end within \(Messages.length(limit))")
                }
                if .now - watched >= .seconds(1) {
                    try await watch()
                    watched = .now
                }
                try await Task.sleep(for: .milliseconds(50))
            } catch {
                kill(-process, SIGKILL)
                waitpid(process, &status, 0)
                throw error
            }
            ended = waitpid(process, &status, WNOHANG)
        }
        // If the parent of this process ignores SIGCHLD, the system keeps no exit code.
        if ended < 0 { throw ClusterUpgrade.Obstacle("the exit code of \(path) is not known") }
        // The low bits of the status contain the signal, and the bits above them the exit code.
        let (signal, code) = (status & 0x7F, status >> 8 & 0xFF)
        if signal != 0 { throw ClusterUpgrade.Obstacle("\(path) was stopped by signal \(signal)") }
        if code != 0 { throw ClusterUpgrade.Obstacle("\(path) ended with exit code \(code)") }
    }

    private func start(_ node: NodeID, _ state: ClusterState, _ call: Invocation) throws -> pid_t {
        var environment = call.context.environment
        environment["MUSTER_NODE"] = node.text
        environment["MUSTER_CLUSTER"] = state.id.text
        environment["MUSTER_ADDRESS"] = state.nodes[node]?.address ?? ""
        let nothing = open("/dev/null", O_RDONLY | O_CLOEXEC)
        defer { close(nothing) }
        do throws(ChildProcess.Problem) {
            // Standard output is reserved for the result of this command.
            return try ChildProcess.start(
                [path.contains("/") ? path : "./" + path],
                environment: environment.map { "\($0)=\($1)" },
                streams: (nothing, STDERR_FILENO, STDERR_FILENO), in: .group)
        } catch {
            throw ClusterUpgrade.Obstacle("\(path) could not be started: \(error.description)")
        }
    }
}
