package import MusterCommandLine
package import MusterHTTP

/// The findings of `muster status` as a gauge. The number of series is bounded: codes and severities
/// are finite lists, and clusters beyond the limit share their series.
package struct FindingMetrics {
    private struct Series: Hashable {
        /// Empty for the whole log.
        let cluster: String
        let code: String
        let severity: String
    }

    private var counts: [Series: Int] = [:]

    /// - Parameter status: the result of `muster status`.
    package init(status: ResultValue) {
        let clusters = (status["clusters"]?.elements ?? []).prefix(ClusterMetrics.clustersMax)
        let named = Set(clusters.map { $0["cluster"].word })
        for finding in status["findings"]?.elements ?? [] {
            let cluster = finding["cluster"].word
            let series = Series(
                cluster: cluster.isEmpty || named.contains(cluster) ? cluster : "(others)",
                code: finding["code"].word, severity: finding["severity"].word)
            counts[series, default: 0] += 1
        }
    }

    package func write(to page: inout MetricsPage) {
        let ordered = counts.sorted {
            ($0.key.cluster, $0.key.code, $0.key.severity)
                < ($1.key.cluster, $1.key.code, $1.key.severity)
        }
        page.add(
            "muster_findings", .gauge,
            "The findings of `muster status`, by the code of their cause. Those of the whole log have no cluster.",
            ordered.map { series, count in
                .init(
                    ["cluster": series.cluster, "code": series.code, "severity": series.severity],
                    Double(count))
            })
    }
}
