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
            var figures: [Figure] = []
            for span in Self.spans { figures += try await measure(span) }
            return figures
        }
    }

    /// A log is measured right after it was made. While it waits, heartbeats expire that nobody deletes.
    private func measure(_ span: (name: String, seconds: Int)) async throws -> [Figure] {
        let meters = [
            try await stage(blockedFor: span.seconds, in: "blocked-\(span.seconds).db"),
            try await stage(blockedFor: nil, in: "fresh-\(span.seconds).db"),
        ].map { ProgramMeter(program: program, staged: $0) }
        let status = try await ProgramMeter.inTurns(meters, rounds: settings.rounds) {
            try await $0.query("status", expecting: "service-0", codes: [0, 3])
        }
        // A second manager would find the checkpoints of the first.
        let manager = try await ProgramMeter.inTurns(meters, rounds: 1) {
            try await $0.newManager().milliseconds
        }
        for meter in meters { await meter.staged.close() }
        return zip(names(span.name), [status, manager]).map { name, costs in
            Figure(name, costs[0], "ms", baseline: costs[1], wanted: .atMost(1.5))
        }
    }

    private func names(_ span: String) -> [String] {
        ["status", "a new manager"].map {
            "a removal blocked for \(span), \(clusterCount) clusters: \($0)"
        }
    }

    /// - Parameter span: in seconds, before the division; nil if no node dies.
    private func stage(blockedFor span: Int?, in file: String) async throws -> StagedLog {
        let seconds = (span ?? 0) / settings.divisor
        let staged = try await StagedLog(
            path: "\(directory)/\(file)", age: Self.life + Self.delay + seconds)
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
        return staged
    }
}
