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

    package init(
        voters: [NodeID], healthy: [NodeID], needed: Int, observed: Timestamp?, unusable: Refusal?,
        condition: Condition, working: [NodeID], running: [NodeID], acceptable: [NodeID]
    ) {
        (self.voters, self.healthy, self.needed) = (voters, healthy, needed)
        (self.observed, self.unusable, self.condition) = (observed, unusable, condition)
        (self.working, self.running, self.acceptable) = (working, running, acceptable)
    }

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
