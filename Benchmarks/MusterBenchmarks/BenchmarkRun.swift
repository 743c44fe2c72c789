internal import Foundation

/// Runs all benchmarks, one after another, with their baselines.
package struct BenchmarkRun {
    private let settings: BenchmarkSettings
    private let program: String
    private let directory = FileManager.default.temporaryDirectory
        .appendingPathComponent("muster-benchmark-\(UUID().uuidString)").path

    /// The program `muster` has to be in the same directory as the running one.
    package init(_ settings: BenchmarkSettings) {
        self.settings = settings
        program =
            URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
            .deletingLastPathComponent().appending(path: "muster").path
    }

    /// Measures the figures that the settings select.
    package func run() async throws -> [Figure] {
        try FileManager.default.createDirectory(
            atPath: directory, withIntermediateDirectories: true)
        // If the directory cannot be removed, it stays with the temporary files.
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var figures: [Figure] = []
        for benchmark in try selected() { figures += try await benchmark.run() }
        return figures
    }

    /// The names of the figures that `run` would measure.
    ///
    /// - Throws: an error with all names if the settings select none.
    package func names() throws -> [String] { try selected().flatMap(\.names) }

    private func selected() throws -> [Benchmark] {
        let all =
            settings.brokers.map {
                KafkaBenchmark(brokers: $0, program: program, settings: settings).benchmarks
            } ?? inMemory + onSQLite + afterYears
        guard let only = settings.only else { return all }
        let found = all.filter { $0.isSelected(by: only) }
        if found.isEmpty {
            let names = all.flatMap(\.names).joined(separator: "\n  ")
            throw BenchmarkFailure("no figure has \"\(only)\" in its name; there are:\n  \(names)")
        }
        return found
    }

    private var inMemory: [Benchmark] {
        [
            Benchmark("evolve", "decide and evolve", measure: fold),
            Benchmark(
                "observation with news, 15 nodes with 100 groups",
                "observation without news, 15 nodes with 100 groups", measure: observation),
            Benchmark(
                "observation with news beside # other clusters, or one",
                "observation through the loop beside # other clusters, or none",
                measure: observationBeside),
            Benchmark("memory per node", "memory per further group", measure: memory),
            Benchmark("loop: decisions", measure: decisions),
            Benchmark("loop: heartbeats", measure: heartbeats),
            Benchmark(Self.placed, measure: placement),
            Benchmark(
                "loop: a fleet of 1000 clusters, 9 nodes, 16 groups",
                "loop: a fleet of # clusters, memory of the process", measure: fleet),
        ]
    }

    private var onSQLite: [Benchmark] {
        let journal = JournalBenchmark(directory: directory)
        let logs = QueryBenchmark(directory: directory, program: program)
        return [
            Benchmark("append and read back, 256 in flight", "append and read back, one at a time")
            {
                try await append(journal)
            },
            Benchmark("rebuild of # decisions") { try await rebuild(journal) },
            Benchmark(
                "nodes: 100 of them, cold", "nodes: after # decisions, with a snapshot",
                "why: after # decisions, with a snapshot", measure: queries),
            BackupBenchmark(logs: logs).benchmark(count: 1_000_000 / settings.divisor),
            MembersReportBenchmark(logs: logs, rounds: min(3, settings.rounds))
                .benchmark(count: 1_000_000 / settings.divisor),
            LargeClusterBenchmark.benchmark(
                directory: directory, program: program, divisor: settings.divisor),
        ] + ServedBenchmark(directory: directory, program: program, divisor: settings.divisor).all
    }

    private var afterYears: [Benchmark] {
        [
            BlockedRemovalBenchmark(directory: directory, program: program, settings: settings)
                .benchmark,
            RemovedNodesBenchmark(directory: directory, program: program, settings: settings)
                .benchmark,
        ]
            + Leftover.allCases.map {
                LeftoverBenchmark(
                    leftover: $0, directory: directory, program: program, settings: settings
                ).benchmark
            }
            + DiskWritesBenchmark(directory: directory, program: program, divisor: settings.divisor)
            .all
    }

    private func fold() -> [Figure] {
        let fold = FoldBenchmark()
        let count = 2_000_000 / settings.divisor
        _ = fold.evolve(count / 10)
        let evolve = Stopwatch.seconds { _ = fold.evolve(count) }
        let decide = Stopwatch.seconds { _ = fold.decideAndEvolve(count / 4) }
        return [
            Figure(
                "evolve", Double(count) / evolve, "decisions/s"),
            Figure(
                "decide and evolve", Double(count / 4) / decide, "decisions/s"),
        ]
    }

    private func observation() -> [Figure] {
        let benchmark = ObservationBenchmark()
        let count = 400_000 / settings.divisor
        _ = benchmark.facts(count / 10)
        let facts = Stopwatch.seconds { _ = benchmark.facts(count) }
        let looks = Stopwatch.seconds { _ = benchmark.looks(count) }
        return [
            Figure(
                "observation with news, 15 nodes with 100 groups", facts / Double(count) * 1e6,
                "µs"),
            Figure(
                "observation without news, 15 nodes with 100 groups",
                looks / Double(count) * 1e6, "µs"),
        ]
    }

    /// The same beside many other clusters. The baseline is the time beside one other cluster, or
    /// none.
    private func observationBeside() throws -> [Figure] {
        let others = max(2, 1000 / settings.divisor)
        let (one, many) = ObservationBenchmark().facts(10_000 / settings.divisor, beside: others)
        let (alone, beside) = try LoopBenchmark().observation(
            400 / settings.divisor, beside: others)
        return [
            Figure(
                "observation with news beside \(others) other clusters, or one", many * 1e6, "µs",
                baseline: one * 1e6, wanted: .atMost(1.5)),
            Figure(
                "observation through the loop beside \(others) other clusters, or none",
                beside * 1e6, "µs", baseline: alone * 1e6, wanted: .atMost(1.5)),
        ]
    }

    private func memory() -> [Figure] {
        let count = 100_000 / settings.divisor
        let one = MemoryBenchmark.bytesPerNode(nodeCount: count, groupCount: 1).bytes
        let three = MemoryBenchmark.bytesPerNode(nodeCount: count, groupCount: 3).bytes
        return [
            Figure("memory per node", one, "bytes", baseline: 1000, wanted: .atMost(1)),
            Figure(
                "memory per further group", (three - one) / 2, "bytes", baseline: 200,
                wanted: .atMost(1)),
        ]
    }

    private func decisions() throws -> [Figure] {
        let (seconds, decisions) = try LoopBenchmark().sustained(20_000 / settings.divisor)
        return [
            Figure(
                "loop: decisions", Double(decisions) / seconds, "decisions/s")
        ]
    }

    private func heartbeats() throws -> [Figure] {
        let count = 1_000_000 / settings.divisor
        let seconds = try LoopBenchmark().heartbeats(count)
        return [
            Figure(
                "loop: heartbeats", Double(count) / seconds, "heartbeats/s")
        ]
    }

    private static let placed =
        "placement: new nodes for a dead node's replicas, 100 nodes, 5000 groups"

    private func placement() throws -> [Figure] {
        // With fewer groups, the lost node may have no replica.
        var placement = PlacementBenchmark(groupCount: max(100, 5000 / settings.divisor))
        let (seconds, moves) = placement.loseNode()
        if moves == 0 { throw BenchmarkFailure("no replica moves") }
        return [Figure(Self.placed, seconds * 1000, "ms", baseline: 1000, wanted: .atMost(1))]
    }

    private func fleet() throws -> [Figure] {
        let count = max(1, 1000 / settings.divisor)
        let share = try LoopBenchmark().fleet(count) * 1000 / Double(count)
        return [
            Figure(
                "loop: a fleet of 1000 clusters, 9 nodes, 16 groups", share * 100, "% of a core",
                baseline: 20, wanted: .atMost(1)),
            Figure(
                "loop: a fleet of \(count) clusters, memory of the process",
                ManagerProcess.residentBytes(of: "self") / 1e6, "MB", baseline: 350,
                wanted: .atMost(1)),
        ]
    }

    private func append(_ journal: JournalBenchmark) async throws -> [Figure] {
        func secondsPerDecision(_ total: Int, window: Int) async throws -> (Double, bare: Double) {
            let count = max(1, total / settings.divisor)
            let run = try await journal.decideAppendReadBack(count, window: window)
            let bare = try journal.bareAppendReadBack(run.bytes, groups: run.groups)
            return (run.seconds / Double(count), bare / Double(count))
        }
        let many = try await Figure.median(ofRounds: settings.rounds) {
            let (own, bare) = try await secondsPerDecision(20_000, window: 256)
            return Figure(
                "append and read back, 256 in flight", 1 / own, "decisions/s", baseline: 1 / bare,
                wanted: .atLeast(0.7))
        }
        // The time of a single commit varies most, so it gets more rounds.
        let single = try await Figure.median(ofRounds: 3 * settings.rounds) {
            let (own, bare) = try await secondsPerDecision(200, window: 1)
            return Figure(
                "append and read back, one at a time", own * 1e6, "µs", baseline: bare * 1e6,
                wanted: .atMost(1.5))
        }
        return [many, single]
    }

    private func rebuild(_ journal: JournalBenchmark) async throws -> [Figure] {
        let count = 1_000_000 / settings.divisor
        try await journal.fill(count)
        let bare = try journal.bareRead()
        let ours = try await journal.rebuild()
        guard ours.accepted == UInt64(count), bare.count == count + 1 else {
            throw BenchmarkFailure("the rebuild accepted \(ours.accepted) of \(count) decisions")
        }
        return [
            Figure(
                "rebuild of \(count) decisions", Double(count) / ours.seconds, "decisions/s",
                baseline: Double(bare.count) / bare.seconds)
        ]
    }

    private func queries() async throws -> [Figure] {
        let query = QueryBenchmark(directory: directory, program: program)
        let small = try await query.fill("small", nodes: 100, further: 0)
        let large = try await query.fill(
            "large", nodes: 100, further: 1_000_000 / settings.divisor)
        return [
            Figure(
                "nodes: 100 of them, cold",
                try query.milliseconds(small, nodes: 100, rounds: 5), "ms", baseline: 100,
                wanted: .atMost(1)),
            Figure(
                "nodes: after \(1_000_000 / settings.divisor) decisions, with a snapshot",
                try query.milliseconds(large, nodes: 100, rounds: 5), "ms", baseline: 300,
                wanted: .atMost(1)),
            Figure(
                "why: after \(1_000_000 / settings.divisor) decisions, with a snapshot",
                try query.why(large, rounds: 5), "ms", baseline: 500, wanted: .atMost(1)),
        ]
    }
}
