internal import Foundation

/// The processor time and the memory of `muster members --since` over a whole journal.
///
/// The short and the long journal have the same members. So the memory is equal if the command
/// keeps only its rows.
struct MembersReportBenchmark {
    /// Writes the logs.
    let logs: QueryBenchmark
    let rounds: Int

    private static let nodeCount = 100

    func benchmark(count: Int) -> Benchmark {
        let time = "members --since over \(count) decisions, beside replay"
        let memory = "members --since: memory, beside a quarter of the decisions"
        return Benchmark(time, memory) {
            let short = try await logs.fill(
                "members-short", nodes: Self.nodeCount, further: count / 4)
            let long = try await logs.fill("members-long", nodes: Self.nodeCount, further: count)
            var megabytes = 0.0
            let ofTime = try await Figure.median(ofRounds: rounds) {
                let cost = try await report(on: long)
                let replay = try await CommandCost(
                    of: logs.program, "replay", "--log", "sqlite:\(long)")
                megabytes = max(megabytes, cost.megabytes)
                return Figure(
                    time, cost.processorMilliseconds, "ms", baseline: replay.processorMilliseconds,
                    wanted: .atMost(1.5))
            }
            let ofMemory = Figure(
                memory, megabytes, "MB", baseline: try await report(on: short).megabytes,
                wanted: .atMost(1.2))
            for path in [short, long] { try FileManager.default.removeItem(atPath: path) }
            return [ofTime, ofMemory]
        }
    }

    private func report(on path: String) async throws -> CommandCost {
        let cost = try await CommandCost(
            of: logs.program, "members", "--since", "2000-01-01", "-o", "csv", "--log",
            "sqlite:\(path)")
        let rows = cost.output.split(whereSeparator: \.isNewline).count - 1
        guard rows == Self.nodeCount else {
            throw BenchmarkFailure(
                "muster members lists \(rows) of \(Self.nodeCount) members: "
                    + cost.output.prefix(2000))
        }
        return cost
    }
}
