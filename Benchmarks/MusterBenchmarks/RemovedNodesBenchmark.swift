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
        case console = "a page of the console"
        case memory = "memory of a new manager"
        case agent = "start of an agent"

        var unit: String {
            switch self {
            case .life: "KB"
            case .memory: "MB"
            case .status, .why, .whyRemoved, .log, .at, .scrape, .console, .agent: "ms"
            }
        }

        var wanted: Figure.Wanted? {
            switch self {
            // Offsets and the numbers of decisions get more digits.
            case .life: .atMost(1.1)
            case .at: .atMost(1)
            case .whyRemoved: nil
            case .status, .why, .log, .scrape, .console, .memory, .agent: .atMost(2)
            }
        }
    }

    private static let span = 180 * 86_400

    private var count: Int { max(20, settings.removedCount / settings.divisor) }

    var benchmark: Benchmark {
        Benchmark(Cost.allCases.map(name), alias: "years") {
            let (old, tenth, fresh) = (
                try await stage(lives: count), try await stage(lives: count / 10),
                try await stage(lives: 0)
            )
            var figures: [Figure] = []
            for cost in Cost.allCases {
                let values = try await measure(cost, of: old, beside: cost == .at ? tenth : fresh)
                figures.append(
                    Figure(
                        name(cost), values[0], cost.unit, baseline: values.dropFirst().first,
                        wanted: cost.wanted))
            }
            for cluster in [old, tenth, fresh] { await cluster.staged.close() }
            return figures
        }
    }

    private func name(_ cost: Cost) -> String { "\(count) removed nodes: \(cost.rawValue)" }

    private func stage(lives: Int) async throws -> AutoscaledCluster {
        try await AutoscaledCluster(
            path: "\(directory)/removed-\(lives).db", lives: lives,
            span: Self.span / settings.divisor)
    }

    /// The value, and its baseline if the cost has one.
    private func measure(_ cost: Cost, of old: AutoscaledCluster, beside young: AutoscaledCluster)
        async throws -> [Double]
    {
        let both = [old, young].map { ProgramMeter(program: program, staged: $0.staged) }
        let (id, rounds) = (old.staged.state.id, settings.rounds)
        switch cost {
        case .life: return [old.lifeBytes.last, old.lifeBytes.first].map { Double($0) / 1000 }
        case .status:
            return try await ProgramMeter.inTurns(both, rounds: rounds) {
                try await $0.query("status", expecting: id.text, codes: [0, 3])
            }
        case .why:
            return try await ProgramMeter.inTurns(both, rounds: rounds) {
                try await $0.query("why", "n0", expecting: "n0")
            }
        case .whyRemoved:
            return try await ProgramMeter.inTurns([both[0]], rounds: rounds) {
                try await $0.query("why", AutoscaledCluster.node(0).text, expecting: "removed")
            }
        case .log:
            return try await ProgramMeter.inTurns(both, rounds: rounds) {
                try await $0.query("log", "--since", "1m", expecting: nil)
            }
        case .at:
            return try await ProgramMeter.inTurns(both, rounds: rounds) {
                try await $0.query("at", "10m", expecting: "n0")
                    / (Double($0.staged.journalBytes) / 1e6)
            }
        case .scrape:
            return try await ProgramMeter.inTurns(both, rounds: 1) { try await $0.scrape() }
        case .console:
            return try await ProgramMeter.inTurns(both, rounds: 1) {
                try await $0.consolePage(of: id)
            }
        case .memory:
            return try await ProgramMeter.inTurns(both, rounds: 1) {
                try await $0.newManager().megabytes
            }
        case .agent:
            return try await ProgramMeter.inTurns(both, rounds: 1) { try await $0.newAgent(in: id) }
        }
    }
}
