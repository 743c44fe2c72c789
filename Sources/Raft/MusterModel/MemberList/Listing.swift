package import MusterList

/// The part of one node in a `MemberList`.
package struct Listing: Hashable, Sendable {
    /// The version that has added the node, which orders the members; nil if it is no member.
    package var memberSince: MembershipVersion?
    /// Whether it has the data of the cluster.
    package var isSynced = false
    /// The command of its open copy; nil if none is open.
    package var copy: IssuedCommand?
    /// Nil unless its last copy has failed.
    package var failure: CopyFailure?
    /// The requests that wait until it is a member with the data. They also allow a copy over its own data.
    package var requests: [RequestID] = []
    /// Whether an operator has removed it or cancelled its copy, so that it joins only by request.
    package var isExcluded = false
    /// Its removal; nil for a member, and for a node that never was one.
    package var departure: Tombstone?

    /// The node as its list has it. It is not stored, so it is nil in a snapshot of 0.46.0, and in a Raft cluster.
    @Boxed package var node: ListedNode?

    package init() {}

    package var isMember: Bool { memberSince != nil }

    /// The source of its open copy; nil if none is open.
    package var source: NodeID? { copy?.command.action.otherNode }
}

extension NodeState {
    /// Whether the node is up and stays, but is no member with the data yet.
    package var isCandidate: Bool { liveness == .up && !leaving && !listing.isSynced }
}
