package import MusterModel

/// How far the pending removal of a silent node is. It reads the verdict that the journal has recorded,
/// so it also works for a past state, which has no evidence.
package enum RemovalPhase: Sendable {
    /// No node is removed at the moment.
    case suspended(Refusal)
    case blocked(Refusal)
    case proposed(SequenceNumber)
    /// The policy does not let automation remove the node.
    case observed
    case waiting(until: Timestamp)
    case due

    /// Nil if no removal of the node is pending.
    package init?(of node: NodeID, in state: ClusterState, at now: Timestamp) {
        guard let removal = state.nodes[node]?.removal else { return nil }
        let proposal = state.proposals.first {
            $0.node == node && ($0.rule == .removal || $0.rule == .replacement)
        }
        self =
            if let refusal = state.refusalIfRemovalsAreSuspended {
                .suspended(refusal)
            } else if let refusal = removal.blocked ?? proposal?.withheld {
                .blocked(refusal)
            } else if let proposal {
                .proposed(proposal.id)
            } else if state.policy?.removesSilentNodes == false {
                .observed
            } else {
                removal.due > now ? .waiting(until: removal.due) : .due
            }
    }
}
