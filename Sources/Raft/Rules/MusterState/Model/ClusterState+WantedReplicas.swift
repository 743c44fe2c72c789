package import MusterModel

// How many replicas each group should have, and which nodes may keep theirs.

extension ClusterState {
    /// Whether each group has its replicas on only some of the nodes. Otherwise every node is in
    /// every group.
    ///
    /// With placement, the policy sets the size of a group, and moves undo changes by hand. A node stays a
    /// member while it has no replica. Rules that plan changes ask the `AllocationStrategy` instead.
    package var isPlaced: Bool { replicas > 0 }

    /// The wanted number of replicas of a group, in a cluster that places replicas.
    ///
    /// The engine's setting for the group overrides the policy's number, up to `votersMax`. If that
    /// setting is only an upper limit, the group exceeds the policy's number only as far as there
    /// are nodes that may keep a replica.
    ///
    /// - Parameter leaving: a node that is about to give up its replicas.
    package func replicas(of group: borrowing GroupState, without leaving: NodeID? = nil) -> Int {
        guard let engineReplicas = group.ownReplicas, let policy else { return replicas }
        let asked = Int(min(engineReplicas, policy.votersMax))
        guard group.isAtMost, asked > replicas else { return asked }
        // Count voters whose agents have never reported as able to keep their replicas.
        let unheard = group.voters.count { nodes.place(holding: $0) == nil }
        var eligible = unheard
        for (position, node) in nodes.keys.enumerated() where node != leaving {
            if eligible >= asked { break }
            if nodes.look(at: position, { keepsReplicas(node, $0) }) && isMember(node) {
                eligible += 1
            }
        }
        return min(asked, max(replicas, eligible))
    }

    /// The wanted number of replicas of the group with this name.
    package func replicas(of group: GroupID) -> Int {
        groups.look(group) { replicas(of: $0) } ?? replicas
    }

    /// Whether `GroupIndex` shows that each group without a move has its wanted number of replicas,
    /// and no learner. False if the index cannot tell.
    package var allGroupsHaveTargetSize: Bool {
        guard index.isKept, let policy else { return false }
        return index.sizes.keys.allSatisfy { size in
            let asked = size.ownReplicas.map { min($0, policy.votersMax) } ?? policy.replicas
            let dependsOnNodes = size.isAtMost && asked > policy.replicas
            return size.voters == asked && size.learners == 0 && !dependsOnNodes
        }
    }

    /// Whether the node may keep its replicas: it has the role of voter, has lost no log entries,
    /// and is not leaving, drained or removed.
    package func keepsReplicas(_ node: NodeID, _ nodeState: NodeState) -> Bool {
        changes[node]?.kind.isRemoval != true && nodeState.drained == nil && !nodeState.leaving
            && nodeState.regressed == nil && tombstones[nodeState.identity.store] == nil
            && nodeState.role == .voter
    }

    /// The node on whose disk the move frees space. Nil if no replica leaves, or if the replica was
    /// on a lost disk.
    package func nodeThatGainsSpace(from move: Move) -> NodeID? {
        guard let old = move.oldNode, old != move.newNode else { return nil }
        return nodes.look(old) { $0.identity.store } == move.change.store ? old : nil
    }
}
