internal import MusterModel

// Rules 6.6 and 7.6: a change that fails or is cancelled gives its seats up. It ends, or it stalls:
// then it wants nothing, until it is planned again from the current state.

extension Decider {
    /// Nobody wants the learners of the change any more, nor a server that is in no group.
    func giveUp(_ saga: Saga, _ refusal: Refusal) -> Events {
        // A member whose store lost entries replaces itself. Outside, it could not.
        var left = refusal.code == .storeRegressed ? [] : givenUp(seats.of(.saga(saga.node)))
        let isOver = refusal.code == .superseded || refusal.code == .nodeReplaced
        let isRetried: Bool
        switch saga.kind {
        case .join: isRetried = refusal.code != .superseded || saga.reason != .request
        // Without a pause, automation would start the same replacement again at once.
        case .replace: isRetried = hasTakenOut(saga) || saga.reason == .policy && !isOver
        case .remove, .leave: isRetried = true
        case .promote, .demote, .transfer: isRetried = false
        }
        if saga.kind == .join || saga.kind == .replace, canStop(saga.joiner),
            cluster.groups(of: saga.joiner.node).count <= left.count
        {
            left.append(chore(.stopped, saga.joiner, of: nil))
        }
        return (isRetried ? stall(saga, refusal) : end(saga, refusal)).after(want(left, for: saga))
    }

    func stall(_ saga: Saga, _ refusal: Refusal) -> Events {
        let delay = policy?.stallRetry ?? Policy().stallRetry
        return Events(.saga(.stalled(saga.node, refusal, retryAt: now + delay))).then(
            answers(saga, refusal))
    }

    // MARK: Cancel

    /// Cancels the change of the node, or its pending removal.
    func cancel(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(absent(node))
        let kept = Event.removal(.cancelled(node, why: .request))
        guard let saga = sagas[node] else {
            if nodes[node]?.removal == nil { throw Obstacle(nothingPending(of: node)) }
            return Events(kept)
        }
        let (own, reason) = (seats.of(.saga(node)), Refusal.supersededBy(node, request.id.text))
        // While the node stays silent, no other removal or replacement starts.
        let after = nodes[node]?.liveness == .down && saga.kind != .join ? [kept] : []
        switch saga.kind {
        case .promote, .demote, .transfer: return end(saga, reason)
        // The successor votes in one group, and automation would not add it to the others again.
        case .replace
        where cluster.hasReplaced(saga.showing(own)) && own.contains(where: \.step.name.isEntry),
            .replace where hasTakenOut(saga):
            throw Obstacle(.tooLate(node))
        case .join, .replace:
            return (saga.isStalled ? end(saga, reason) : giveUp(saga, reason)).then(after)
        case .remove, .leave: break
        }
        let untouched = own.filter { $0.group != nil && !$0.isDone && !$0.hasLeft }
        // The only voter of a group cannot leave it, so its removal would never end.
        let isOnlyVoter = untouched.contains { $0.group.flatMap { groups[$0]?.voters } == [node] }
        guard
            untouched.count == own.count || !untouched.isEmpty && saga.reason == .silence
                || isOnlyVoter
        else { throw Obstacle(.tooLate(node)) }
        return restore(saga, reason).then(after)
    }

    /// Ends a removal. The node gets the seats again that it has lost, or that its join was to get.
    func restore(_ saga: Saga, _ reason: Refusal) -> Events {
        let (own, over) = (seats.of(.saga(saga.node)), end(saga, reason))
        guard let known = nodes[saga.node], known.identity.store == saga.store, !known.leaving,
            inadmissible(known) == nil, !own.isEmpty
        else { return over }
        let isJoining =
            own.contains(where: \.step.added)
            && (policy?.joinPolicy == .open || policy?.listed.contains(saga.node) ?? false)
        let lost = own.filter { $0.hasLeft || $0.isDone }.compactMap(\.group)
        let join = newJoin(known, known.role, isJoining ? .all : .list(lost), .policy)
        return isNeedless(join) ? over : over.then(start(join, seats(for: join)).all)
    }

    // MARK: Stalled

    /// A stalled change cleans up, ends if it is not needed, and is planned again when it is due.
    func verdict(onStalled saga: Saga, _ own: [Seat], _ refusal: Refusal, _ retryAt: Timestamp)
        -> Verdict
    {
        if let cleanup = wait(forAnyOf: own.filter(cluster.isOpen)) { return cleanup }
        if saga.kind == .replace && hasTakenOut(saga) {
            if let events = emptiedPlaces(saga, own, refusal, retryAt) { return .act(events) }
        } else if needsSomethingElse(saga) {
            return .act(end(saga))
        }
        let stalledAt = retryAt - (policy ?? Policy()).stallRetry
        let hasRestarted = nodes[saga.joiner.node]?.started ?? .zero > stalledAt
        if now < retryAt && !hasRestarted {
            return .wait(Wait(.stalled(refusal), until: .time(retryAt)))
        }
        // During a hold or a pause, automation does not retry.
        if saga.isAutomatic, let still = standstill(of: saga.node) {
            return .wait(wait(for: still, since: now))
        }
        return byItself(about: saga.node, since: retryAt) { () throws(Obstacle) in try retry(saga) }
    }

