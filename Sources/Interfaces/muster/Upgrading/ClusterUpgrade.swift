import Glibc
import MusterCommandLine
import MusterCore
import MusterLog
import MusterLogChoice
import MusterModel
import MusterRuntime
import MusterViews
import Synchronization

/// Upgrades the nodes of a cluster one after another.
///
/// The upgrade has no state of its own. The journal contains the outcome of every request, and the
/// request ids contain the names of the upgrade and the node. If the command is run again, it
/// continues where it stopped.
struct ClusterUpgrade {
    let call: Invocation
    let id: RequestID
    /// nil for a dry run.
    let program: UpgradeProgram?
    let principal: Principal
    let limit: Duration

    struct Obstacle: Error, CustomStringConvertible {
        let description: String

        init(_ sentence: String) { description = sentence }
    }

    /// - Parameter wanted: the nodes; empty: all members.
    func run(_ wanted: [NodeID]) async throws -> [NodeUpgrade] {
        let first = try await look()
        for node in wanted where first.state.nodes[node] == nil {
            throw Query.unknown(node, in: first.state)
        }
        let nodes = wanted.isEmpty ? Self.order(first.state) : wanted
        let watch = program?.watch(call)
        defer { watch?.end() }
        var rows: [NodeUpgrade] = []
        for node in nodes {
            if isDone(node, try await look().state) {
                rows.append(NodeUpgrade(node: node, outcome: .done, sentence: "is upgraded"))
            } else if program == nil || rows.contains(where: { $0.outcome == .failed }) {
                rows.append(
                    NodeUpgrade(node: node, outcome: .waiting, sentence: "is not started yet"))
            } else {
                rows.append(await upgraded(node))
            }
        }
        return rows
    }

    /// Returns the members, leaders last, so that leaderships move as rarely as possible.
    private static func order(_ state: ClusterState) -> [NodeID] {
        let leaders = Set(state.groups.values.compactMap(\.leader))
        let members = state.nodes.keys.filter { state.isMember($0) }
        return members.filter { !leaders.contains($0) } + members.filter { leaders.contains($0) }
    }

    private func upgraded(_ node: NodeID) async -> NodeUpgrade {
        do {
            try await upgrade(node)
            return NodeUpgrade(node: node, outcome: .done, sentence: "is upgraded")
        } catch {
            return NodeUpgrade(node: node, outcome: .failed, sentence: "\(error)")
        }
    }

    // MARK: One node

    private func upgrade(_ node: NodeID) async throws {
        let begun = try await look()
        if begun.state.nodes[node]?.hold?.reason != reason {
            try check(begun, node)
        } else if begun.state.nodes[node]?.isHeldUntilBack == false {
            // The hold of an earlier version of this command would not end by itself.
            try await ask(.release(node: node))
        }
        let hold = run(.holdUntilBack(node: node, lasting: min(limit * 2, Interval.lengthMax)))
        try succeed(await StopGate(run: hold, patience: min(limit, .seconds(60))).outcome())
        say("\(node.text): is held")
        say("\(node.text): \(program?.path ?? "") restarts the node")
        try await program?.run(node, begun.state, call, limit: limit)
        say("\(node.text): is catching up")
        try await waitUntilBack(node)
        // This records in the journal that the node is upgraded.
        try await ask(.release(node: node), as: request("done", node, try await look().state))
        say("\(node.text): is upgraded")
    }

    /// - Throws: an `Obstacle` if the node is held or the cluster has a problem.
    private func check(_ look: ClusterSnapshot, _ node: NodeID) throws {
        if let hold = look.state.nodes[node]?.hold {
            throw Obstacle("is held by \(hold.principal.text): \(hold.reason)")
        }
        let problems = Problem.all(of: look.state, look.evidence ?? Evidence(), now: look.now)
        let trouble = problems.first { $0.weight == .trouble || $0.isPlanned }
        if let trouble {
            throw Obstacle("is not started, because the cluster has a problem: \(trouble.sentence)")
        }
    }

