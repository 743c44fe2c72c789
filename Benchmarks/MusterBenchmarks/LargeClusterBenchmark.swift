internal import Foundation
internal import MusterAgent
internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterSQLite
internal import MusterTools

/// What one cluster with many groups costs: a real manager, a real `muster serve`, and a real agent for each
/// node, with the default intervals.
struct LargeClusterBenchmark {
    /// The file of its log, in a directory that the caller removes.
    let path: String
    let program: String
    let nodeCount: Int
    let groupCount: Int
    /// For how long the cluster is measured at rest. It rests as long before.
    let rest: Duration
    /// How many times as often as usual the agents observe, to shorten a run that only checks the work.
    let haste: Int

    /// All times are processor time.
    struct Costs {
        var statusSeconds = 0.0
        var groupsSeconds = 0.0
        var scrapeSeconds = 0.0
        var heartbeatBytesPerSecond = 0.0
        /// The part of a core.
        var managerAtRest = 0.0
        var secondsPerMove = 0.0
        var journalBytesPerMove = 0.0
    }

    private static let cluster = ClusterID(unchecked: "large")

    func measure() async throws -> Costs {
        let manager = try ManagerProcess(program, log: "sqlite:\(path)")
        defer { manager.stop() }
        try await manager.until("works on partition 0")
        let log = try await SQLiteLog.open(path: path)
        let folders = try (0..<nodeCount).map { number in
            let node = NodeID(unchecked: "n\(100 + number)")
            return try NodeFolder("\(path)-\(node)", cluster: Self.cluster, node: node)
        }
        let engine = InstantEngine(nodes: folders.map(\.mark.identity), groupCount: groupCount)
        var settings = AgentSettings(cluster: Self.cluster)
        settings.observationInterval /= haste
        let costs = try await withThrowingTaskGroup(of: Void.self) { tasks in
            for (number, folder) in folders.enumerated() {
                let agent = Agent(
                    log: log, settings: settings, folder: folder,
                    executor: InstantEngine.Node(engine: engine, node: folder.mark.identity.node),
                    logger: Logger(level: .error))
                // Real agents do not all speak at the same moment.
                let delay = settings.observationInterval * number / nodeCount
                tasks.addTask {
                    try await Task.sleep(for: delay)
                    try await agent.run()
                }
            }
            defer { tasks.cancelAll() }
            return try await measure(manager, log, engine)
        }
        await log.close()
        return costs
    }

    private func measure(_ manager: ManagerProcess, _ log: SQLiteLog, _ engine: InstantEngine)
        async throws -> Costs
    {
        let founded = ContinuousClock.now + .seconds(120)
        while try await !knowsAllGroups() {
            if .now > founded { throw BenchmarkFailure("the groups do not become known") }
            try await Task.sleep(for: .seconds(1))
        }
        try await muster(
            "configure", "--replicas", "3", "--stabilization", "1s", "--trust-delay", "1s")
        let server = try Tool([
            program, "serve", "--log", "sqlite:\(path)", "--listen", "127.0.0.1:0",
        ])
        defer { server.signal(SIGKILL); server.wait() }
        try await Task.sleep(for: rest)
        var costs = Costs()
        (costs.managerAtRest, costs.heartbeatBytesPerSecond) = try await atRest(manager, log)
        costs.statusSeconds = try await best { try await muster("status") }
        costs.groupsSeconds = try await best { try await muster("groups") }
        costs.scrapeSeconds = try await best { try await scrape(server) }
        let (node, began) = (NodeID(unchecked: "n100"), ContinuousClock.now)
        let moves = Double(engine.replicaCount(of: node))
        let (worked, decided) = (manager.processorSeconds, try await end(of: .journal, log))
        try await muster("drain", node.text, "--no-wait")
        while engine.replicaCount(of: node) > 0 {
            if .now - began > .seconds(900) { throw BenchmarkFailure("the drain does not end") }
            try await Task.sleep(for: .milliseconds(200))
        }
        let anyway = costs.managerAtRest * ((.now - began) / .seconds(1))
        costs.secondsPerMove = max(0, manager.processorSeconds - worked - anyway) / moves
        costs.journalBytesPerMove = try await bytes(of: .journal, from: decided, log) / moves
        return costs
    }

    private func atRest(_ manager: ManagerProcess, _ log: SQLiteLog) async throws -> (
        Double, Double
    ) {
        let (worked, began) = (manager.processorSeconds, ContinuousClock.now)
        let heard = try await end(of: .heartbeats, log)
        try await Task.sleep(for: rest)
        let (used, seconds) = (manager.processorSeconds - worked, (.now - began) / .seconds(1))
        return (used / seconds, try await bytes(of: .heartbeats, from: heard, log) / seconds)
    }

    private func knowsAllGroups() async throws -> Bool {
        let tool = try await Tool.finished([
            program, "clusters", "-o", "json", "--log", "sqlite:\(path)",
        ])
        return tool.out.contains(try Regex("\"groups\": ?\(groupCount)\\b"))
    }

    private func best(_ seconds: () async throws -> Double) async throws -> Double {
        var best = Double.infinity
        for _ in 0..<3 { best = min(best, try await seconds()) }
        return best
    }

    // MARK: Programs

    /// - Returns: its processor time.
    /// - Throws: if the exit code is not 0, so also if `status` finds a problem.
    @discardableResult
    private func muster(_ words: String...) async throws -> Double {
        try await Tool.timed([program] + words + ["--log", "sqlite:\(path)"]).seconds
    }

    private func scrape(_ server: Tool) async throws -> Double {
        try await server.scrape(
            expecting: "muster_cluster_groups{cluster=\"large\"} \(groupCount)\n")
    }

    // MARK: The log

    private func end(of topic: Topic, _ log: SQLiteLog) async throws -> Offset {
        try await log.range(of: TopicPartition(topic, 0)).upperBound
    }

    /// The bytes of the keys, headers and values from an offset on.
    private func bytes(of topic: Topic, from start: Offset, _ log: SQLiteLog) async throws -> Double
    {
        var bytes = 0
        let range = start..<(try await end(of: topic, log))
        try await log.eachBatch(of: TopicPartition(topic, 0), in: range) { batch in
            for index in batch.indices where range.contains(batch[index].offset) {
                bytes += (batch[index].key?.count ?? 0) + (batch[index].value?.count ?? 0)
                batch.eachHeader(at: index) { bytes += $0.count + ($1?.count ?? 0) }
            }
        }
        return Double(bytes)
    }
}
