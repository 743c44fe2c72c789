/// An event about the pending removal of a silent node.
package enum RemovalEvent: Hashable, Sendable {
    indirect case scheduled(NodeID, store: StoreID, due: Timestamp)
    /// The deadline starts again in full, or is extended.
    case rescheduled(NodeID, due: Timestamp, why: RescheduleReason)
    case cancelled(NodeID, why: CancelReason)
    /// The reason why a removal cannot start. Written when it changes.
    indirect case blocked(NodeID, Refusal, proofs: [Proof])

    /// Why a deadline changes.
    package enum RescheduleReason: String, CaseIterable, Hashable, Sendable {
        case gap
        case thaw
        case evidence
        case extended
        /// A hold, a pause or damping has ended.
        case released
    }

    /// Why a pending removal ended.
    package enum CancelReason: String, CaseIterable, Hashable, Sendable {
        case heard
        case contact
        case request
        case removed
        case policy
    }

    package var node: NodeID {
        switch self {
        case .scheduled(let node, _, _), .rescheduled(let node, _, _), .cancelled(let node, _),
            .blocked(let node, _, _):
            node
        }
    }
}

/// An event about a change of a node's membership.
package enum ChangeEvent: Hashable, Sendable {
    /// A removal has a proof for each group.
    indirect case started(Change, proofs: [Proof])
    indirect case stalled(NodeID, Refusal, retryAt: Timestamp)
    case superseded(NodeID, by: Change.Kind)
    indirect case ended(NodeID, Refusal?)

    var node: NodeID {
        switch self {
        case .started(let change, _): change.node
        case .stalled(let node, _, _), .superseded(let node, _), .ended(let node, _): node
        }
    }
}

/// An event about a step of a change in one group, or for the whole node.
package enum StepEvent: Hashable, Sendable {
    /// A step starts in a new group, or replaces the current step.
    indirect case started(NodeID, GroupID?, Step.Name)
    indirect case blocked(NodeID, GroupID?, Refusal, proof: Proof?)
    /// The effect was observed, or is no longer wanted. `next` starts; nil: the group is done.
    indirect case done(NodeID, GroupID?, Step.Name, next: Step.Name?)
    indirect case failed(NodeID, GroupID?, Step.Name, Refusal)

    var subject: (node: NodeID?, group: GroupID?) {
        switch self {
        case .started(let node, let group, _), .blocked(let node, let group, _, _),
            .done(let node, let group, _, _), .failed(let node, let group, _, _):
            (node, group)
        }
    }
}

/// An event about a command for an agent.
package enum CommandEvent: Hashable, Sendable {
    /// A command with its proof, or with the proofs of all groups if it affects the whole node.
    indirect case issued(Command, proofs: [Proof])
    indirect case reported(CommandID, NodeID, GroupID?)
    /// The command failed without effect. The next attempt is not before `notBefore`.
    indirect case failed(CommandID, NodeID, GroupID?, CommandFailure, notBefore: Timestamp)
    indirect case inDoubt(CommandID, NodeID, GroupID?)
    indirect case doubtResolved(CommandID, NodeID, GroupID?, effect: Bool)
    /// Asks an agent for a new view. This does not change the group.
    indirect case observationAsked(Command)
    /// Asks an agent to correct the address of its node. The request is nil for automation.
    indirect case addressAsked(Command, RequestID?)
    /// That command has ended. The refusal is nil if it has succeeded.
    indirect case addressSettled(NodeID, Refusal?)

    var subject: (node: NodeID?, group: GroupID?) {
        switch self {
        case .issued(let command, _), .observationAsked(let command), .addressAsked(let command, _):
            (command.node, command.group)
        case .addressSettled(let node, _): (node, nil)
        case .reported(_, let node, let group), .failed(_, let node, let group, _, _),
            .inDoubt(_, let node, let group), .doubtResolved(_, let node, let group, _):
            (node, group)
        }
    }
}
