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
        return wantedMoves(atMost: 1024, isAsked: true).flatMap { group, move in
            var asked = move
            asked.change.principal = request.principal
            return start(asked, in: group).all
        }
    }

    /// Empties a node. It stays in the cluster. The request is answered when the node has no replica.
    func drain(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(standalone ?? absent(node) ?? unplaced(node))
        if !cluster.isMember(node) { throw Obstacle(.notMember(node)) }
        let isDrained = nodes[node]?.drained != nil
        // A replica without another place stays, so no override helps.
        if !isDrained { try refuse(noRoom(without: node, [])) }
        guard isEmpty(node) else {
            let drained = NodeEvent.drained(node, by: request.principal, request: request.id)
            return accepted(request).then([.node(drained)])
        }
        return completed(request).after(
            isDrained ? [] : [.node(.drained(node, by: request.principal))])
    }

    /// Answers the requests to drain a node when it is empty, or is not drained any more.
    func verdict(onDrainOf node: NodeID) -> Verdict {
        let isEmpty = isEmpty(node)
        if !isEmpty && nodes[node]?.drained != nil {
            if cluster.isInAnyGroup(node) || cluster.unreportedGroups(of: node).isEmpty {
                return .wait(Wait(.replicas(node), until: .others([.placement])))
            }
            return waitForGroups(of: node, since: nodes[node]?.drained ?? now)
        }
        let failure: Refusal? = isEmpty ? nil : .superseded(node)
        let own = cluster.drains.filter { $0.node == node }
        return .settled(unless: own.map { .request(.completed($0.request, failure)) })
    }

    /// Whether no group has the node as a member or may have it, and no command that may add it is in progress.
    private func isEmpty(_ node: NodeID) -> Bool {
        !cluster.isInAnyGroup(node) && cluster.unreportedGroups(of: node).isEmpty
            && !seats.all.contains {
                $0.node == node && $0.step.outstanding?.command.require != nil
            }
    }

    /// The refusal if the other nodes are too few for the replicas of this one; nil if they are enough.
    func noRoom(without node: NodeID, _ overrides: [Request.Override]) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        let others = placement.hosts.count { $0.key != node && $0.value.keeps }
        let short = groups.first { _, state in
            // A learner that is meant to stay one needs no successor.
            let isReplica = nodes[node]?.role ?? .voter == .voter || state.voters.contains(node)
            return state.has(node) && isReplica
                && others < cluster.replicas(of: state, without: node)
        }
        return short.map { group, state in
            Refusal.tooFewNodes(
                in: group, node, UInt32(clamping: others),
                UInt32(clamping: cluster.replicas(of: state, without: node)))
        }
    }

    /// Ends the move of a group. Automation then leaves the group alone for a while.
    func cancelMove(_ request: Request, of group: GroupID) throws(Obstacle) -> Events {
        guard let state = groups[group] else { throw Obstacle(.unknownGroup(in: group)) }
        guard let move = state.move else { throw Obstacle(.noMove(in: group)) }
        let (own, node) = (seats.of(.move(group)), move.change.joiner.node)
        if isPastReturn(move, in: group) || own.contains(where: awaitsVote) {
            throw Obstacle(.tooLate(in: group, node))
        }
        return end(.move(move, in: group), own, .supersededBy(in: group, node, request.id.text))
    }

    /// Moves one replica to another node.
    func moveReplica(
        _ request: Request, of group: GroupID, from old: NodeID, to new: NodeID
    ) throws(Obstacle) -> Events {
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
        try refuse(host.lackOfRoom(on: new, for: group, cluster))
        let choice = Placement.Choice(old: old, new: new, why: .request)
        guard let move = move(choice, in: group, request) else { return completed(request) }
        let proof = proveReplacement(move.change, in: group, request)
        if let refusal = proof.refusal { throw Obstacle(refusal, [proof]) }
        return accepted(request).then(start(move, in: group, [proof]).all)
    }
}