    /// Whether the node of a stalled change that has taken nobody out is gone, or needs another change.
    private func needsSomethingElse(_ saga: Saga) -> Bool {
        let (known, isMember) = (nodes[saga.node], cluster.isMember(saga.node))
        guard saga.kind == .replace else { return !isMember && known == nil }
        return !isMember || known?.liveness == .down || saga.isInPlace && known?.leaving == true
    }

    /// What becomes of a stalled replacement whose old member has left: it ends, or continues with
    /// another disk or node. Nil if neither is possible now.
    private func emptiedPlaces(
        _ saga: Saga, _ own: [Seat], _ refusal: Refusal, _ retryAt: Timestamp
    ) -> Events? {
        let hasLeft =
            saga.isInPlace && nodes[saga.node]?.leaving == true && !cluster.isMember(saga.node)
        if hasLeft || isFilled(saga, own) {
            return isBack(saga)
                ? end(saga, .superseded(saga.node)) : Events(removed(saga)) ?? end(saga)
        }
        // The same disk, or a leader that refuses, would get no further at once.
        let isRefused = refusal.code == .commandRejected || refusal.code == .attemptsUsedUp
        if isRefused && !hasCome(retryAt) { return nil }
        for name in [saga.joiner.node] + newcomers(for: saga.node) {
            if name == saga.joiner.node && !isOnAnotherDisk(saga) { continue }
            if let events = goOn(saga, with: name) { return events }
        }
        return nil
    }

    /// Whether the groups of a replacement have lost its old member, and lack no voter.
    private func isFilled(_ saga: Saga, _ own: [Seat]) -> Bool {
        if saga.isOnOldStore || saga.isInPlace && isOnAnotherDisk(saga) { return false }
        return own.compactMap { $0.group.flatMap { groups[$0] } }.allSatisfy { group in
            !group.has(saga.node, on: saga.store)
                && (group.voters.count >= group.desired || group.voters.contains(saga.joiner.node))
        }
    }

    /// Whether the node that comes in runs with another disk than the change names.
    func isOnAnotherDisk(_ saga: Saga) -> Bool {
        nodes.look(saga.joiner.node) { $0.identity.store != saga.joiner.store } ?? false
    }

    /// Plans a stalled change again.
    func retry(_ saga: Saga) throws(Obstacle) -> Verdict {
        switch saga.kind {
        case .join:
            guard let known = nodes[saga.node], known.liveness == .up else {
                return waitForAgent(of: saga.node)
            }
            if let conflict = known.conflict { return .wait(wait(for: conflict, since: now)) }
            return .act(joinAgain(saga, known))
        case .promote, .demote, .transfer:
            let wanted = seats(for: saga)
            return .act(wanted.isEmpty ? end(saga) : start(saga.resumed, wanted))
        case .replace:
            // If the old member has left no group, the replacement is decided anew.
            if !hasTakenOut(saga) { return .act(end(saga)) }
            return goOn(saga, with: saga.joiner.node).map(Verdict.act)
                ?? .wait(wait(for: .noReplacement(saga.node), since: now))
        case .remove, .leave:
            // The next order to stop the removed store follows at once.
            if seats.of(.saga(saga.node)).allSatisfy({ $0.group == nil }) { return .act(end(saga)) }
            return try planRemoval(of: saga.node, saga.reason, after: saga)
        }
    }

    /// Continues a replacement with that node as the successor; nil if it cannot be one.
    func goOn(_ saga: Saga, with name: NodeID) -> Events? {
        guard let known = nodes[name], known.liveness == .up, known.conflict == nil,
            !known.stopAnnounced, !known.leaving, evidence.node(name)?.identity == known.identity,
            // A person may have removed the successor from one group before it joined another.
            tombstones[known.identity.store] == nil || cluster.isMemberAnywhere(known.identity)
                || name == saga.node && known.identity.store == saga.store,
            // A member on a lost disk needs a replacement itself.
            name == saga.node || known.role != .readonly && inadmissible(known) == nil,
            (cluster.owner(of: name) ?? saga.node) == saga.node
        else { return nil }
        var again = saga.resumed
        again.newcomer = Saga.Newcomer(node: name, store: known.identity.store)
        return start(again, seats(for: again))
    }
}
