internal import Foundation

/// The time and the memory of `muster backup`, and of `muster restore` to a new SQLite file.
struct BackupBenchmark {
    /// Writes the logs, and checks the restored ones.
    let logs: QueryBenchmark

    private struct Costs {
        let replay: CommandCost
        let backup: CommandCost
        let restore: CommandCost
        /// A durable copy of the restored file with `dd`. No restore can write it much faster.
        let plainCopy: CommandCost
    }

    func benchmark(count: Int) -> Benchmark {
        let names = [
            "backup of \(count) decisions", "restore of \(count) decisions",
            "restore: a plain copy of its file alone",
            "backup: memory, beside a quarter of the decisions",
            "restore: memory, beside a quarter of the decisions",
        ]
        return Benchmark(names) {
            let (part, all) = (try await costs(count / 4), try await costs(count))
            let times = zip(names, [all.backup, all.restore, all.plainCopy]).map { name, cost in
                Figure(
                    name, cost.milliseconds, "ms", baseline: all.replay.milliseconds,
                    wanted: .atMost(2))
            }
            let memory = zip(names.suffix(2), [\Costs.backup, \.restore]).map { name, command in
                Figure(
                    name, all[keyPath: command].megabytes, "MB",
                    baseline: part[keyPath: command].megabytes, wanted: .atMost(1.2))
            }
            return times + memory
        }
    }

    private func costs(_ count: Int) async throws -> Costs {
        let path = try await logs.fill("backup-\(count)", nodes: 100, further: count)
        let (file, restored, copy) = (path + ".backup", path + ".restored", path + ".copy")
        let costs = Costs(
            replay: try await CommandCost(of: logs.program, "replay", "--log", "sqlite:\(path)"),
            backup: try await CommandCost(
                of: logs.program, "backup", file, "--log", "sqlite:\(path)"),
            restore: try await CommandCost(
                of: logs.program, "restore", file, "--log", "sqlite:\(restored)"),
            plainCopy: try await CommandCost(
                of: "dd", "if=\(restored)", "of=\(copy)", "bs=1M", "conv=fsync"))
        _ = try logs.milliseconds(restored, nodes: 100, rounds: 1)
        for large in [path, restored, copy] { try FileManager.default.removeItem(atPath: large) }
        return costs
    }
}
