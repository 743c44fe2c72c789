package import MusterHTTP
import MusterLog
package import MusterManager

/// The judgement of the log as metrics. Managers and consoles have the same.
package struct LogFindingMetrics {
    private let findings: [(aspect: String, weight: String)]

    package init(_ judgement: LogJudgement?) {
        findings = (judgement?.findings ?? []).map { ($0.aspect.rawValue, $0.weight.rawValue) }
    }

    /// - Parameter findings: the words of each finding, as `muster status` has them.
    init(findings: [(aspect: String, weight: String)]) { self.findings = findings }

    package func write(to page: inout MetricsPage) {
        let isSuspended = findings.contains { $0.weight == LogJudgement.Weight.suspends.rawValue }
        page.add(
            "muster_log_suspended", .gauge,
            "Whether a broken journal, too few replicas, hidden inputs or lost ownership suspend decisions.",
            isSuspended ? 1 : 0)
        page.add(
            "muster_log_findings", .gauge, "What is wrong with the log itself, by aspect.",
            LogJudgement.Aspect.allCases.map { aspect in
                let count = findings.count { $0.aspect == aspect.rawValue }
                return .init(["aspect": aspect.rawValue], Double(count))
            })
    }
}

extension MetricsPage {
    mutating func add(_ faults: [BrokerFault]) {
        add(
            "muster_kafka_fault", .gauge,
            "Whether Kafka has recently not served this process, by cause.",
            BrokerFault.Cause.allCases.map { cause in
                .init(["cause": cause.rawValue], faults.contains { $0.cause == cause } ? 1 : 0)
            })
    }
}
