internal import Foundation
internal import MusterAgent
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterRemote
internal import MusterRuntime
internal import MusterSQLite
internal import MusterTools
internal import MusterWire

/// What a SQLite log costs over HTTPS. Each node has its own credential and connections.
struct ServedBenchmark {
    let directory: String
    let program: String
    let divisor: Int

    private static let latency = "HTTPS: event to command, p50"
    private static let flooded = "HTTPS: heartbeat beside a flood, p99"
    private static let nodes = (0..<5).map { NodeID(unchecked: "n\($0)") }
    private static let serving = ["--serve-log", "127.0.0.1:0"]

    private var clusterCount: Int { max(1, 200 / divisor) }

    private var costs: [String] {
        ["processor", "memory"].map {
            "HTTPS: \($0) of the server, \(clusterCount * Self.nodes.count) agents"
        }
    }

    var all: [Benchmark] {
        [
            Benchmark(Self.latency, measure: eventToCommand),
            Benchmark(Self.flooded, measure: besideFlood), Benchmark(costs, measure: manyAgents),
        ]
    }

    // MARK: From an event to its command

    /// Nodes join one after the other: one through the manager's server, the next through the file.
    private func eventToCommand() async throws -> [Figure] {
        let path = "\(directory)/served.db"
        let manager = try ManagerProcess(program, log: "sqlite:\(path)", options: Self.serving)
        defer { manager.stop() }
        try await manager.until("works on partition 0")
        let log = try await SQLiteLog.open(path: path)
        let services = (0..<max(4, 600 / divisor)).map { SampleService($0) }
        let clients = try await ServedClients(
            of: path, clusters: services.map(\.cluster), nodes: Array(Self.nodes[...1]))
        for service in services {
            let founding = [service.configured, service.founded, service.observed(isSoft: false)]
            for record in founding { _ = try await log.append(record) }
        }
        try await ServedClients.wait("the groups are known") {
            try await clusters(log).count { !$0.groups.isEmpty } == services.count
        }
        var (direct, served): ([Double], [Double]) = ([], [])
        for (index, service) in services.enumerated() {
            for record in service.signs { _ = try await log.append(record) }
            if index.isMultiple(of: 2) {
                direct.append(try await microseconds(service, from: log, to: log))
                continue
            }
            let leader = try await clients.connect(Self.nodes[0], of: service.cluster)
            let newcomer = try await clients.connect(Self.nodes[1], of: service.cluster)
            served.append(try await microseconds(service, from: newcomer, to: leader))
            for client in [leader, newcomer] { await client.close() }
        }
        await log.close()
        return [
            Figure(
                Self.latency, served.sorted()[served.count / 2], "µs",
                baseline: direct.sorted()[direct.count / 2], wanted: .atMost(2))
        ]
    }

    /// From before the event is sent until the waiting executor has its command.
    private func microseconds(
        _ service: SampleService, from newcomer: any EventLog, to leader: any EventLog
    ) async throws -> Double {
        let commands = TopicPartition(.commands, 0)
        return try await leader.withReader { reader in
            reader.assign(commands, from: try await leader.range(of: commands).upperBound)
            _ = try await reader.next(max: 1, waitingUpTo: .zero)
            async let arrival = Self.command(for: service.cluster, reader)
            try await Task.sleep(for: .milliseconds(10))
            let (event, began) = (service.joined, ContinuousClock.now)
            _ = try await newcomer.append(event)
            return (try await arrival - began) / .microseconds(1)
        }
    }

    private static func command(for cluster: ClusterID, _ reader: any LogReader) async throws
        -> ContinuousClock.Instant
    {
        let deadline = ContinuousClock.now + .seconds(120)
        while .now < deadline {
            for batch in try await reader.next(max: 64, waitingUpTo: .seconds(10))
            where batch.indices.contains(where: {
                batch.record(at: $0).key == Array(cluster.text.utf8)
            }) {
                return .now
            }
        }
        throw BenchmarkFailure("no command for \(cluster)")
    }

    // MARK: One bad client

