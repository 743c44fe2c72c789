import MusterCommandLine
import MusterFindings
import MusterLog
import MusterManager
import MusterModel
import MusterViews

// The judgement of the log in the forms of `status` and `topics check`.

extension LogJudgement.Finding: ResultObject {
    static let form = ResultForm<LogJudgement.Finding>([
        .init("aspect", "what it is about") { $0.aspect },
        .init("weight", "suspends: nothing is decided while it lasts") { $0.weight },
        .init("sentence", "what is wrong, and what to do", title: "description") { $0.sentence },
    ])
}

extension LogJudgement.Aspect: ResultConvertible {}
extension LogJudgement.Weight: ResultConvertible {}

extension Problem {
    /// - Parameter partition: that of the only cluster that was asked for; nil: all were.
    init(_ finding: LogJudgement.Finding, seenFrom partition: Int32?) {
        let isSetting = finding.aspect == .settings && finding.weight == .problem
        self.init(
            finding.code, finding.cause,
            steps: finding.steps
                + (isSetting ? ["`muster topics check` lists what to change"] : []),
            weight: finding.weight == .warning || !finding.concerns(partition) ? .notice : .trouble,
            since: finding.since)
    }
}

extension LogJudgement {
    /// All findings with their topics, the most severe first.
    var rows: [LogReport.Finding] {
        let all = findings.compactMap(\.row) + report.findings
        return LogReport.Severity.allCases.flatMap { severity in
            all.filter { $0.severity == severity }
        }
    }
}

extension LogJudgement.Finding {
    var code: FindingCode {
        switch aspect {
        case .journal: .journalDamaged
        case .inputs: .inputsLost
        case .ownership: .noManager
        case .managers: weight == .warning ? .managerWarning : .noManager
        case .kubernetes: .managerWarning
        case .space: .logFull
        case .brokers: weight == .warning ? .logSettings : .kafkaFault
        case .settings, .rights: .logSettings
        }
    }

    /// Nil for the settings, which have a row for each topic.
    fileprivate var row: LogReport.Finding? {
        func row(_ topic: Topic, _ severity: LogReport.Severity, _ found: String, _ wanted: String)
            -> LogReport.Finding
        {
            LogReport.Finding(topic, severity, found: found, wanted: wanted, cost: sentence)
        }
        return switch aspect {
        case .journal: row(.journal, .blocking, "missing records", "all records")
        case .inputs where weight == .suspends:
            row(topic ?? .events, .suspending, "hidden records", "all records")
        case .inputs: row(.events, .blocking, "missing records", "all records")
        case .ownership:
            row(.journal, .suspending, "partitions without a manager", "a manager for each")
        case .managers where weight == .warning:
            row(.journal, .advice, "a warning of a manager", "none")
        // The topics of a restored log are checked before its first manager starts.
        case .managers where since == nil: nil
        case .managers: row(.journal, .advice, "no manager", "a manager")
        case .space: row(.journal, .suspending, "a full disk", "free space")
        case .brokers where weight == .warning:
            row(.journal, .advice, "delayed requests", "a higher quota")
        case .brokers where weight == .problem:
            row(.journal, .advice, "a manager that Kafka refuses", "none")
        case .brokers: row(.journal, .suspending, "too few replicas in sync", "min.insync.replicas")
        case .rights:
            row(.journal, .advice, "records that this user may not see", "the permission Read")
        case .settings, .kubernetes: nil
        }
    }
}
