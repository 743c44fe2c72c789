extension LargeClusterBenchmark {
    /// The figures of 100 nodes with 5,000 groups: each beside its target, and beside a tenth of that size.
    static func benchmark(directory: String, program: String, divisor: Int) -> Benchmark {
        Benchmark(rows.flatMap { [$0.name(), $0.name(isCompared: true)] }, alias: "large") {
            func costs(nodes: Int, groups: Int) async throws -> Costs {
                try await LargeClusterBenchmark(
                    path: "\(directory)/\(groups).db", program: program,
                    nodeCount: max(4, nodes / divisor),
                    groupCount: max(48, groups / divisor), rest: .seconds(max(2, 60 / divisor)),
                    haste: min(divisor, 5)
                ).measure()
            }
            async let small = costs(nodes: 10, groups: 500)
            let large = try await costs(nodes: 100, groups: 5000)
            return try await figures(large, beside: small)
        }
    }

    private static func figures(_ large: Costs, beside small: Costs) -> [Figure] {
        rows.flatMap { row in
            [
                Figure(
                    row.name(), row.value(large), row.unit, baseline: row.target,
                    wanted: row.target == nil ? nil : .atMost(1)
                ),
                Figure(
                    row.name(isCompared: true), row.value(large), row.unit,
                    baseline: row.value(small),
                    wanted: .atMost(row.growthMax)),
            ]
        }
    }

    private struct Row: Sendable {
        let subject: String
        let unit: String
        var target: Double?
        /// How many times as much the large cluster may cost as the small one.
        var growthMax = 10.0
        let value: @Sendable (Costs) -> Double

        func name(isCompared: Bool = false) -> String {
            "5000 groups: \(subject)" + (isCompared ? ", beside 500" : "")
        }
    }

    private static let rows = [
        Row(subject: "status", unit: "ms", target: 500, growthMax: 3) { $0.statusSeconds * 1000 },
        Row(subject: "groups", unit: "ms", target: 500) { $0.groupsSeconds * 1000 },
        Row(subject: "a scrape of the metrics", unit: "ms", target: 200, growthMax: 3) {
            $0.scrapeSeconds * 1000
        },
        Row(subject: "heartbeats at rest", unit: "KB/s", target: 166, growthMax: 11) {
            $0.heartbeatBytesPerSecond / 1000
        },
        Row(subject: "manager at rest", unit: "% of a core", target: 3) { $0.managerAtRest * 100 },
        Row(subject: "manager for one move", unit: "ms", growthMax: 1.5) {
            $0.secondsPerMove * 1000
        },
        Row(subject: "journal for one move", unit: "KB", growthMax: 1.1) {
            $0.journalBytesPerMove / 1000
        },
    ]
}
