internal import MusterAdmission
internal import MusterIntents
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// The requests about the replicas of placed groups: `place`, `drain`, `move` and the cancellation
/// of a move.
package struct PlacementRequests: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    private var requestAdmission: RequestAdmission { RequestAdmission(situation) }

    /// Starts the moves that automation would start now. The limit on concurrent copies still
    /// applies.
    package func eventsStartingDueMoves(_ request: Request) throws(RefusalError) -> [Event] {
        try throwIfRefused(
            requestAdmission.refusalIfClusterHasNoPolicy ?? refusalIfPlacementIsOff(nil))
        try throwIfRefused(cluster.refusalIfRemovalsAreSuspended ?? automation.refusalIfPaused)
        return MoveScheduler(allocator).dueMoves(atMost: 1024, for: .person).flatMap { due in
            var asked = due.move
            asked.change.principal = request.principal
            return ReplicaMove(allocator, asked, in: due.group).eventsToStart().all
        }
    }

    /// Starts moving all replicas off a node, which stays in the cluster. The request completes
    /// when the node has no replica left.
    package func eventsStartingDrain(_ request: Request, _ node: NodeID) throws(RefusalError)
        -> NonEmptyEvents
    {
        try throwIfRefused(
            requestAdmission.refusalIfClusterHasNoPolicy ?? requestAdmission.refusalIfUnknown(node)
                ?? refusalIfPlacementIsOff(node))
        if !cluster.isMember(node) { throw RefusalError(.notMember(node)) }
        let isDrained = nodes[node]?.drained != nil
        // Ignore the request's overrides: a drain only moves replicas, so it always needs enough
        // other nodes.
        if !isDrained {
            try throwIfRefused(strategy.refusalIfTooFewNodes(without: node, overrides: []))
        }
        guard hasNoReplicas(node) else {
            let drained = NodeEvent.drained(node, by: request.principal, request: request.id)
            return request.acceptanceEvents.appending([.node(drained)])
        }
        return request.completionEvents.prepending(
            isDrained ? [] : [.node(.drained(node, by: request.principal))])
    }

    /// Moves one replica to another node.
    package func eventsStartingMove(
        _ request: Request, of group: GroupID, from old: NodeID, to new: NodeID
    ) throws(RefusalError) -> NonEmptyEvents {
        try throwIfRefused(
            requestAdmission.refusalIfClusterHasNoPolicy ?? refusalIfPlacementIsOff(old))
        try throwIfRefused(
            requestAdmission.refusalIfUnknown(old) ?? requestAdmission.refusalIfUnknown(new))
        guard let state = groups[group] else { throw RefusalError(.unknownGroup(in: group)) }
        if let seat = seats.of(group).first(where: { state.move != nil || cluster.isInProgress($0) }
        ) {
            let change = state.move?.change ?? cluster.owningChange(of: seat)
            throw RefusalError(.busy(change.node, with: change, group: group, at: now))
        }
        if state.member(old) == nil { throw RefusalError(.notMember(in: group, old)) }
        if state.member(new) != nil { throw RefusalError(.alreadyMember(in: group, new)) }
        guard let host = placement.hosts[new], host.canReceiveReplicas else {
            throw RefusalError(refusalForUnfitTarget(new))
        }
        try throwIfRefused(host.refusalIfDiskIsTooFull(on: new, for: group, cluster))
        let choice = Placement.ChosenMove(source: old, target: new, why: .request)
        guard let move = ReplicaMove(allocator, choice, in: group, for: request) else {
            return request.completionEvents
        }
        let proof = WantedSeats(situation)
            .proveReplacement(move.change, in: group, overrides: request.overrides)
        if let refusal = proof.refusal { throw RefusalError(refusal, [proof]) }
        return request.acceptanceEvents.appending(move.eventsToStart(proofs: [proof]).all)
    }

    /// Cancels the group's move. Automation then starts no new move of that group for a while.
    package func eventsCancellingMove(_ request: Request, of group: GroupID) throws(RefusalError)
        -> NonEmptyEvents
    {
        guard let state = groups[group] else { throw RefusalError(.unknownGroup(in: group)) }
        guard let move = state.move else { throw RefusalError(.noMove(in: group)) }
        let (ownedSeats, node) = (seats.of(.move(group)), move.change.joiningNode.node)
        if move.isTooLateToCancel(in: group, cluster)
            || ownedSeats.contains(where: WantedSeats(situation).mayBecomeVoterByItself)
        {
            throw RefusalError(.tooLate(in: group, node))
        }
        return ReplicaMove(allocator, move, in: group)
            .eventsToEnd(.supersededBy(in: group, node, request.id.text))
    }

    /// Completes the requests to drain a node when the node has no replicas left, or fails them if
    /// the drain was cancelled.
    package func verdict(onDrainOf node: NodeID) -> Verdict {
        let isEmpty = hasNoReplicas(node)
        if !isEmpty, let since = nodes[node]?.drained {
            if cluster.isInAnyGroup(node) || cluster.unreportedGroups(of: node).isEmpty {
                return waitBuilder.waitForReplicas(toLeave: node)
            }
            return waitBuilder.waitForUnreportedGroups(of: node, since: since)
        }
        let failure: Refusal? = isEmpty ? nil : .ended(node, .drainEnded)
        let drains = cluster.drains.filter { $0.node == node }
        return .actOrSettle(with: drains.map { .request(.completed($0.request, failure)) })
    }

    /// Whether the node certainly has no replica: it is in no group, hosts no unreported group, and
    /// has no membership command in progress.
    private func hasNoReplicas(_ node: NodeID) -> Bool {
        !cluster.isInAnyGroup(node) && cluster.unreportedGroups(of: node).isEmpty
            && !seats.all.contains {
                $0.node == node && $0.step.outstanding?.command.require != nil
            }
    }

    private func refusalForUnfitTarget(_ node: NodeID) -> Refusal {
        let isLeaving =
            nodes[node]?.agent.isHeard == true && placement.hosts[node]?.mayKeepReplicas == false
        let drained = Refusal.unsupported(node, "\(node) gets no replicas; release it first")
        return automation.refusalIfHeld(node) ?? automation.refusalIfFlapping(node)
            ?? (isLeaving ? drained : Refusal.nodeDown(node))
    }

    private func refusalIfPlacementIsOff(_ node: NodeID?) -> Refusal? {
        let reason = "every node is in every group; set the number of replicas first"
        return cluster.isPlaced ? nil : .unsupported(node, reason)
    }
}
