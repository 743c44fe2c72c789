internal import MusterModel

/// The settings of `muster configure` that a program needs to create its cluster. Nil leaves a setting as it is.
public struct PolicyChange: Hashable, Sendable {
    /// What decides who is a member.
    public enum Source: Hashable, Sendable {
        /// Muster's own list, for a `ClusterService`.
        case events
        /// The Raft groups of a `RaftStore`.
        case raft
    }

    /// With `events`, a node whose heartbeats end also counts as down.
    public var membership: Source?
    /// Whether every node joins without a request.
    public var joinsAutomatically: Bool?
    /// How long a node is down before it is removed.
    public var removalDelay: Duration?
    /// How many voters must remain in a group.
    public var votersMin: UInt32?
    /// How long a learner has to keep up before it votes.
    public var stabilization: Duration?

    /// A change of nothing but the source of the membership.
    public init(membership: Source? = nil) { self.membership = membership }

    fileprivate var patch: PolicyPatch {
        var patch = PolicyPatch()
        patch.membership = membership.map { $0 == .events ? .events : .raft }
        if membership == .events { patch.liveness = .heartbeats }
        patch.joinPolicy = joinsAutomatically.map { $0 ? .open : .listed }
        patch.removalDelay = removalDelay
        patch.votersMin = votersMin
        patch.stabilization = stabilization
        return patch
    }
}

extension Cluster {
    /// Creates or changes the policy. Without one, Muster only observes the cluster.
    ///
    /// ```swift
    /// let answer = try await orders.configure(PolicyChange(membership: .events), because: "set-up", as: "test")
    /// ```
    public func configure(_ change: PolicyChange, because reason: String, as principal: String)
        async throws -> Answer
    {
        try await ask(
            .init(.configure(change.patch), because: reason, as: principal),
            waitingUpTo: .seconds(30))
    }
}
