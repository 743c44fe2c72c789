package import MusterCommandLine
package import MusterHTTP

/// The findings of `muster status` and their symptoms as gauges. The number of series is bounded: codes and
/// severities are finite lists, and clusters beyond the limit share their series.
package struct FindingMetrics {
    private struct Series: Hashable, Comparable {
        /// Empty for the whole log.
        let cluster: String
        let code: String
        let severity: String
        /// Empty unless agents report the symptom.
        let problem: String

        static func < (left: Series, right: Series) -> Bool {
            (left.cluster, left.code, left.severity, left.problem) < (
                right.cluster, right.code, right.severity, right.problem
            )
        }
    }

    private let findings: [(key: Series, value: Int)]
    private let symptoms: [(key: Series, value: Int)]

    /// - Parameter status: the result of `muster status`.
    package init(status: ResultValue) {
        let clusters = (status["clusters"]?.elements ?? []).prefix(ClusterMetrics.clustersMax)
        let named = Set(clusters.map { $0["cluster"].word })
        func count(_ lists: ResultPath...) -> [(key: Series, value: Int)] {
            var counts: [Series: Int] = [:]
            for row in lists.flatMap({ status[$0]?.elements ?? [] }) {
                let cluster = row["cluster"].word
                let series = Series(
                    cluster: cluster.isEmpty || named.contains(cluster) ? cluster : "(others)",
                    code: row["code"].word, severity: row["severity"].word,
                    problem: row["reported"].word)
                counts[series, default: 0] += 1
            }
            return counts.sorted { $0.key < $1.key }
        }
        findings = count("findings")
        symptoms = count("problems", "notices")
    }

    package func write(to page: inout MetricsPage) {
        page.add(
            "muster_findings", .gauge,
            "The findings of `muster status`, by the code of their cause. Those of the whole log have no cluster.",
            findings.map { series, count in
                .init(
                    ["cluster": series.cluster, "code": series.code, "severity": series.severity],
                    Double(count))
            })
        page.add(
            "muster_symptoms", .gauge,
            "The observed causes and effects in the findings of `muster status`, each by its own code.",
            symptoms.map { series, count in
                .init(
                    [
                        "cluster": series.cluster, "code": series.code, "problem": series.problem,
                        "severity": series.severity,
                    ],
                    Double(count))
            })
    }
}
