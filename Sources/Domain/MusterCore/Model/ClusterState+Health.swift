package import MusterModel

/// The health of a group: whether it works, and what proofs count.
package struct GroupHealth: Hashable, Sendable {
    /// The voters of the last committed configuration, in node order.
    package var voters: [NodeID]
    /// The healthy voters, in node order.
    package var healthy: [NodeID]
    /// A majority of the voters.
    package var needed: Int
    /// The append time of the newest view; nil if there is none.
    package var observed: Timestamp?
    /// Why nothing can be proved for the group now; nil if the newest view is usable.
    package var unusable: Refusal?

    /// Whether a majority works, as far as anybody can tell.
    package var condition: Condition
    /// The voters that take part in the group according to its leader, in node order. Unlike
    /// `healthy`, this does not depend on the heartbeats of their agents.
    package var working: [NodeID]
    /// The voters whose agents say that their servers run, in node order.
    package var running: [NodeID]
    /// The voters of a lost group that had lost entries and have caught up, so that a person can
    /// accept them.
    package var acceptable: [NodeID]

    /// Whether a group works.
    package enum Condition: Hashable, Sendable {
        case works
        /// No majority is left, so the group accepts no writes.
        case lost
        /// Nobody is heard who could tell.
        case unknown
    }

    /// Whether the leader is so new that `healthy` and `spare` are not known yet.
    package var isUnknown: Bool { unusable?.code == .newTerm }

    /// The number of healthy voters that may fail; negative if there is no majority.
    package var spare: Int { healthy.count - needed }
}

extension ClusterState {
    /// The health of a group at a moment.
    package func health(
        of group: GroupID, evidence: Evidence, at moment: Timestamp
    ) -> GroupHealth {
        let decider = decider(evidence, at: moment)
        // No decision stores what is read.
        return decider.evidence.searching { Self.health(GroupContext(decider, group, mover: nil)) }
    }

    /// Whether the node is a member of the group on its present disk, and keeps up with the leader. A hold
    /// makes no difference.
    package func hasCaughtUp(
        _ node: NodeID, in group: GroupID, evidence: Evidence, at moment: Timestamp
    ) -> Bool {
        let decider = decider(evidence, at: moment)
        return decider.evidence.searching {
            let context = GroupContext(decider, group, mover: nil, subject: node)
            guard context.unusable?.code.isPassing ?? true, let view = context.view(of: node) else {
                return false
            }
            return context.isHealthy(view)
        }
    }

    /// The seats of nodes that a change is still bringing into a group, or to their role there.
    package var comingSeats: [Seat] {
        seats.all.filter { seat in
            // A node that replaces itself is out of its groups while its disk is cleared.
            let returns = seat.want == .out && seat.instead == seat.node && seat.owner != nil
            return returns || seat.want.isEntry && isOpen(seat)
        }
    }

    private static func health(_ context: GroupContext) -> GroupHealth {
        let unusable = context.quorumLost ?? context.unusable
        return GroupHealth(
            voters: context.voters, healthy: context.healthyVoters,
            needed: Proof.quorum(of: context.voters.count),
            observed: context.observation?.heard.appended, unusable: unusable,
            condition: context.condition, working: context.workingVoters,
            running: context.voters.filter(context.isSeenRunning),
            acceptable: unusable?.code == .quorumLost
                ? context.voters.filter(context.decider.mayAcceptLog) : [])
    }

    /// The zone that holds so many of these voters that the others are no majority. Nil when there
    /// is none, and for fewer than three voters, which a single failure stops in any case.
    package func indispensableZone(of voters: [NodeID]) -> String? {
        if voters.count < 3 { return nil }
        let spare = voters.count - Proof.quorum(of: voters.count)
        return voters.lazy.compactMap { nodes[$0]?.zone }.first { zone in
            !zone.isEmpty && voters.count { nodes[$0]?.zone == zone } > spare
        }
    }
}
