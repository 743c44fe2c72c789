package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Which nodes should have which replicas?
///
/// A cluster has one of two strategies. With `EveryNodeInEveryGroup`, the change of a node takes it into all
/// groups or out of them. With `PlacedReplicas`, each group has a number of replicas, and *moves* bring them to
/// the right nodes. A join then only admits a node, and a removal waits until the moves have emptied it.
///
/// Moves come about in three stages:
///
/// 1. `Placement` is a plain value with all nodes and their loads. It chooses the node for one replica.
/// 2. `Repairs` and `Improvements` ask it for each group that needs something. The weakest group comes first,
///    unless its moves keep failing.
/// 3. `MoveScheduler` begins these moves, and `CopyTurns` says which of them may copy at the same time.
///
/// A node gets a replica only if it is an admitted voter that stays, is up, is neither held nor damped, reports no
/// trouble, and has room on its disk. For a repair, the first of these differences decides among such nodes:
///
/// 1. A node that has lost its disk gets its own replica back, and a learner of the group is promoted.
/// 2. A node that has not failed to take replicas comes before one that has.
/// 3. The zone with the fewest other replicas of the group comes first.
/// 4. The node that is furthest below its share of all replicas comes first.
///
/// No global plan exists that could become outdated. Each choice changes one replica, and sees all earlier ones.
///
/// It is a class, because it keeps the two values that are expensive in a large cluster.
package final class Allocator {
    package let situation: Situation
    /// Where replicas are and may be.
    package private(set) lazy var placement = Placement(of: situation.cluster, at: situation.now)
    /// Which moves may copy.
    private(set) lazy var turns = CopyTurns(situation)

    package init(_ situation: Situation) { self.situation = situation }

    /// The strategy that the policy of the cluster chooses.
    package var strategy: any AllocationStrategy {
        situation.cluster.isPlaced ? PlacedReplicas(self) : EveryNodeInEveryGroup(situation)
    }

    /// Whether the move of the group may work, because it copies nothing or has its turn to copy.
    package func hasTurn(_ group: GroupID) -> Bool {
        !situation.cluster.seats.isCopyWaiting(in: group) || turns.mayBegin(group)
    }
}

/// A component whose rules depend on the allocation of replicas.
package protocol AllocatingComponent: RuleComponent {
    /// The allocator of the situation.
    var allocator: Allocator { get }
}

extension AllocatingComponent {
    package var situation: Situation { allocator.situation }
    package var placement: Placement { allocator.placement }
    package var strategy: any AllocationStrategy { allocator.strategy }
}
