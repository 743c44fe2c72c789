package import MusterModel

// What the fold and all rules have to know about the allocation of replicas. `MusterAllocator` has the
// two strategies themselves.

extension ClusterState {
    /// Whether each group has its replicas on some of the nodes. Otherwise every node is in every
    /// group.
    package var isPlaced: Bool { replicas > 0 }

    /// Whether the wanted number of voters of a group follows from its observed members. Where
    /// replicas are placed, the policy says how many a group wants.
    package var learnsGroupSizes: Bool { !isPlaced }

    /// Whether a member with a useless disk is replaced by its own node, in all groups at once.
    /// Where replicas are placed, each group repairs its replica with a move.
    package var replacesLostDisksInPlace: Bool { !isPlaced }

    /// The wanted number of replicas of a group, in a cluster that places them.
    ///
    /// - Parameter leaving: a node that is about to give up its replicas.
    package func replicas(of group: borrowing GroupState, without leaving: NodeID? = nil) -> Int {
        guard let own = group.ownReplicas, let policy else { return replicas }
        let asked = Int(min(own, policy.votersMax))
        guard group.isAtMost, asked > replicas else { return asked }
        // A voter whose agent has not been heard yet keeps its replica.
        let unheard = group.voters.count { nodes.place(holding: $0) == nil }
        var able = unheard
        for (place, node) in nodes.keys.enumerated() where node != leaving {
            if able >= asked { break }
            if nodes.look(at: place, { keepsReplicas(node, $0) }) && isMember(node) { able += 1 }
        }
        return min(asked, max(replicas, able))
    }

    /// The wanted number of replicas of the group with this name.
    package func replicas(of group: GroupID) -> Int {
        groups.look(group) { replicas(of: $0) } ?? replicas
    }

    /// Whether a member keeps the replicas that it has.
    package func keepsReplicas(_ node: NodeID, _ known: NodeState) -> Bool {
        changes[node]?.kind.isRemoval != true && known.drained == nil && !known.leaving
            && known.regressed == nil && tombstones[known.identity.store] == nil
            && known.role == .voter
    }

    /// The node on whose disk the move frees space. Nil if no replica leaves, or if the replica was on
    /// a lost disk.
    package func nodeRelieved(by move: Move) -> NodeID? {
        guard let old = move.oldNode, old != move.newNode else { return nil }
        return nodes.look(old) { $0.identity.store } == move.change.store ? old : nil
    }
}
