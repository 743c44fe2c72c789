internal import Foundation
internal import MusterAgent
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterRemote
internal import MusterSQLite
internal import MusterTools

/// The bytes that a SQLite log at rest writes to its disk, as the kernel counts them: a real
/// manager, and real agents with the default intervals.
struct DiskWritesBenchmark {
    let directory: String
    let program: String
    let divisor: Int

    var all: [Benchmark] {
        [
            benchmark(clusters: 1, size: 3, target: 1),
            benchmark(clusters: max(1, 20 / divisor), size: 5, target: 10),
        ]
    }

    private func benchmark(clusters: Int, size: Int, target: Double) -> Benchmark {
        let names = ["directly", "over HTTPS"].map {
            "written at rest, \(clusters * size) nodes, \($0)"
        }
        let nodes = (0..<size).map { NodeID(unchecked: "n\($0)") }
        let clusters = (0..<clusters).map { ClusterID(unchecked: "c\($0)") }
        return Benchmark(names, alias: "years") {
            async let served = gigabytesPerDay(clusters, nodes, isServed: true)
            let direct = try await gigabytesPerDay(clusters, nodes, isServed: false)
            return zip(names, [direct, try await served]).map {
                Figure($0, $1, "GB/day", baseline: target, wanted: .atMost(1))
            }
        }
    }

    private func gigabytesPerDay(_ clusters: [ClusterID], _ nodes: [NodeID], isServed: Bool)
        async throws -> Double
    {
        let path = "\(directory)/rest-\(nodes.count)-\(isServed ? "served" : "direct").db"
        let manager = try ManagerProcess(
            program, log: "sqlite:\(path)", options: isServed ? ["--serve-log", "127.0.0.1:0"] : [])
        defer { manager.stop() }
        try await manager.until("works on partition 0")
        var options = SQLiteLog.Options()
        // Only the manager deletes old records, so that it is clear whose bytes these are.
        options.upkeepInterval = .seconds(86_400)
        let log = try await SQLiteLog.open(path: path, options: options)
        // Then heartbeats are deleted as fast as they come, as in a log that is older than an hour.
        try await log.createTopics([
            TopicSettings(.heartbeats, partitions: 1, cleanup: .delete(retention: .seconds(30)))
        ])
        let clients =
            isServed ? try await ServedClients(of: path, clusters: clusters, nodes: nodes) : nil
        let count = clusters.count * nodes.count
        let rate = try await withThrowingTaskGroup(of: Void.self) { tasks in
            defer { tasks.cancelAll() }
            for cluster in clusters {
                let agents = try await InstantEngine.agents(
                    nodes, of: cluster, groupCount: nodes.count - 2, in: path + "-nodes"
                ) { node in
                    guard let clients else { return (log, isOwn: false) }
                    return (try await clients.connect(node, of: cluster), isOwn: true)
                }
                for agent in agents {
                    // Real agents do not all speak at the same moment.
                    let delay = Duration.seconds(Double.random(in: 0..<6)) / divisor
                    tasks.addTask {
                        try await Task.sleep(for: delay)
                        try await agent.run()
                    }
                }
            }
            try await ServedClients.wait("all agents are up") { try await upCount(log) == count }
            let writers = ["\(manager.process.process)"] + (isServed ? [] : ["self"])
            let rate = try await bytesPerSecond(of: writers)
            guard try await upCount(log) == count else {
                throw BenchmarkFailure("some agents are not heard")
            }
            return rate
        }
        await log.close()
        return rate * 86_400 / 1e9
    }

    /// Waits for the first round of upkeep, and measures two more.
    private func bytesPerSecond(of processes: [String]) async throws -> Double {
        let round = SQLiteLog.Options().upkeepInterval / divisor
        try await Task.sleep(for: round)
        let (before, began) = (try processes.map(writtenBytes).reduce(0, +), ContinuousClock.now)
        try await Task.sleep(for: round * 2)
        let bytes = try processes.map(writtenBytes).reduce(0, +) - before
        return bytes / ((.now - began) / .seconds(1))
    }

    private func writtenBytes(by process: String) throws -> Double {
        let counts = try String(contentsOfFile: "/proc/\(process)/io", encoding: .utf8)
        guard let match = counts.firstMatch(of: /\nwrite_bytes: ([0-9]+)/),
            let bytes = Double(match.1)
        else {
            throw BenchmarkFailure("the kernel does not count written bytes")
        }
        return bytes
    }

    private func upCount(_ log: SQLiteLog) async throws -> Int {
        try await ProjectionLoader().load(log).clusters.flatMap(\.nodes.values).count {
            $0.liveness == .up
        }
    }
}
