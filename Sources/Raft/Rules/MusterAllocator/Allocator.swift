package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Which nodes should have which replicas?
///
/// A cluster has one of two strategies. With `EveryNodeInEveryGroup`, the change of a node takes it
/// into all groups or out of them. With `PlacedReplicas`, each group has a number of replicas, and
/// *moves* bring them to the right nodes. A join then only admits a node, and a removal waits until
/// the moves have emptied it.
///
/// Moves come about in three stages:
///
/// 1. `Placement` has all nodes and their loads. `RepairChooser`, `ReliefChooser` and
///    `BalanceChooser` choose one move from it.
/// 2. `Repairs` and `Rebalancing` ask them for each group that needs a move. The weakest group
///    comes first, unless its moves keep failing.
/// 3. `MoveScheduler` begins these moves, and `CopySlots` says which of them may copy at the same
///    time.
///
/// A node gets a replica only if it is an admitted voter that stays, is up, is neither held nor
/// flapping, reports no trouble, and has enough space on its disk. For a repair, the first of these
/// differences decides among such nodes:
///
/// 1. A node that has lost its disk gets its own replica back. In other repairs, a fit learner of
///    the group is promoted.
/// 2. A node that has not failed to take replicas comes before one that has.
/// 3. The zone with the fewest other replicas of the group comes first.
/// 4. The node that is furthest below its share of all replicas comes first.
///
/// Three things always hold:
///
/// - A group has at most one move at a time, and a move changes one replica or one leadership.
/// - Each choice counts the running moves and the earlier choices as made, so no global plan exists
///   that could become outdated.
/// - Rebalancing starts only if no repair can start.
///
/// This type is a class, so that it can cache `placement` and `copySlots`, which are expensive to
/// compute.
package final class Allocator {
    package let situation: Situation
    /// The nodes with their loads, and whether each may keep or receive replicas.
    package private(set) lazy var placement = Placement(of: situation.cluster, at: situation.now)
    /// Which moves may copy data now, within the limits on concurrent copies.
    private(set) lazy var copySlots = CopySlots(situation)

    package init(_ situation: Situation) { self.situation = situation }

    /// The strategy that the policy of the cluster chooses.
    package var strategy: any AllocationStrategy {
        situation.cluster.isPlaced ? PlacedReplicas(self) : EveryNodeInEveryGroup(situation)
    }

    /// Whether the group's move may proceed: it is not queued for a data copy, or a copy slot is
    /// free for it.
    package func mayProceedWithMove(_ group: GroupID) -> Bool {
        !situation.cluster.seats.isCopyWaiting(in: group) || copySlots.mayStartCopy(group)
    }
}

/// A component whose rules depend on the allocation of replicas.
package protocol ComponentWithAllocator: RuleComponent {
    /// The shared allocator, which caches the loads of the nodes.
    var allocator: Allocator { get }
}

extension ComponentWithAllocator {
    package var situation: Situation { allocator.situation }
    package var placement: Placement { allocator.placement }
    package var strategy: any AllocationStrategy { allocator.strategy }
}
