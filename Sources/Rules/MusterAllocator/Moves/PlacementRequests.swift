internal import MusterAdmission
internal import MusterIntents
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// The requests about the replicas of placed groups: `place`, `drain`, `move` and the cancellation of a move.
package struct PlacementRequests: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var admission: RequestAdmission { RequestAdmission(situation) }

    /// Starts the moves that automation would start now. Only some of them copy at a time.
    package func place(_ request: Request) throws(Obstacle) -> [Event] {
        try refuse(admission.refusalIfUnmanaged ?? refusalIfNotPlaced(nil))
        try refuse(cluster.refusalIfRemovalsAreSuspended ?? automation.refusalIfPaused)
        return MoveScheduler(allocator).dueMoves(atMost: 1024, for: .person).flatMap { due in
            var asked = due.move
            asked.change.principal = request.principal
            return ReplicaMove(allocator, asked, in: due.group).begin().all
        }
    }

    /// Empties a node, which stays in the cluster. The request is answered when the node has no replica.
    package func drain(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(
            admission.refusalIfUnmanaged ?? admission.refusalIfUnknown(node)
                ?? refusalIfNotPlaced(node))
        if !cluster.isMember(node) { throw Obstacle(.notMember(node)) }
        let isDrained = nodes[node]?.drained != nil
        // A drain never gives up a replica that has no other place, so no override helps.
        if !isDrained { try refuse(strategy.refusalIfTooFewNodes(without: node, overrides: [])) }
        guard isEmpty(node) else {
            let drained = NodeEvent.drained(node, by: request.principal, request: request.id)
            return request.accepted.then([.node(drained)])
        }
        return request.completed.after(
            isDrained ? [] : [.node(.drained(node, by: request.principal))])
    }

    /// Moves one replica to another node.
    package func move(
        _ request: Request, of group: GroupID, from old: NodeID, to new: NodeID
    ) throws(Obstacle) -> Events {
        try refuse(admission.refusalIfUnmanaged ?? refusalIfNotPlaced(old))
        try refuse(admission.refusalIfUnknown(old) ?? admission.refusalIfUnknown(new))
        guard let state = groups[group] else { throw Obstacle(.unknownGroup(in: group)) }
        if let seat = seats.of(group).first(where: { state.move != nil || cluster.isOpen($0) }) {
            let change = state.move?.change ?? cluster.record(of: seat)
            throw Obstacle(.busy(change.node, with: change, group: group, at: now))
        }
        if state.member(old) == nil { throw Obstacle(.notMember(in: group, old)) }
        if state.member(new) != nil { throw Obstacle(.alreadyMember(in: group, new)) }
        guard let host = placement.hosts[new], host.takes else {
            throw Obstacle(refusalForUnfitTarget(new))
        }
        try refuse(host.refusalIfDiskIsTooFull(on: new, for: group, cluster))
        let choice = Placement.Choice(old: old, new: new, why: .request)
        guard let move = ReplicaMove(allocator, choice, in: group, for: request) else {
            return request.completed
        }
        let proof = WantedSeats(situation)
            .proveReplacement(move.change, in: group, overrides: request.overrides)
        if let refusal = proof.refusal { throw Obstacle(refusal, [proof]) }
        return request.accepted.then(move.begin(proofs: [proof]).all)
    }

    /// Ends the move of a group. Automation then leaves the group alone for a while.
    package func cancelMove(_ request: Request, of group: GroupID) throws(Obstacle) -> Events {
        guard let state = groups[group] else { throw Obstacle(.unknownGroup(in: group)) }
        guard let move = state.move else { throw Obstacle(.noMove(in: group)) }
        let (own, node) = (seats.of(.move(group)), move.change.joiner.node)
        if move.isPastReturn(in: group, cluster)
            || own.contains(where: WantedSeats(situation).awaitsVote)
        {
            throw Obstacle(.tooLate(in: group, node))
        }
        return ReplicaMove(allocator, move, in: group)
            .end(.supersededBy(in: group, node, request.id.text))
    }

    /// Answers the requests to drain a node when it is empty, or is not drained any more.
    package func verdict(onDrainOf node: NodeID) -> Verdict {
        let isEmpty = isEmpty(node)
        if !isEmpty, let since = nodes[node]?.drained {
            if cluster.isInAnyGroup(node) || cluster.unreportedGroups(of: node).isEmpty {
                return waits.forReplicas(toLeave: node)
            }
            return waits.forUnreportedGroups(of: node, since: since)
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

    private func refusalForUnfitTarget(_ node: NodeID) -> Refusal {
        let isLeaving = nodes[node]?.liveness == .up && placement.hosts[node]?.keeps == false
        let drained = Refusal.unsupported(node, "\(node) gets no replicas; release it first")
        return automation.refusalIfHeld(node) ?? automation.refusalIfDamped(node)
            ?? (isLeaving ? drained : Refusal.nodeDown(node))
    }

    private func refusalIfNotPlaced(_ node: NodeID?) -> Refusal? {
        let reason = "every node is in every group; set the number of replicas first"
        return cluster.isPlaced ? nil : .unsupported(node, reason)
    }
}