    /// Waits until the manager has seen that the node was away and has caught up.
    private func waitUntilBack(_ node: NodeID) async throws {
        let begin = ContinuousClock.now
        while true {
            let known = try await look().state.nodes[node]
            if known?.cameBack == true { return }
            guard let known, let stop = known.plannedStop else {
                throw Obstacle(
                    "its hold has ended before it was back")
            }
            let isUp = known.liveness == .up && !known.stopAnnounced
            let isUnchanged = isUp && stop.awaySince == nil
            let patience = isUnchanged ? min(limit, Self.restartLimit) : limit
            if .now - begin >= patience {
                let lack = isUnchanged ? "restarted" : isUp ? "caught up" : "returned"
                throw Obstacle("has not \(lack) within \(Messages.length(patience))")
            }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    /// How long after the program a restart may begin. `shutdown -r` waits for a minute.
    private static let restartLimit = Duration.seconds(120)

    // MARK: Requests

    private var reason: String { "upgrade \(id.text)" }

    /// The id of a step's request. The answer to an id never changes, so each attempt after a
    /// refusal has another one.
    private func request(_ step: String, _ node: NodeID, _ state: ClusterState) -> RequestID {
        let first = "upgrade-\(id.text)-\(node.text)-\(step)"
        func isRefused(_ id: String) -> Bool {
            state.requests.contains { record in
                guard record.id.text == id else { return false }
                return switch record.outcome {
                case .rejected, .failed: true
                case .accepted, .completed: false
                }
            }
        }
        var (id, attempt) = (first, 1)
        while isRefused(id) {
            attempt += 1
            id = "\(first)-\(attempt)"
        }
        return RequestID(unchecked: id)
    }

    private func isDone(_ node: NodeID, _ state: ClusterState) -> Bool {
        hasCompleted(request("done", node, state), state)
    }

    private func hasCompleted(_ id: RequestID, _ state: ClusterState) -> Bool {
        state.requests.contains { $0.id == id && $0.outcome == .completed }
    }

    /// Sends a request and waits for its end.
    ///
    /// - Throws: `Obstacle` if the request is not completed.
    private func ask(_ action: Request.Action, as id: RequestID? = nil) async throws {
        try succeed(await run(action, as: id).outcome())
    }

    private func run(_ action: Request.Action, as id: RequestID? = nil) -> RequestRun {
        let request = Request(
            id: id ?? RequestOptions.randomID(), principal: principal, reason: reason,
            validFor: Request.validityDefault, onlyAt: nil, overrides: overrides, action: action)
        return RequestRun(call: call, request: request, limit: .seconds(60))
    }

    private func succeed(_ outcome: RequestOutcome) throws {
        if outcome.exitCode != .ok { throw Obstacle(outcome.sentence) }
    }

    private var overrides: [Request.Override] {
        call.flag(RequestOptions.protected.name) ? [.held, .protected] : [.held]
    }

    private func look() async throws -> ClusterSnapshot {
        try await call.withLog(for: .read) { log in
            let query = try await Query(call, log)
            return try await query.snapshot(of: try query.cluster())
        }
    }

    private func say(_ text: String) { call.output.note("\(text)") }
}

/// The program that stops a node and starts it again.
final class UpgradeProgram: Sendable {
    let path: String
    /// The process group of the running program; 0 if none is running.
    private let running = Atomic<Int32>(0)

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
            return "stopped; the same command continues here; until then, a held node stays held"
        }
    }

    /// Runs the program for a node and waits for its end.
    ///
    /// - Throws: `ClusterUpgrade.Obstacle` if the program fails or takes too long.
    func run(
        _ node: NodeID, _ state: ClusterState, _ call: Invocation, limit: Duration
    ) async throws {
        var environment = call.context.environment
        environment["MUSTER_NODE"] = node.text
        environment["MUSTER_CLUSTER"] = state.id.text
        environment["MUSTER_ADDRESS"] = state.nodes[node]?.address ?? ""
        let nothing = open("/dev/null", O_RDONLY | O_CLOEXEC)
        defer { close(nothing) }
        let process: pid_t
        do throws(ChildProcess.Problem) {
            // Standard output is reserved for the result of this command.
            process = try ChildProcess.start(
                [path.contains("/") ? path : "./" + path],
                environment: environment.map { "\($0)=\($1)" },
                streams: (nothing, STDERR_FILENO, STDERR_FILENO), in: .group)
        } catch {
            throw ClusterUpgrade.Obstacle("\(path) could not be started: \(error.description)")
        }
        running.store(process, ordering: .sequentiallyConsistent)
        defer { running.store(0, ordering: .sequentiallyConsistent) }
        let end = ContinuousClock.now + limit
        var status: Int32 = 0
        var ended = waitpid(process, &status, WNOHANG)
        while ended == 0 {
            if ContinuousClock.now >= end {
                kill(-process, SIGKILL)
                waitpid(process, &status, 0)
                throw ClusterUpgrade.Obstacle(
                    "\(path) did not end within \(Messages.length(limit))")
            }
            try await Task.sleep(for: .milliseconds(50))
            ended = waitpid(process, &status, WNOHANG)
        }
        // If the parent of this process ignores SIGCHLD, the system keeps no exit code.
        if ended < 0 { throw ClusterUpgrade.Obstacle("the exit code of \(path) is not known") }
        // The low bits of the status contain the signal, and the bits above them the exit code.
        let (signal, code) = (status & 0x7F, status >> 8 & 0xFF)
        if signal != 0 { throw ClusterUpgrade.Obstacle("\(path) was stopped by signal \(signal)") }
        if code != 0 { throw ClusterUpgrade.Obstacle("\(path) ended with exit code \(code)") }
    }
}
