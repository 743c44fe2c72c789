internal import Glibc
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Runs hooks for simulated nodes, with the environment and the input that an agent would give.
///
/// All nodes of the check have their data in one new folder. The processes that their hooks leave
/// running are found by the variable `MUSTER_DATA`.
struct HookBench: Sendable {
    static let cluster = ClusterID(unchecked: "check")

    let hooks: HookFolder
    /// The folder of the check.
    let folder: String
    /// The time limit of a program.
    let limit: Duration
    /// How many ports in a row each server gets.
    let ports: Int
    /// The engine's ids, as the nodes have reported them.
    var ids = SortedMap<NodeID, [Inventory.MemberID]>()

    func surroundings(of node: CheckedNode, among members: [CheckedNode]) -> Surroundings {
        var known = Surroundings(
            own: NodeIdentity(node: node.name, store: node.store, start: Incarnation(1)), ids: ids)
        for member in members { known.members[member.name] = member.address }
        return known
    }

    /// Runs the program for a command.
    ///
    /// - Parameters:
    ///   - hook: the kind of command; nil: that of `action`.
    ///   - node: the node beside whose server the program runs.
    ///   - members: the members of the group.
    ///   - killedAfter: when the program is killed; nil: only if it exceeds a limit.
    /// - Throws: why the program may not be run.
    /// - Returns: nil if there is no program.
    func run(
        _ action: Command.Action, as hook: String? = nil, in group: GroupReport?,
        of subject: CheckedNode, on node: CheckedNode, members: [CheckedNode],
        killedAfter: Duration? = nil
    ) async throws(LocalProblem) -> HookTrial? {
        let work = work(action, in: group, of: subject, on: node, members: members)
        guard
            let call = try HookCall(
                work, in: hooks, data: node.data, view: group?.view, as: hook)
        else { return nil }
        return await run(
            hook ?? action.name, call.program, call.variables + HookCall.own(node.address),
            call.input, killedAfter: killedAfter)
    }

    private func work(
        _ action: Command.Action, in group: GroupReport?, of subject: CheckedNode,
        on node: CheckedNode, members: [CheckedNode]
    ) -> Work {
        let executor = NodeIdentity(node: node.name, store: node.store, start: Incarnation(1))
        let id = CommandID(
            sequence: SequenceNumber(Self.next()), index: 0, prefix: .random(in: 0 ... .max))
        let command = Command(
            action: action, group: group?.group, node: subject.name, store: subject.store,
            executor: executor, require: nil,
            notAfter: Timestamp(milliseconds: SystemClock.wallMilliseconds()) + limit, attempt: 1)
        var work = Work(cluster: Self.cluster, id: id, command: command, address: subject.address)
        work.memberID = ids[subject.name]?.first?.id
        for member in members { work.members[member.name] = member.address }
        return work
    }

    /// Runs the program `checkStop`.
    ///
    /// - Parameter action: the command that makes the server go; nil for a restart.
    func checkStop(
        _ program: String, _ action: Command.Action?, in group: GroupReport?,
        of subject: CheckedNode, on node: CheckedNode, members: [CheckedNode]
    ) async -> HookTrial {
        let command = action.map { work($0, in: group, of: subject, on: node, members: members) }
        let check = StopCheck(
            outage: PlannedOutage(of: subject.name, by: command),
            known: surroundings(of: node, among: members))
        let variables =
            HookCall.of(check, data: node.data) + ["MUSTER_CLUSTER=\(Self.cluster)"]
            + HookCall.own(node.address)
        return await run(StopCheck.name, program, variables, [], killedAfter: nil)
    }

    /// Runs the program `observe`.
    func observe(_ node: CheckedNode, among members: [CheckedNode]) async throws(LocalProblem)
        -> HookTrial?
    {
        guard let program = try hooks.program("observe") else { return nil }
        let variables =
            HookCall.ofObservation(data: node.data, surroundings(of: node, among: members)) + [
                "MUSTER_CLUSTER=\(Self.cluster)",
                "MUSTER_NODE=\(node.name)",
            ]
            + HookCall.own(node.address)
        return await run("observe", program, variables, [], killedAfter: nil)
    }

    private static let last = Mutex<UInt64>(0)
    private static func next() -> UInt64 {
        last.withLock { last in
            last += 1
            return last
        }
    }

    private func run(
        _ hook: String, _ program: String, _ variables: [String], _ input: [UInt8],
        killedAfter: Duration?
    ) async -> HookTrial {
        let variables = variables + ["MUSTER_CHECK=1"]
        let lines = Mutex<[String]>([])
        let progress = Mutex(HookProgress())
        let start = ContinuousClock.now
        let isCopy = hook == "syncGroup"
        let limit = hook == StopCheck.name ? min(limit, StopCheck.timeMax) : limit
        let isCancelled = Latch()
        let run = HookRun(
            program: program, environment: variables, input: input, timeMax: limit, isCopy: isCopy,
            // The data of the check is tiny.
            copyMax: limit * 2,
            isAbandoned: {
                killedAfter.map { ContinuousClock.now >= start + $0 } ?? false || isCancelled.isOpen
            },
            onLine: { line in
                // A copy may write any number of lines.
                lines.withLock { lines in
                    if isCopy { lines = [] }
                    lines.append(line)
                }
                return progress.withLock { $0.take(line) } != nil
            })
        let result = await withTaskCancellationHandler {
            await BlockingThread.run(run.run)
        } onCancel: {
            isCancelled.open()
        }
        return HookTrial(
            hook: hook, program: program, variables: variables,
            input: String(decoding: input, as: UTF8.self), end: result.end,
            lines: lines.withLock { $0 }, errors: result.said, duration: .now - start, limit: limit)
    }
}

// MARK: The folder and its processes

extension HookBench {
    /// How long to wait for an effect.
    var patience: Duration { min(limit, .seconds(30)) }

    func pause() async {
        // Nobody cancels a check without ending its process.
        try? await Task.sleep(for: .milliseconds(200))
    }

    /// The agent's own files in a data directory, which hooks must leave there.
    static let agentFiles = ["muster-journal", "muster-lock", "muster-node"]

    /// Creates the data directory of a node, with files like those of an agent.
    func makeNode(_ name: String) throws(LocalProblem) -> CheckedNode {
        guard let address = FreeAddress.find(ports: ports) else {
            throw LocalProblem("this machine has no \(ports) free ports in a row")
        }
        let data = folder + "/" + name
        try LocalFile.makeFolder(data)
        for file in Self.agentFiles {
            try LocalFile.open(data + "/" + file).write(Array("check\n".utf8), at: 0)
        }
        return CheckedNode(name: NodeID(unchecked: name), address: address, data: data)
    }

    /// The processes that the node's hooks have left running.
    func processes(of node: CheckedNode) -> [pid_t] {
        ProcessTable.processes { $0.contains("MUSTER_DATA=" + node.data) }
    }

    /// Ends everything that hooks have left running for the nodes in the folder.
    func end() async {
        let start = ContinuousClock.now
        while true {
            let left = ProcessTable.processes { variables in
                variables.contains { $0.hasPrefix("MUSTER_DATA=" + folder + "/") }
            }
            if left.isEmpty || .now - start > .seconds(10) { return }
            for process in left { kill(process, SIGKILL) }
            try? await Task.sleep(for: .milliseconds(20))  // as above
        }
    }
}
