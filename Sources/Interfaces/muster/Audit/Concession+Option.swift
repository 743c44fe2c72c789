import MusterCommandLine
import MusterJournal
import MusterRuntime

extension AuditFinding.Concession {
    /// The flag by which an auditor makes it.
    var option: CommandOption {
        switch self {
        case .newHistory:
            CommandOption(
                flag: "accept-new-history",
                summary:
                    "accept that the journal lacks what earlier audits have seen, as after a restore"
            )
        case .losses:
            CommandOption(
                flag: "accept-losses",
                summary: "accept the losses of records that managers have recorded")
        case .earlierRules:
            CommandOption(
                flag: "accept-earlier-rules",
                summary:
                    "accept the decisions of earlier versions that this one would make differently")
        }
    }

    /// When and how to make it.
    var advice: EscapedText {
        let condition: EscapedText =
            switch self {
            case .newHistory: "you know that the log was restored or made anew"
            case .losses: "you know why the records were lost"
            case .earlierRules: "that version has really written these decisions"
            }
        return "if \(condition), accept that with --\(option.name)"
    }

    /// Those that a command line makes.
    static func all(in call: Invocation) -> Set<Self> {
        Set(allCases.filter { call.flag($0.option.name) })
    }
}
