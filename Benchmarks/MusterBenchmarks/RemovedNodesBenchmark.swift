internal import MusterModel

/// What a cluster costs after many nodes have come and gone, beside the same cluster without them.
struct RemovedNodesBenchmark {
    let directory: String
    let program: String
    let settings: BenchmarkSettings

    private enum Cost: String, CaseIterable {
        case life = "journal for the last life, beside the first"
        case status
        case why
        case whyRemoved = "why of the first removed node"
        case log = "log --since 1m"
        case at = "at, per MB of journal, beside a tenth of them"
        case scrape = "a scrape"
        case memory = "memory of a new manager"
        case agent = "start of an agent"

        var unit: String {
            switch self {
            case .life: "KB"
            case .memory: "MB"
            case .status, .why, .whyRemoved, .log, .at, .scrape, .agent: "ms"
            }
        }

        var wanted: Figure.Wanted? {
            switch self {
            // Offsets and the numbers of decisions get more digits.
            case .life: .atMost(1.1)
            case .at: .atMost(1)
            case .whyRemoved: nil
            case .status, .why, .log, .scrape, .memory, .agent: .atMost(2)
            }
        }
    }

    private static let span = 180 * 86_400

    private var count: Int { max(20, settings.removedCount / settings.divisor) }

    var benchmark: Benchmark {
        Benchmark(Cost.allCases.map(name), alias: "years") {
            var baselines = try await costs(stage(lives: 0))
            let tenth = try await stage(lives: count / 10)
            baselines[.at] = try await atPerMegabyte(tenth.staged)
            await tenth.staged.close()
            let old = try await stage(lives: count)
            baselines[.life] = Double(old.lifeBytes.first) / 1000
            let values = try await costs(old)
            return Cost.allCases.compactMap { cost in
                values[cost].map {
                    Figure(
                        name(cost), $0, cost.unit, baseline: baselines[cost], wanted: cost.wanted)
                }
            }
        }
    }

    private func name(_ cost: Cost) -> String { "\(count) removed nodes: \(cost.rawValue)" }

    private func stage(lives: Int) async throws -> AutoscaledCluster {
        try await AutoscaledCluster(
            path: "\(directory)/removed-\(lives).db", lives: lives,
            span: Self.span / settings.divisor)
    }

    /// Measures the cluster, and closes its log.
    private func costs(_ cluster: AutoscaledCluster) async throws -> [Cost: Double] {
        let meter = ProgramMeter(program: program, staged: cluster.staged)
        let id = cluster.staged.state.id
        var costs: [Cost: Double] = [:]
        costs[.status] = try await meter.query("status", expecting: id.text, codes: [0, 3])
        costs[.why] = try await meter.query("why", "n0", expecting: "n0")
        costs[.log] = try await meter.query("log", "--since", "1m", expecting: nil)
        if cluster.lifeBytes.last > 0 {
            let first = AutoscaledCluster.node(0).text
            costs[.life] = Double(cluster.lifeBytes.last) / 1000
            costs[.whyRemoved] = try await meter.query("why", first, expecting: "removed")
            costs[.at] = try await atPerMegabyte(cluster.staged)
        }
        costs[.scrape] = try await meter.scrape()
        costs[.memory] = try await meter.newManager().megabytes
        costs[.agent] = try await meter.newAgent(in: id)
        await cluster.staged.close()
        return costs
    }

    private func atPerMegabyte(_ staged: StagedLog) async throws -> Double {
        let meter = ProgramMeter(program: program, staged: staged)
        return try await meter.query("at", "10m", expecting: "n0")
            / (Double(staged.journalBytes) / 1e6)
    }
}
