import Glibc
import MusterAgent
import MusterLog
import MusterModel
import MusterRuntime
import MusterTesting
import Testing

/// Processes that a killed agent has left running. The next agent of the node ends them.
@Suite(.timeLimit(.minutes(30)))
struct HookLeftoversTests {
    /// Starts a process like that of a hook. If it is stubborn, it ignores SIGTERM.
    private func leftover(
        _ data: String, action: String, isStubborn: Bool = false,
        command: Int = 7,
        in company: ChildProcess.Company = .group
    ) throws -> pid_t {
        let text = isStubborn ? "trap '' TERM; while :; do sleep 0.1; done" : "sleep 6000; :"
        return try ChildProcess(
            ["/bin/sh", "-c", text],
            environment: [
                "PATH=/usr/bin:/bin", "MUSTER_COMMAND=\(command):0:0000000000000007",
                "MUSTER_ACTION=" + action, "MUSTER_DATA=" + data,
            ], streams: (.nothing, .nothing, .nothing), in: company
        ).id
    }

    /// Whether the process has ended. This process is its parent and must wait for it.
    private func hasEnded(_ process: pid_t) -> Bool {
        var status: Int32 = 0
        return waitpid(process, &status, WNOHANG) == process
    }

    /// A child that nobody waits for would hang the exit tests of Swift Testing in this process.
    private func end(_ process: pid_t) {
        kill(-process, SIGKILL)
        waitpid(process, nil, 0)
    }

    @Test func `an agent ends remaining hooks of its node, but no server that a hook has started`()
        async throws
    {
        try await TemporaryFolder.with { folder in
            let data = folder.path + "/n1"
            let log = MemoryLog(MemoryStore { .zero })
            try await log.createTopics(TopicSettings.standard(partitions: 1))
            let agent = Agent(
                log: log, settings: AgentSettings(cluster: AgentWorld.cluster),
                folder: try NodeFolder(data, cluster: AgentWorld.cluster, node: AgentWorld.node),
                executor: HookExecutor(folder: try HookFolder(folder.path), data: data),
                logger: .silent)
            let unfinished = AgentNote.began(
                CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7),
                executor: NodeIdentity(
                    AgentWorld.node, store: Identifier(high: 1, low: 1), start: Incarnation(1)),
                action: "syncGroup", notAfter: .zero)
            _ = try LocalFile.replace(data + "/muster-journal", with: SummedLine.encode(unfinished))
            let copy = try leftover(data, action: "syncGroup")
            let copyingServer = try leftover(data, action: "syncGroup", in: .session)
            let ofFinishedCopy = try leftover(data, action: "syncGroup", command: 6)
            let change = try leftover(data, action: "addMember")
            let stubborn = try leftover(data, action: "prepareNode", isStubborn: true)
            let server = try leftover(data, action: "startMember")
            let restarted = try leftover(data, action: "addMember", in: .session)
            let neighbour = try leftover(folder.path + "/n11", action: "syncGroup")
            let servers = [server, restarted, copyingServer, ofFinishedCopy]
            defer { for process in servers + [neighbour] { end(process) } }
            // Directly after its start, a process does not show its variables yet.
            try await eventually("the processes can be found") {
                let found = ProcessTable.processes { $0.contains("MUSTER_DATA=" + data) }
                return Set(found).isSuperset(of: [copy, change, stubborn] + servers)
            }
            let work = Task { try await agent.run() }
            var left: Set = [copy, change, stubborn]
            try await eventually("the hooks have ended") {
                left = left.filter { !hasEnded($0) }
                return left.isEmpty
            }
            #expect(!servers.contains(where: hasEnded) && !hasEnded(neighbour))
            work.cancel()
            try await work.value
        }
    }
}