    /// The target is a tenth of the time between two heartbeats.
    private func besideFlood() async throws -> [Figure] {
        let (path, good, bad) = ("\(directory)/flooded.db", SampleService(0), SampleService(1))
        let manager = try ManagerProcess(program, log: "sqlite:\(path)", options: Self.serving)
        defer { manager.stop() }
        let clients = try await ServedClients(
            of: path, clusters: [good.cluster, bad.cluster], nodes: [Self.nodes[0]])
        let log = try await clients.connect(Self.nodes[0], of: good.cluster)
        let event = CloudEvent(id: "1", source: "/flood", type: MessageType.heartbeat.name)
            .structuredForm(value: bad.heartbeat(0).value ?? [])
        let batch = JSONWriter.document { $0.array(of: 0..<256) { writer, _ in writer.raw(event) } }
        try Data(batch).write(to: URL(filePath: path + ".json"))
        let flood = try clients.flood(
            with: path + ".json", as: Self.nodes[0], of: bad.cluster, path)
        defer { flood.signal(SIGKILL); flood.wait() }
        try await ServedClients.wait("the flood meets its limit") { flood.err.contains("429") }
        var times: [Double] = []
        for count in 0..<max(5, 200 / divisor) {
            try await Task.sleep(for: .milliseconds(25))
            let began = ContinuousClock.now
            _ = try await log.append(good.heartbeat(count))
            times.append((.now - began) / .milliseconds(1))
        }
        await log.close()
        guard flood.isRunning else { throw BenchmarkFailure("the flood has ended") }
        let slow = times.sorted()[times.count * 99 / 100]
        return [Figure(Self.flooded, slow, "ms", baseline: 300, wanted: .atMost(1))]
    }

    // MARK: Many agents

    /// Real agents with the default intervals, in clusters of five, at `muster serve`.
    private func manyAgents() async throws -> [Figure] {
        var files = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &files)
        files.rlim_cur = files.rlim_max
        setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &files)
        let path = "\(directory)/agents.db"
        let manager = try ManagerProcess(program, log: "sqlite:\(path)", partitions: 4)
        defer { manager.stop() }
        try await manager.until("works on partition")
        let server = try Tool([program, "serve", "--log", "sqlite:\(path)"] + Self.serving)
        defer { server.signal(SIGKILL); server.wait() }
        let names = (0..<clusterCount).map { ClusterID(unchecked: "c\($0)") }
        let clients = try await ServedClients(of: path, clusters: names, nodes: Self.nodes)
        return try await withThrowingTaskGroup(of: Void.self) { tasks in
            defer { tasks.cancelAll() }
            for cluster in names {
                let agents = try await InstantEngine.agents(
                    Self.nodes, of: cluster, groupCount: 3, in: directory
                ) {
                    (try await clients.connect($0, of: cluster), isOwn: true)
                }
                for agent in agents {
                    tasks.addTask { try await agent.run() }
                    try await Task.sleep(for: .milliseconds(6))
                }
            }
            return try await costs(of: server, at: path)
        }
    }

    private func costs(of server: Tool, at path: String) async throws -> [Figure] {
        let (log, rest) = (try await SQLiteLog.open(path: path), Duration.seconds(30) / divisor)
        func areAllUp() async throws -> Bool {
            let up = try await clusters(log).flatMap(\.nodes.values).count { $0.liveness == .up }
            return up == clusterCount * Self.nodes.count
        }
        try await ServedClients.wait("all agents are up", areAllUp)
        try await Task.sleep(for: rest)
        let (worked, began) = (ManagerProcess.processorSeconds(of: server), ContinuousClock.now)
        try await Task.sleep(for: rest)
        let used = ManagerProcess.processorSeconds(of: server) - worked
        let share = used / ((.now - began) / .seconds(1))
        let bytes = ManagerProcess.residentBytes(of: "\(server.process)")
        guard try await areAllUp() else { throw BenchmarkFailure("some agents are not heard") }
        await log.close()
        return [
            Figure(costs[0], share * 100, "% of a core", baseline: 25, wanted: .atMost(1)),
            Figure(costs[1], bytes / 1e6, "MB", baseline: 150, wanted: .atMost(1)),
        ]
    }

    private func clusters(_ log: SQLiteLog) async throws -> [ClusterState] {
        try await ProjectionLoader().load(log).clusters
    }
}
