internal import MusterModel

/// What a cluster costs after many groups, requests or other clusters have come and gone, beside the same
/// cluster without them.
struct LeftoverBenchmark {
    let leftover: Leftover
    let directory: String
    let program: String
    let settings: BenchmarkSettings

    private enum Cost: String, CaseIterable {
        case status
        case why
        case scrape = "a scrape"
        case console = "a page of the console"
        case memory = "memory of a new manager"
    }

    private var count: Int {
        max(20, settings.removedCount / settings.divisor / (leftover == .clusters ? 10 : 1))
    }

    var benchmark: Benchmark {
        Benchmark(Cost.allCases.map(name), alias: "years") {
            let logs = [
                try await leftover.stage(count, at: "\(directory)/\(leftover)-old.db"),
                try await leftover.stage(0, at: "\(directory)/\(leftover)-fresh.db"),
            ]
            var figures: [Figure] = []
            for cost in Cost.allCases {
                let values = try await measure(
                    cost, logs.map { ProgramMeter(program: program, staged: $0) })
                figures.append(
                    Figure(
                        name(cost), values[0], cost == .memory ? "MB" : "ms", baseline: values[1],
                        wanted: .atMost(2)))
            }
            for log in logs { await log.close() }
            return figures
        }
    }

    private func name(_ cost: Cost) -> String { "\(count) \(leftover.rawValue): \(cost.rawValue)" }

    private func measure(_ cost: Cost, _ meters: [ProgramMeter]) async throws -> [Double] {
        let rounds = cost == .status || cost == .why ? settings.rounds : 1
        return try await ProgramMeter.inTurns(meters, rounds: rounds) { meter in
            switch cost {
            case .status: try await meter.query("status", expecting: "service-0", codes: [0, 3])
            case .why: try await meter.query("why", "n0", expecting: "n0")
            case .scrape: try await meter.scrape()
            case .console: try await meter.consolePage(of: ClusterID(unchecked: "service-0"))
            case .memory: try await meter.newManager().megabytes
            }
        }
    }
}
