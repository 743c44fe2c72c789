internal import MusterModel

// Requests about the replicas of groups.

extension Decider {
    /// The refusal if every node is in every group.
    private func unplaced(_ node: NodeID?) -> Refusal? {
        cluster.isPlaced
            ? nil
            : Refusal.unsupported(
                node, "every node is in every group; set the number of replicas first")
    }

    /// Starts the moves that automation would start now. The cluster lets only some copy at a time.
    func place(_ request: Request) throws(Obstacle) -> [Event] {
        try refuse(standalone ?? unplaced(nil) ?? cluster.guarded)
        if let pause = cluster.pause, now < pause.until { throw Obstacle(.paused(pause.until)) }
        return wantedMoves(atMost: 1024).flatMap { group, move in
            var asked = move
            asked.change.principal = request.principal
            return start(asked, in: group)
        }
    }

    /// Empties a node. It stays in the cluster.
    func drain(_ node: NodeID, _ request: Request) throws(Obstacle) -> [Event] {
        try refuse(standalone ?? absent(node) ?? unplaced(node))
        if !cluster.isMember(node) { throw Obstacle(.notMember(node)) }
        if nodes[node]?.drained != nil { return [] }
        // A replica without another place stays, so no override helps.
        try refuse(noRoom(without: node, []))
        return [.node(.drained(node, by: request.principal))]
    }

    /// The refusal if the other nodes are too few for the replicas of this one; nil if they are enough.
    func noRoom(without node: NodeID, _ overrides: [Request.Override]) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        let others = placement.hosts.count { $0.key != node && $0.value.keeps }
        let short = groups.first {
            $0.value.has(node) && others < cluster.replicas(of: $0.value, without: node)
        }
        return short.map { group, state in
            Refusal.tooFewNodes(
                in: group, node, UInt32(clamping: others),
                UInt32(clamping: cluster.replicas(of: state, without: node)))
        }
    }

    /// Moves one replica to another node.
    func moveReplica(
        _ request: Request, of group: GroupID, from old: NodeID, to new: NodeID
    ) throws(Obstacle) -> [Event] {
        try refuse(standalone ?? unplaced(old) ?? absent(old) ?? absent(new))
        guard let state = groups[group] else {
            throw Obstacle(.unknownGroup(in: group))
        }
        if let seat = seats.of(group).first(where: { state.move != nil || cluster.isOpen($0) }) {
            let change = state.move?.change ?? cluster.record(of: seat)
            throw Obstacle(.busy(change.node, with: change, group: group, at: now))
        }
        if state.member(old) == nil {
            throw Obstacle(.notMember(in: group, old))
        }
        if state.member(new) != nil {
            throw Obstacle(.alreadyMember(in: group, new))
        }
        guard let host = placement.hosts[new], host.takes else {
            let isLeaving = nodes[new]?.liveness == .up && placement.hosts[new]?.keeps == false
            let drained = Refusal.unsupported(new, "\(new) gets no replicas; release it first")
            throw Obstacle(
                holding(of: new) ?? damping(of: new)
                    ?? (isLeaving ? drained : Refusal.nodeDown(new)))
        }
        let change = Placement.Change(old: old, new: new, why: .request)
        guard let move = move(change, in: group, request) else { return [] }
        let proof = proveReplacement(move.change, in: group, request)
        if let refusal = proof.refusal { throw Obstacle(refusal, [proof]) }
        return [.request(.accepted(request.id, nil))] + start(move, in: group, [proof])
    }
}
