internal import MusterModel

// The wording of what releases without seats have recorded.

extension Messages {
    static func sentence(_ event: OldEvent) -> String {
        switch event {
        case .sagaRollingBack(let node, let refusal):
            "\(node.text): the change is rolled back: \(sentence(refusal))"
        case .sagaResumed(let node): "\(node.text): the change continues"
        case .moveRollingBack(let group, let refusal):
            "\(group.text): the move is taken back: \(sentence(refusal))"
        case .seatsDerived: "the changes that an earlier version has begun continue"
        }
    }

    static func rule(_ event: OldEvent) -> String? {
        switch event {
        case .sagaRollingBack:
            "a rollback removes only members that this change has added and that are still learners"
        case .sagaResumed, .moveRollingBack, .seatsDerived: nil
        }
    }

    /// The sentence if the event records a cancelled removal; nil otherwise.
    static func oldSentence(_ event: ChangeEvent) -> String? {
        guard case .started(let change, _) = event, change.isCancelledRemoval else { return nil }
        return "the removal of \(change.node.text) was cancelled after it had begun: the node leaves "
            + "no more groups"
    }

    /// The rule if the event records a cancelled removal; nil otherwise.
    static func oldRule(_ event: ChangeEvent) -> String? {
        guard case .started(let change, _) = event, change.isCancelledRemoval else { return nil }
        return "the node leaves no more groups, and joins those again that it has left"
    }

    static func words(_ subject: OldSubject) -> String {
        switch subject {
        case .step(let node, let group):
            "the progress of the change of \(node.text) in \(group.text)"
        case .move(let group): "the progress of the move of \(group.text)"
        }
    }
}

extension OldPhase {
    /// Its name in results.
    static let word = "rollingBack"

    /// Its words in a line of progress.
    var progress: String { "rolling back (\(Messages.sentence(refusal)))" }

    /// The problem, as the predicate of a sentence about the change.
    var problem: String { "is rolled back: \(Messages.sentence(refusal))" }
}
