import MusterCommandLine
import MusterJournal
import MusterViews

/// The result of an audit in short. The heaviest finding that nobody has accepted decides it.
enum AuditVerdict: String, CaseIterable, ResultConvertible {
    case intact
    case intactWithNotes = "intact, see below"
    case unconfirmed
    case incomplete
    case altered

    static let tones: [String: Tone] = [
        intact.rawValue: .good, intactWithNotes.rawValue: .warning, unconfirmed.rawValue: .bad,
        incomplete.rawValue: .bad, altered.rawValue: .bad,
    ]

    init(_ findings: AuditFindings) {
        self =
            switch findings.worst {
            case nil: .intact
            case .note: .intactWithNotes
            case .earlierRules: .unconfirmed
            case .gap: .incomplete
            case .fault: .altered
            }
    }

    var isIntact: Bool { exitCode(isStrict: false) == .ok }

    func exitCode(isStrict: Bool) -> ExitCode {
        switch self {
        case .intact: .ok
        case .intactWithNotes: isStrict ? .altered : .ok
        case .unconfirmed: .unconfirmed
        case .incomplete, .altered: .altered
        }
    }
}
