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
        running.store(process.id, ordering: .sequentiallyConsistent)
        defer { running.store(0, ordering: .sequentiallyConsistent) }
        tether?.note(group: process.id)
        defer { tether?.note(group: nil) }
        let end = ContinuousClock.now + limit
        var watched = ContinuousClock.now
        while true {
            if let ending = process.endIfOver() {
                if ending == .exited(0) { return }
                throw ClusterUpgrade.Obstacle("\(path) \(ending)")
            }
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
                process.signalGroup(SIGKILL)
                process.waitForEnd()
                throw error
            }
        }
    }

    private func start(_ node: NodeID, _ state: ClusterState, _ call: Invocation) throws
        -> ChildProcess
    {
        var environment = call.context.environment
        environment["MUSTER_NODE"] = node.text
        environment["MUSTER_CLUSTER"] = state.id.text
        environment["MUSTER_ADDRESS"] = state.nodes[node]?.address ?? ""
        do throws(SystemError) {
            // Standard output is reserved for the result of this command.
            return try ChildProcess(
                [path.contains("/") ? path : "./" + path],
                environment: environment.map { "\($0)=\($1)" },
                streams: ChildProcess.errorStreams, in: .group)
        } catch {
            throw ClusterUpgrade.Obstacle("\(path) could not be started: \(error.description)")
        }
    }
}
