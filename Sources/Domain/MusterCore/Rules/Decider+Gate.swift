internal import MusterModel

// Rule 7.11: a node may stop if every group can do without it, and is held until it is back. This needs
// no policy.
extension Decider {
    /// The events that allow the stop. Each request has its own proof, and is about a stop that is
    /// still to come.
    func allowStop(_ request: Request, of node: NodeID, for length: Duration) throws(Obstacle)
        -> [Event]
    {
        guard let known = nodes[node] else { throw Obstacle(.unknownNode(node)) }
        var interval = try interval(length, request)
        try refuse(unknownVotes(of: known))
        if !request.overrides.contains(.protected), !isStopped(known) {
            try refuse(protection(againstHoldOf: node))
        }
        for group in cluster.groups(of: node) {
            try refuse(GroupContext(self, group, mover: node).refuseStop(of: node))
        }
        let transfers = transfers(from: node, request)
        if var standing = standingHold(of: node) {
            let isUsed = known.plannedStop.map { $0.awaySince != nil || hasBeenAway(known, $0) }
            if isUsed != true, standing.until - now >= length / 2 { return transfers }
            standing.until = max(standing.until, interval.until)
            // Somebody works on the node. A restart does not end that.
            if !known.isHeldUntilBack { return [.node(.held(node, standing))] + transfers }
            interval.until = standing.until
        }
        let allowed = NodeEvent.stopAllowed(node, serverStart: evidence.serverStart(of: node))
        return [.node(.held(node, interval)), .node(allowed)] + transfers
    }

    /// The refusal if the node may vote in a group whose members nobody has reported, as in a new log.
    private func unknownVotes(of known: NodeState) -> Refusal? {
        if isStopped(known) { return nil }
        if let group = cluster.unreportedGroups(of: known.identity.node).first {
            return .noLeader(in: group, Term(0))
        }
        let isUnseen = known.problems.contains {
            $0.code == .unobserved || $0.code == .accessRefused || $0.code.isAgainstServer
        }
        return groups.isEmpty && isUnseen ? .noLeader(Term(0)) : nil
    }

    /// Starts the transfers of the node's leaderships, as far as they are possible now.
    private func transfers(from node: NodeID, _ request: Request) -> [Event] {
        guard let policy, !cluster.isPaused(at: now),
            [policy.join, policy.promotion, policy.removal, policy.replacement].contains(.act)
        else { return [] }
        var shares = SortedMap<NodeID, [GroupID]>()
        for group in cluster.groups(of: node) where groups[group]?.move == nil {
            let context = GroupContext(self, group, mover: node)
            let isUnderWay = context.seats.contains { changes[$0.node]?.kind == .transfer }
            guard context.leader?.node == node, !isUnderWay else { continue }
            let target = context.transferTargets(from: node)
                .filter { cluster.holder(of: $0) == nil && nodes[$0]?.leaving == false }
                .min { shares[$0]?.count ?? 0 < shares[$1]?.count ?? 0 }
            if let target { shares.update(target, default: []) { $0.append(group) } }
        }
        return shares.flatMap { target, share -> [Event] in
            guard let known = nodes[target] else { return [] }
            var change = newChange(
                .transfer, target, known.identity.store, known.role, .request, groups: .list(share))
            // The hold stands whatever becomes of them, so its request does not wait.
            change.principal = request.principal
            return start(change, seats(for: change)).all
        }
    }

    // MARK: The end

    /// Whether a hold until back ends now. Its limit is a matter of `expirations`.
    func verdict(onHoldOf node: NodeID) -> Verdict {
        guard nodes.look(node, { $0.isHeldUntilBack }) == true, let known = nodes[node],
            let stop = known.plannedStop, let hold = standingHold(of: node)
        else { return .settled }
        let waiting = Verdict.wait(
            Wait(.refusal(.held(node, hold.until)), until: .time(hold.until)))
        guard let away = stop.awaySince else {
            return hasBeenAway(known, stop) ? .act(Events(.node(.wentAway(node)))) : waiting
        }
        guard known.liveness == .up, !known.stopAnnounced else { return waiting }
        // It would never catch up, and the hold would keep it from being replaced.
        if known.regressed != nil || cluster.boundElsewhere(known.identity) != nil {
            return .act(Events(.node(.released(node, why: .diskLost))))
        }
        return hasCaughtUp(known, since: away)
            ? .act(Events(.node(.released(node, why: .back)))) : waiting
    }

    /// A new start of the agent alone counts only if nothing better is known.
    private func hasBeenAway(_ known: NodeState, _ stop: PlannedStop) -> Bool {
        let node = known.identity.node
        if known.identity.store != stop.identity.store || isStopped(known) { return true }
        guard let before = stop.serverStart, !known.blank || !known.groups.isEmpty else {
            return known.identity != stop.identity
        }
        return evidence.serverStart(of: node).map { $0 != before } ?? false
    }

    /// Whether its agent says that none of its servers runs.
    private func isStopped(_ known: NodeState) -> Bool {
        if known.problems.contains(where: {
            $0.code == .serverDown && ($0.group == nil || known.groups.count <= 1)
        }) {
            return true
        }
        return !known.groups.isEmpty
            && known.groups.allSatisfy {
                GroupContext(self, $0.group, mover: nil).ownState(known.identity.node) == .stopped
            }
    }

    private func hasCaughtUp(_ known: NodeState, since away: Timestamp) -> Bool {
        let node = known.identity.node
        let copies = cluster.protectedGroups(on: node)
        let votes = cluster.groups(of: node).filter { cluster.isVoter(node, in: $0) }
        if !cluster.isMember(node) && copies.isEmpty { return true }
        if isStopped(known) || copies.contains(where: { $0.behind.contains(node) }) { return false }
        return votes.allSatisfy {
            GroupContext(self, $0, mover: nil, subject: node).hasAgain(node, since: away)
        }
    }
}
