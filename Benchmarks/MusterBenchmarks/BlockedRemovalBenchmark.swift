internal import MusterModel

/// What `muster status` and a new manager cost while one removal has been blocked for a long time.
///
/// Clusters of three voters share a log. A node of the first cluster dies, and cannot be removed,
/// because its group would become too small.
struct BlockedRemovalBenchmark {
    let directory: String
    let program: String
    let settings: BenchmarkSettings

    private static let spans = [(name: "an hour", seconds: 3600), (name: "a day", seconds: 86_400)]
    /// The seconds from the founding to the death, and from there until the removal is blocked.
    private static let (life, delay) = (60, 360)

    private var clusterCount: Int { max(2, settings.clusterCount / settings.divisor) }

    var benchmark: Benchmark {
        Benchmark(Self.spans.flatMap { names($0.name) }, alias: "years") {
            let fresh = try await costs(blockedFor: nil)
            var figures: [Figure] = []
            for span in Self.spans {
                let blocked = try await costs(blockedFor: span.seconds)
                figures += names(span.name).enumerated().map { index, name in
                    Figure(name, blocked[index], "ms", baseline: fresh[index], wanted: .atMost(1.5))
                }
            }
            return figures
        }
    }

    private func names(_ span: String) -> [String] {
        ["status", "a new manager"].map {
            "a removal blocked for \(span), \(clusterCount) clusters: \($0)"
        }
    }

    /// The milliseconds, in the order of `names`.
    ///
    /// - Parameter span: in seconds, before the division; nil if no node dies.
    private func costs(blockedFor span: Int?) async throws -> [Double] {
        let seconds = (span ?? 0) / settings.divisor
        let staged = try await StagedLog(
            path: "\(directory)/blocked-\(span ?? 0).db", age: Self.life + Self.delay + seconds)
        try staged.found(SampleFleet(0, nodeCount: 3, groupCount: 1))
        try staged.pass(seconds: Self.life)
        if span != nil { staged.fleets[0].death = staged.second }
        // The log keeps the heartbeats of one hour, so the other clusters need no longer past.
        try staged.pass(seconds: max(0, seconds - 3600))
        for number in 1..<clusterCount {
            try staged.found(SampleFleet(number, nodeCount: 3, groupCount: 1))
        }
        try await staged.reachPresent()
        let blockedCount = staged.state.nodes.values.count { $0.removal?.blocked != nil }
        guard blockedCount == (span == nil ? 0 : 1) else {
            throw BenchmarkFailure("\(blockedCount) removals are blocked")
        }

        let meter = ProgramMeter(program: program, staged: staged)
        let status = try await meter.query("status", expecting: "service-0", codes: [0, 3])
        let manager = try await meter.newManager().milliseconds
        await staged.close()
        return [status, manager]
    }
}
