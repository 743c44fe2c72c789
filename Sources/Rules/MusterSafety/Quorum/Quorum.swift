internal import MusterModel

/// The number of voters of a group, and of the healthy ones among them.
package struct Quorum {
    package var voters: Int
    package var healthy: Int

    package init(voters: Int, healthy: Int) {
        self.voters = voters
        self.healthy = healthy
    }

    /// Whether a voter can be added. The new voter counts as failed, because it may fail at once.
    package var canGrow: Bool { voters == 1 || healthy >= Proof.quorum(of: voters + 1) }
}
