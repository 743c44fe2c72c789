import MusterCommandLine
import MusterHTTP
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterManager
import MusterModel
import MusterRuntime
import MusterViews
import Synchronization

extension SharedLog {
    /// Adds the metrics of the log. They contain the result of `muster status` as numbers.
    nonisolated func write(to page: inout MetricsPage, by program: Program) async {
        let isFollowing = if case .following = condition { true } else { false }
        page.add(
            "muster_log_readable", .gauge,
            "Whether the log answers and the projection is up to date.",
            isFollowing ? 1 : 0)
        page.add(faults)
        let decided = counts.withLock { $0 }
        page.add(
            "muster_decided_events_total", .counter,
            "Decided events since the start of this process, by kind.",
            decided.sorted { $0.key < $1.key }.map { .init(["event": $0.key], Double($0.value)) })
        // Requests to such brokers would take longer than Prometheus waits.
        if !isFollowing, faults.contains(where: \.cause.stopsWork) { return }
        // Without a projection there are no further metrics.
        guard let status = try? await results(of: CommandInput("status"), by: program).values.first,
            let states = try? await projection().clusters
        else { return }
        await write(status, to: &page)
        ClusterMetrics(status: status, states).write(to: &page)
        FindingMetrics(status: status).write(to: &page)
        PlacementMetrics(states).write(to: &page)
    }

    private nonisolated func write(_ status: ResultValue, to page: inout MetricsPage) async {
        page.add(
            "muster_inputs_waiting", .gauge,
            "Facts and requests that no manager has processed yet.",
            status["waiting"].amount)
        var age = 0.0
        if case .time(let since)? = status["waitingSince"] {
            age = max(0, Double(SystemClock.wallMilliseconds() - since) / 1000)
        }
        page.add(
            "muster_inputs_waiting_seconds", .gauge,
            "The age of the oldest unprocessed fact or request.", age)
        page.add(
            "muster_problems", .gauge, "The problems that `muster status` lists.",
            Double(status["problems"]?.elements.count ?? 0))
        page.add(
            "muster_log_unsafe_settings", .gauge, "Settings of topics that put records at risk.",
            status["unsafeSettings"].amount)
        let findings = status["logFindings"]?.elements ?? []
        LogFindingMetrics(findings: findings.map { ($0["aspect"].word, $0["weight"].word) })
            .write(to: &page)
        // If the log does not answer, the metric is omitted.
        let now = Timestamp(milliseconds: SystemClock.wallMilliseconds())
        guard let reader = try? log(for: .read) else { return }
        if let live = try? await LiveManagers.find(in: reader, now: now),
            !live.managers.isEmpty || live.hasCheckpoint || live.lastReport != nil
        {
            page.add(
                "muster_managers", .gauge, "Managers that report to the log.",
                Double(max(live.managers.count, live.hasCheckpoint ? 1 : 0)))
        }
        // The same applies to the quarantine.
        if let count = try? await reader.quarantinedCount(withDeleted: true) {
            page.add(
                "muster_quarantined_inputs_total", .counter, "Inputs that could not be read.",
                Double(count))
        }
        let words = (status["clusters"]?.elements ?? []).map { $0["health"].word }
        page.add(
            "muster_clusters", .gauge, "Clusters by health.",
            ClusterHealth.Word.allCases.map { word in
                .init(["health": word.rawValue], Double(words.count { $0 == word.rawValue }))
            })
    }
}

extension ResultValue? {
    /// The value of a number; 0 for other values.
    var amount: Double {
        if case .number(let number)? = self { Double(number) } else { 0 }
    }

    /// The value of a text; empty for other values.
    var word: String {
        if case .text(let text)? = self { text } else { "" }
    }
}
