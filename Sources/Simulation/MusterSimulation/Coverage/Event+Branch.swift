internal import MusterModel
internal import MusterWire

// Identifies the branch of `decide` that an event came from, as far as the event shows it: its kind
// and the word for its reason. This measures what schedules reach. Branches without an event of
// their own are not visible.

extension Event {
    /// The kind of the event and the words in it that a rule chose.
    var branch: String {
        let words = branchWords
        return words.isEmpty ? "\(kind)" : "\(kind) \(words)"
    }

    private var branchWords: String {
        switch self {
        case .cluster(.timeGap(_, _, let why)): why.rawValue
        case .cluster(.blinded(let why)): why.kind.rawValue
        case .cluster(.resumed(let why)), .node(.released(_, let why, _)): why.rawValue
        case .node(.started(_, let replaced)): replaced == nil ? "" : "on another store"
        case .node(.suspected(_, _, let by)): by == nil ? "" : "by word of another"
        case .node(.syncChanged(_, _, let status)): "\(status.kind)"
        case .request(.accepted(_, let node)): node == nil ? "" : "into what is under way"
        case .request(.completed(_, let refusal)): refusal == nil ? "done" : "failed"
        case .proposal(.withheld(let rule, _, _, _, _)), .proposal(.proposed(let rule, _, _, _)),
            .proposal(.ended(let rule, _, _)):
            rule.rawValue
        case .removal(.rescheduled(_, _, let why)): why.rawValue
        case .removal(.cancelled(_, let why)): why.rawValue
        default: changeWords
        }
    }

    private var changeWords: String {
        switch self {
        case .change(.started(let change, _)):
            "\(change.kind.rawValue) \(change.reason.rawValue)"
                + (change.isInPlace ? " in place" : "")
        case .step(.started(_, _, let name)), .step(.done(_, _, let name, _)),
            .step(.failed(_, _, let name, _)):
            name.rawValue
        case .command(.issued(let command, _)): command.action.name
        case .command(.failed(_, _, _, let failure, _)): failure.code.rawValue
        case .command(.doubtResolved(_, _, _, let effect)): effect ? "effect" : "no effect"
        case .change(.superseded(_, let by)): "by \(by.rawValue)"
        case .change(.ended(_, let refusal)): refusal == nil ? "done" : "given up"
        case .node(.removed(_, _, let reason)): reason.rawValue
        case .move(.started(_, let move, _)): move.why.rawValue
        case .move(.ended(_, let refusal)): refusal == nil ? "done" : "given up"
        default: ""
        }
    }

    var refusal: Refusal? {
        switch self {
        case .node(.refused(_, _, let refusal)), .node(.identityConflict(_, let refusal)),
            .request(.rejected(_, let refusal, _)), .proposal(.withheld(_, _, _, let refusal, _)),
            .removal(.blocked(_, let refusal, _)), .node(.joinRefused(_, _, let refusal)),
            .step(.blocked(_, _, let refusal, _)), .step(.failed(_, _, _, let refusal)),
            .change(.stalled(_, let refusal, _)):
            refusal
        case .request(.completed(_, let refusal)), .proposal(.ended(_, _, let refusal)),
            .change(.ended(_, let refusal)), .move(.ended(_, let refusal)):
            refusal
        default: nil
        }
    }
}
