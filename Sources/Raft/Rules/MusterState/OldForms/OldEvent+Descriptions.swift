package import MusterModel

// Descriptions of the events that only old releases wrote.

extension OldEvent {
    package var sentence: String {
        switch self {
        case .sagaRollingBack(let node, let refusal):
            "\(node.text): the change is rolled back: \(refusal.sentence)"
        case .sagaResumed(let node): "\(node.text): the change continues"
        case .moveRollingBack(let group, let refusal):
            "\(group.text): the move is taken back: \(refusal.sentence)"
        case .seatsDerived: "the changes that an earlier version has begun continue"
        }
    }

    /// A sentence that explains the rule behind the event; nil if the event needs no explanation.
    package var rule: String? {
        switch self {
        case .sagaRollingBack:
            "a rollback removes only members that this change has added and that are still learners"
        case .sagaResumed, .moveRollingBack, .seatsDerived: nil
        }
    }
}

extension ChangeEvent {
    /// The description and the explanation of an event with which an old release cancelled a
    /// removal; nil for other events.
    package var legacyDescription: (sentence: String, rule: String)? {
        guard case .started(let change, _) = self, change.isCancelledRemoval else { return nil }
        return (
            "the removal of \(change.node.text) was cancelled after it had begun: the node leaves "
                + "no more groups",
            "the node leaves no more groups, and joins those again that it has left"
        )
    }
}

extension OldSubject {
    package var displayText: String {
        switch self {
        case .step(let node, let group):
            "the progress of the change of \(node.text) in \(group.text)"
        case .move(let group): "the progress of the move of \(group.text)"
        }
    }
}

extension OldPhase {
    /// The name of this phase in the output of commands.
    package static let outputName = "rollingBack"

    /// The description of this phase in a progress line.
    package var progressText: String { "rolling back (\(refusal.sentence))" }

    /// Describes the rollback, to complete a sentence that begins with "the change".
    package var problemText: String { "is rolled back: \(refusal.sentence)" }
}
