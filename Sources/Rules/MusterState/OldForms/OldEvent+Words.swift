package import MusterModel

// Sentences for the events of those versions of Muster that had no seats.

extension OldEvent {
    package var sentence: String {
        switch self {
        case .sagaRollingBack(let node, let refusal):
            "\(node.text): the change is rolled back: \(refusal.sentenceWithCode)"
        case .sagaResumed(let node): "\(node.text): the change continues"
        case .moveRollingBack(let group, let refusal):
            "\(group.text): the move is taken back: \(refusal.sentenceWithCode)"
        case .seatsDerived: "the changes that an earlier version has begun continue"
        }
    }

    /// The rule behind it; nil if it needs no explanation.
    package var rule: String? {
        switch self {
        case .sagaRollingBack:
            "a rollback removes only members that this change has added and that are still learners"
        case .sagaResumed, .moveRollingBack, .seatsDerived: nil
        }
    }
}

extension ChangeEvent {
    /// The words if the event records a cancelled removal; nil otherwise.
    package var oldWords: (sentence: String, rule: String)? {
        guard case .started(let change, _) = self, change.isCancelledRemoval else { return nil }
        return (
            "the removal of \(change.node.text) was cancelled after it had begun: the node leaves "
                + "no more groups",
            "the node leaves no more groups, and joins those again that it has left"
        )
    }
}

extension OldSubject {
    package var words: String {
        switch self {
        case .step(let node, let group):
            "the progress of the change of \(node.text) in \(group.text)"
        case .move(let group): "the progress of the move of \(group.text)"
        }
    }
}

extension OldPhase {
    /// Its name in results.
    package static let word = "rollingBack"

    /// Its words in a line of progress.
    package var progress: String { "rolling back (\(refusal.sentenceWithCode))" }

    /// The problem, as the predicate of a sentence about the change.
    package var problem: String { "is rolled back: \(refusal.sentenceWithCode)" }
}
