internal import MusterModel

/// The number of voters of a group, and of the healthy ones among them.
package struct VoterCounts {
    package var voters: Int
    package var healthy: Int

    package init(voters: Int, healthy: Int) {
        self.voters = voters
        self.healthy = healthy
    }

    /// Whether the group would still have a healthy majority if it added a voter that failed at
    /// once. A group of one voter may always grow.
    package var canSafelyAddVoter: Bool { voters == 1 || healthy >= Proof.quorum(of: voters + 1) }
}
