package import MusterModel
internal import MusterState

/// Rules 8.2 and 8.8: which replica or leadership of a complete group should move to another node?
///
/// A replica never moves to a zone that has more of the group's other replicas than its present
/// zone has. The only exception is `moveOfFirstReplica`, which gets a node's server started.
///
/// For example, n1 has 10 replicas and the new node n4 has none. If all nodes are in one zone, a
/// group on n1, n2 and n3 moves one replica from its most loaded node to n4.
package struct BalanceChooser {
    /// A smaller difference in the use of two disks is not worth copying large replicas.
    /// The unit is a millionth of a disk.
    private static let toleratedDifferenceInUse: Int128 = 200_000

    private let placement: Placement

    package init(_ placement: Placement) {
        self.placement = placement
    }

    /// A move that spreads the group over more zones, or evens out the load of the nodes; nil if
    /// there is none.
    ///
    /// - Parameter mustEvenOutDisks: whether the move also has to even out the use of the disks.
    package func balancingMove(
        _ replicaNodes: [NodeID], of replicas: Int,
        _ requirements: Placement.TargetRequirements = Placement.TargetRequirements(),
        mustEvenOutDisks: Bool = false
    )
        -> Placement.ChosenMove?
    {
        if replicaNodes.count != replicas
            || placement.isBalanced && isFullySpreadOverZones(replicaNodes)
        {
            return nil
        }
        var best: (choice: Placement.ChosenMove, zoneGain: Int, loadGain: Int)?
        for node in replicaNodes {
            let remainingReplicas = replicaNodes.filter { $0 != node }
            let new = placement.bestTarget(
                remaining: remainingReplicas, current: replicaNodes, requirements
            ) {
                placement.canReceiveRebalancedReplica($1) ? 0 : nil
            }
            // Wait for a target whose report is in doubt. From the second best target, the replica
            // would have to move again.
            guard let new, placement.disk(of: new)?.isInDoubt != true else { continue }
            if mustEvenOutDisks, !evensOutDisks(from: node, to: new, bytes: requirements.bytes) {
                continue
            }
            let zoneGain = placement.gainInZoneDiversity(
                from: node, to: new, remaining: remainingReplicas)
            let loadToGiveUp = placement.hosts.look(node) { $0.loadToGiveUp } ?? 0
            let loadGain = loadToGiveUp - placement.loadAboveFairShare(of: new)
            guard
                zoneGain > 0
                    || zoneGain == 0
                        && loadGain > placement.toleratedImbalance * Placement.loadOfOneReplica
            else { continue }
            if let best, (best.zoneGain, best.loadGain) >= (zoneGain, loadGain) { continue }
            let why: Move.Why = zoneGain > 0 ? .zones : .load
            best = (Placement.ChosenMove(source: node, target: new, why: why), zoneGain, loadGain)
        }
        return best?.choice
    }

    /// Whether the move also brings the use of two disks closer together: its target lacks
    /// replicas, is much emptier than its source, and does not become the fuller one.
    private func evensOutDisks(from old: NodeID, to new: NodeID, bytes: UInt64) -> Bool {
        guard let source = placement.disk(of: old), let target = placement.disk(of: new),
            placement.loadAboveFairShare(of: new) <= -Placement.loadOfOneReplica
        else { return false }
        let difference = source.expectedUse() - target.expectedUse()
        return difference > Self.toleratedDifferenceInUse
            && target.expectedUse(gaining: bytes) <= source.expectedUse(losing: bytes)
    }

    /// A move to a node in `targets` that has no replica and is not receiving one; nil if no such
    /// node can take the replica. The source is the most loaded node in the group's most crowded
    /// zone.
    ///
    /// - Parameter keepsSpread: whether the spread over zones must not get worse.
    func moveOfFirstReplica(
        _ replicaNodes: [NodeID], toOneOf targets: [NodeID], keepsSpread: Bool,
        _ requirements: Placement.TargetRequirements
    ) -> Placement.ChosenMove? {
        let new = placement.bestTarget(remaining: replicaNodes, current: replicaNodes, requirements)
        { node, host in
            host.replicas == 0 && targets.contains(node) ? 0 : nil
        }
        guard let new else { return nil }
        func gain(from old: NodeID) -> (zones: Int, load: Int) {
            let remainingReplicas = replicaNodes.filter { $0 != old }
            let zones = placement.gainInZoneDiversity(
                from: old, to: new, remaining: remainingReplicas)
            return (zones, placement.loadAboveFairShare(of: old))
        }
        guard let old = replicaNodes.max(by: { gain(from: $0) < gain(from: $1) }),
            !keepsSpread || gain(from: old).zones >= 0
        else { return nil }
        return Placement.ChosenMove(source: old, target: new, why: .load)
    }

    /// Whether every replica of the group has a zone of its own, or the cluster has only one zone.
    private func isFullySpreadOverZones(_ replicaNodes: [NodeID]) -> Bool {
        if !placement.hasSeveralZones { return true }
        let zones = replicaNodes.map(placement.zone)
        return zones.indices.allSatisfy { !zones[..<$0].contains(zones[$0]) }
    }

    /// Whether leaderships are spread evenly enough that none has to move.
    var areLeadersBalanced: Bool {
        let most = placement.hosts.values.map(\.leaderCount).max() ?? 0
        return !placement.hosts.hasValue {
            $0.canReceiveReplicas && most - $0.leaderCount > max(1, placement.toleratedImbalance)
        }
    }

    /// The eligible voter that leads the fewest groups, if it leads clearly fewer than `leader`;
    /// nil otherwise.
    package func lessLoadedLeader(of replicaNodes: [NodeID], insteadOf leader: NodeID) -> NodeID? {
        let ledByLeader = placement.hosts.look(leader) { $0.leaderCount } ?? 0
        let candidates = replicaNodes.filter { node in
            node != leader
                && placement.hosts.look(node) {
                    $0.canReceiveReplicas && $0.trustAsLeader.allowsNewMove
                } ?? false
        }
        func leaderCount(_ node: NodeID) -> Int {
            placement.hosts.look(node) { $0.leaderCount } ?? 0
        }
        guard let best = candidates.min(by: { (leaderCount($0), $0) < (leaderCount($1), $1) })
        else { return nil }
        return ledByLeader - leaderCount(best) > max(1, placement.toleratedImbalance) ? best : nil
    }
}
