internal import Foundation
internal import MusterLog
internal import MusterModel
internal import MusterSQLite
internal import MusterTools

/// Measures the processor time of `muster` on a staged log whose nodes go on sending heartbeats.
/// All times are in milliseconds. Queries and scrapes have to come before managers and agents,
/// which change the log.
struct ProgramMeter {
    let program: String
    let staged: StagedLog

    private static let rounds = 3

    private var logOption: [String] { ["--log", staged.log.url] }

    /// The least value of each meter. They take turns, so that a change in the speed of the machine
    /// affects all of them.
    static func inTurns(
        _ meters: [ProgramMeter], rounds: Int, _ measure: (ProgramMeter) async throws -> Double
    )
        async throws -> [Double]
    {
        var least = meters.map { _ in Double.infinity }
        for _ in 0..<rounds {
            for (index, meter) in meters.enumerated() {
                least[index] = min(least[index], try await measure(meter))
            }
        }
        return least
    }

    /// One run of a command.
    ///
    /// - Throws: if its output lacks `text`, or its exit code is not one of `codes`.
    func query(_ words: String..., expecting text: String?, codes: Set<Int32> = [0]) async throws
        -> Double
    {
        try await staged.keepUp()
        let (seconds, out) = try await Tool.timed([program] + words + logOption, codes: codes)
        if let text, !out.contains(text) {
            throw BenchmarkFailure("\(words) does not say \(text): \(out.suffix(2000))")
        }
        return seconds * 1000
    }

    /// The best of several scrapes of `muster serve`.
    func scrape() async throws -> Double {
        try await serving(["metrics"], expecting: "muster_cluster_groups{")
    }

    /// The requests with which the console refreshes the page of a cluster.
    func consolePage(of cluster: ClusterID) async throws -> Double {
        let queries = ["status?", "nodes?lag=true&", "groups?", "removals?", "changes?"]
        return try await serving(
            queries.map { "api/v1/\($0)cluster=\(cluster.text)" }, expecting: "\"n0\"")
    }

    private func serving(_ paths: [String], expecting line: String) async throws -> Double {
        let server = try Tool([program, "serve", "--listen", "127.0.0.1:0"] + logOption)
        defer { server.signal(SIGKILL); server.wait() }
        // The server listens before it has read the log.
        _ = try await start(of: server) {
            (try? await server.scrape(paths, expecting: line)) != nil
        }
        return try await best {
            // The server reuses an answer for less than a second.
            try await Task.sleep(for: .seconds(1))
            return try await server.scrape(paths, expecting: line)
        }
    }

    /// The start of a manager that takes over, and its memory afterwards.
    func newManager() async throws -> (milliseconds: Double, megabytes: Double) {
        try await staged.handOver()
        let manager = try ManagerProcess(program, log: staged.log.url)
        defer { manager.kill() }
        let milliseconds = try await start(of: manager.process) { manager.works }
        return (milliseconds, manager.residentBytes / 1e6)
    }

    /// The start of the agent of a new node, without the time of its hooks.
    func newAgent(in cluster: ClusterID) async throws -> Double {
        try await staged.handOver()
        let hooks = staged.path + "-hooks"
        let observe = "#!/bin/sh\necho '{\"blank\":true,\"list\":[],\"groups\":[]}'\n"
        try FileManager.default.createDirectory(
            atPath: hooks, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700]
        )
        try observe.write(toFile: hooks + "/observe", atomically: false, encoding: .utf8)
        chmod(hooks + "/observe", 0o700)

        let events = TopicPartition(.events, 0)
        let end = try await staged.log.range(of: events).upperBound
        let node = ["--cluster", cluster.text, "--node", "new", "--data", staged.path + "-data"]
        let agent = try Tool([program, "agent", "--hooks", hooks] + node + logOption)
        defer { agent.signal(SIGKILL); agent.wait() }
        return try await start(of: agent) {
            try await staged.log.range(of: events).upperBound > end
        }
    }

    private func best(_ seconds: () async throws -> Double) async throws -> Double {
        var best = Double.infinity
        for _ in 0..<Self.rounds {
            try await staged.keepUp()
            best = min(best, try await seconds())
        }
        return best * 1000
    }

    /// A program has started when it is ready, and has then used less than 5 % of a core for a
    /// second. So the reading that it does in the background counts too.
    private func start(of tool: Tool, isReady: () async throws -> Bool) async throws -> Double {
        let deadline = ContinuousClock.now + .seconds(300)
        while .now < deadline {
            let (wasReady, before) = (
                try await isReady(), ManagerProcess.processorSeconds(of: tool)
            )
            try await staged.keepUp()
            try await Task.sleep(for: wasReady ? .seconds(1) : .milliseconds(50))
            let used = ManagerProcess.processorSeconds(of: tool)
            guard tool.isRunning else { break }
            if wasReady, used - before < 0.05 { return used * 1000 }
        }
        throw BenchmarkFailure("a program does not come to rest: \(tool.err.suffix(2000))")
    }
}
