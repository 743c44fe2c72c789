extension Command.Action {
    /// The step that issues the command; nil if it belongs to no step of its own.
    package var step: Step.Name? {
        switch self {
        case .prepareNode: .clear
        case .syncGroup: .seed
        case .startMember: .start
        case .stopMember: .stop
        case .addMember: .learner
        case .promoteMember: .promote
        case .demoteMember: .demote
        case .removeMember: .remove
        case .transferLeadership: .transfer
        case .observeGroup, .updateAddress: nil
        }
    }

    /// Whether the command changes the members of a Raft configuration.
    package var changesMembers: Bool { [.learner, .promote, .demote, .remove].contains(step) }
}
