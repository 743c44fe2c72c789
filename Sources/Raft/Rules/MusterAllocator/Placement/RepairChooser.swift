package import MusterModel
internal import MusterState

/// Rule 8.2: which replica of a group has to be added, replaced or removed, and which node gets the
/// new replica?
///
/// Each answer changes one replica. A lost replica is replaced before a surplus replica is removed.
/// A lost replica stays a member while no other node can take it, unless an operator has given it
/// up.
///
/// For example, g1 wants three replicas, and has them on n1 (zone a), n2 (zone b) and n3, which is
/// being removed. n4 (zone a) and n5 (zone c) could both take the replica of n3. n5 gets it,
/// because zone c has no other replica of g1.
package struct RepairChooser {
    private let placement: Placement

    package init(_ placement: Placement) {
        self.placement = placement
    }

    /// The most urgent move for a group with too few replicas, a lost replica or too many replicas;
    /// nil if there is none.
    ///
    /// - Parameters:
    ///   - replicaNodes: the nodes that have the group's replicas, sorted by name.
    ///   - replicas: how many replicas the group should have.
    ///   - learner: a learner of the group, which is preferred as the target.
    ///   - unableToVote: the members that are down or have lost their disk.
    package func repairMove(
        for replicaNodes: [NodeID], wantedReplicas replicas: Int,
        preferredLearner learner: NodeID? = nil,
        _ requirements: Placement.TargetRequirements = Placement.TargetRequirements(),
        unableToVote: [NodeID] = []
    ) -> Placement.ChosenMove? {
        func canVote(_ node: NodeID) -> Bool {
            placement.hosts[node]?.isUp != false && !unableToVote.contains(node)
        }
        // Members that cannot vote leave first.
        let lost =
            replicaNodes.first { !placement.mayKeepReplicas($0) && !canVote($0) }
            ?? replicaNodes.first { !placement.mayKeepReplicas($0) }
        let kept = replicaNodes.count { placement.mayKeepReplicas($0) }
        if kept < replicas {
            // If the group is short of members and the leaving member still votes, add a replica
            // first and remove that member later.
            let keepsLeavingMember = replicaNodes.count < replicas && lost.map(canVote) ?? false
            let old = keepsLeavingMember ? nil : lost
            let remainingReplicas = replicaNodes.filter { $0 != old }
            let new =
                learner
                ?? repairTarget(remaining: remainingReplicas, current: replicaNodes, requirements)
            if let new {
                return Placement.ChosenMove(
                    source: old, target: new, why: lost == nil ? .missing : .lost)
            }
            // A lost replica stays a member if no node can take its place: its node may return.
            guard let lost, placement.hosts[lost]?.mayDropReplicasWithoutSuccessor ?? false,
                replicaNodes.count > 1
            else { return nil }
            return Placement.ChosenMove(source: lost, target: nil, why: .lost)
        }
        if let lost { return Placement.ChosenMove(source: lost, target: nil, why: .lost) }
        guard replicaNodes.count > replicas, let worst = replicaToRemove(replicaNodes) else {
            return nil
        }
        return Placement.ChosenMove(source: worst, target: nil, why: .surplus)
    }

    /// The move for a member whose node has a new disk; nil if no node can take the replica.
    ///
    /// The same node gets the replica back, unless it is unfit or has failed to copy this replica
    /// before. The second choice is `repairTarget`, and the last is `learner`.
    func repairMove(
        for replicaNodes: [NodeID], nodeWithNewDisk node: NodeID, fallbackLearner learner: NodeID?,
        _ requirements: Placement.TargetRequirements
    ) -> Placement.ChosenMove? {
        let others = replicaNodes.filter { $0 != node }
        let isEligible =
            placement.hosts.look(node) { $0.canAcceptReplica(bytes: requirements.bytes) } ?? false
        let new =
            isEligible && !requirements.previouslyFailedNodes.contains(node)
            ? node : repairTarget(remaining: others, current: others, requirements)
        return (new ?? learner).map { Placement.ChosenMove(source: node, target: $0, why: .lost) }
    }

    /// The node that gets the repaired replica. Nodes without recent failures come first, then
    /// nodes whose backoff has ended, and last the nodes that have failed for this very group.
    private func repairTarget(
        remaining remainingReplicas: [NodeID], current replicaNodes: [NodeID],
        _ requirements: Placement.TargetRequirements
    )
        -> NodeID?
    {
        placement.bestTarget(remaining: remainingReplicas, current: replicaNodes, requirements) {
            node, host in
            requirements.previouslyFailedNodes.firstIndex(of: node).map { $0 + 2 }
                ?? (host.trust == .full ? 0 : 1)
        }
    }

    /// The surplus replica to remove. The preferences are, in order: a node that cannot vote, a
    /// node that is unfit for new replicas, the most crowded zone, the highest load.
    private func replicaToRemove(_ replicaNodes: [NodeID]) -> NodeID? {
        let zones = replicaNodes.map(placement.zone)
        func removalPriority(_ node: NodeID) -> (Int, Int, Int, NodeID) {
            let zone = placement.zone(of: node)
            let unavailability =
                placement.hosts.look(node) { $0.canReceiveReplicas ? 0 : $0.isUp ? 1 : 2 } ?? 2
            return (
                unavailability, zones.count { $0 == zone }, placement.loadAboveFairShare(of: node),
                node
            )
        }
        return replicaNodes.max { removalPriority($0) < removalPriority($1) }
    }
}
