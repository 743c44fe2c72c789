package import MusterModel

/// The differences between the two allocation strategies that matter outside the allocator.
///
/// A rule reads the one trait that it depends on, and does not ask which strategy is in use.
/// `MusterAllocator` has the strategies themselves.
package struct AllocationTraits: Sendable {
    /// Whether the target size of a group follows its observed members. Otherwise the
    /// policy or the engine sets that number.
    package let derivesTargetSizeFromMembers: Bool
    /// Whether Muster keeps the members and roles that somebody has set with the engine's own
    /// tools.
    package let adoptsManualChanges: Bool
    /// Whether a node that has lost its data rejoins all its groups in one change. Otherwise each
    /// group repairs its own replica with a move.
    package let replacesLostDisksInPlace: Bool
    /// Whether an operator can promote and demote members.
    package let allowsRoleChanges: Bool
    /// Whether a silent node is removed only if the leaders of all its groups report it as
    /// unreachable. Otherwise one leader is enough, if no other leader disagrees.
    package let needsEveryLeaderToConfirmSilence: Bool
    /// Whether a node can be a member of the cluster, and keep its server running, while it is in
    /// no group.
    package let allowsMembersWithoutReplicas: Bool
    /// Whether replicas come to a node and leave it one at a time, by moves.
    package let movesReplicasIndividually: Bool

    fileprivate static let everyNodeInEveryGroup = AllocationTraits(
        derivesTargetSizeFromMembers: true,
        adoptsManualChanges: true,
        replacesLostDisksInPlace: true,
        allowsRoleChanges: true,
        needsEveryLeaderToConfirmSilence: true,
        allowsMembersWithoutReplicas: false,
        movesReplicasIndividually: false)

    fileprivate static let placedReplicas = AllocationTraits(
        derivesTargetSizeFromMembers: false,
        adoptsManualChanges: false,
        replacesLostDisksInPlace: false,
        allowsRoleChanges: false,
        needsEveryLeaderToConfirmSilence: false,
        allowsMembersWithoutReplicas: true,
        movesReplicasIndividually: true)
}

extension ClusterState {
    /// Whether each group has its replicas on only some of the nodes. Otherwise every node is in
    /// every group.
    package var isPlaced: Bool { replicas > 0 }

    /// The traits of the allocation strategy that the policy chooses.
    package var allocation: AllocationTraits { isPlaced ? .placedReplicas : .everyNodeInEveryGroup }
}
