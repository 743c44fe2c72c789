internal import MusterModel

/// The number of voters of a group, and of healthy ones. They determine whether a change is safe.
struct Quorum {
    var voters: Int
    var healthy: Int

    /// Whether a voter can be added. It counts as failed, because it may fail at once.
    var canGrow: Bool { voters == 1 || healthy >= Proof.quorum(of: voters + 1) }
}
