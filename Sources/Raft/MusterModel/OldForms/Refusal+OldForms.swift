// Refusals that can be read and printed, but not given: the rules cannot reach these reasons.

extension Refusal.Code {
    /// The codes that no rule gives.
    package static let old: [Self] = [.backlog, .copyStalled]
}

extension Refusal {
    static let backlog = RefusalReason(
        .backlog, .init("3.2", "no deadline passes before the manager has read all earlier inputs")
    ) { _ in "the manager has not read all earlier inputs yet" }

    static let copyStalled = RefusalReason(
        .copyStalled, .init("4.7", "a copy without progress is ended", \Policy.copyLimit)
    ) { (_, node: NodeID) in "the copy to \(node) made no progress" }

    static let severalPermits = RefusalReason(.wrongPermit, .permitOwner) {
        (_, node: NodeID, count: Int, ids: String) in
        "you have \(count) permits of \(node); name one with --permit: \(ids)"
    }

    /// The kind of change in a refusal `busy`, for a cancelled removal.
    fileprivate static let cancelled = "cancelled"

    /// What a node does in a change of this kind; nil if it is no old kind.
    static func oldUnderWay(_ kind: String) -> String? {
        kind == cancelled ? "is leaving the groups in which its cancelled removal had begun" : nil
    }
}

extension Change {
    /// The kind of change that a refusal `busy` names.
    package var busyKind: String { isCancelledRemoval ? Refusal.cancelled : kind.rawValue }
}
