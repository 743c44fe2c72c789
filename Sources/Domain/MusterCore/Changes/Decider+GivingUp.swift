internal import MusterModel

// Rules 6.6 and 7.6: a change that fails or is cancelled gives its seats up. It ends, or it stalls:
// then it wants nothing, until it is planned again from the current state.

extension Decider {
    /// Nobody wants the learners of the change any more, nor a server that is in no group.
    func giveUp(_ change: Change, _ refusal: Refusal) -> Events {
        // A member whose store lost entries replaces itself. Outside, it could not.
        var left = refusal.code == .storeRegressed ? [] : givenUp(seats.of(.change(change.node)))
        let isOver = refusal.code == .superseded || refusal.code == .nodeReplaced
        let isRetried: Bool
        switch change.kind {
        case .join: isRetried = refusal.code != .superseded || change.reason != .request
        // Without a pause, automation would start the same replacement again at once.
        case .replace: isRetried = hasTakenOut(change) || change.reason == .policy && !isOver
        case .remove, .leave: isRetried = true
        case .promote, .demote, .transfer: isRetried = false
        }
        if change.kind == .join || change.kind == .replace, canStop(change.joiner),
            cluster.groups(of: change.joiner.node).count <= left.count
        {
            left.append(chore(.stopped, change.joiner, of: nil))
        }
        return (isRetried ? stall(change, refusal) : end(change, refusal)).after(
            want(left, for: change))
    }

    func stall(_ change: Change, _ refusal: Refusal) -> Events {
        let delay = limits.stallRetry
        return Events(.change(.stalled(change.node, refusal, retryAt: now + delay))).then(
            answers(change, refusal))
    }

    // MARK: Cancel

    /// Cancels the change of the node, or its pending removal.
    func cancel(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(absent(node))
        let kept = Event.removal(.cancelled(node, why: .request))
        guard let change = changes[node] else {
            if nodes[node]?.removal == nil { throw Obstacle(nothingPending(of: node)) }
            return Events(kept)
        }
        try refuse(pendingVote(inChangeOf: node))
        let (own, reason) = (seats.of(.change(node)), Refusal.supersededBy(node, request.id.text))
        // While the node stays silent, no other removal or replacement starts.
        let after = nodes[node]?.liveness == .down && change.kind != .join ? [kept] : []
        switch change.kind {
        case .promote, .demote, .transfer: return end(change, reason)
        // The successor votes in one group, and automation would not add it to the others again.
        case .replace
        where cluster.hasReplaced(change.showing(own)) && own.contains(where: \.step.name.isEntry),
            .replace where hasTakenOut(change):
            throw Obstacle(.tooLate(node))
        case .join, .replace:
            return (change.isStalled ? end(change, reason) : giveUp(change, reason)).then(after)
        case .remove, .leave: break
        }
        let untouched = own.filter { $0.group != nil && !$0.isDone && !$0.hasLeft }
        // The only voter of a group cannot leave it, so its removal would never end.
        let isOnlyVoter = untouched.contains { $0.group.flatMap { groups[$0]?.voters } == [node] }
        guard
            untouched.count == own.count || !untouched.isEmpty && change.reason == .silence
                || isOnlyVoter
        else { throw Obstacle(.tooLate(node)) }
        return restore(change, reason).then(after)
    }

    /// Ends a removal. The node gets the seats again that it has lost, or that its join was to get.
    func restore(_ change: Change, _ reason: Refusal) -> Events {
        let (own, over) = (seats.of(.change(change.node)), end(change, reason))
        guard let known = nodes[change.node], known.identity.store == change.store, !known.leaving,
            inadmissible(known) == nil, !own.isEmpty
        else { return over }
        let isJoining =
            own.contains(where: \.step.added)
            && (policy?.joinPolicy == .open || policy?.listed.contains(change.node) ?? false)
        let lost = own.filter { $0.hasLeft || $0.isDone }.compactMap(\.group)
        let join = newJoin(known, known.role, isJoining ? .all : .list(lost), .policy)
        let wanted = seats(for: join)
        return isNeedless(join, wanted) ? over : over.then(start(join, wanted).all)
    }

    // MARK: Stalled

    /// A stalled change is planned again when its pause is over.
    func verdict(onStalled change: Change, _ own: [Seat]) -> Verdict? {
        guard case .stalled(let refusal, let retryAt) = change.phase else { return nil }
        if change.kind == .replace && hasTakenOut(change),
            let events = emptiedPlaces(change, own, refusal, retryAt)
        {
            return .act(events)
        }
        if let pause = pause(afterFailureOf: .change(change.node)) { return .wait(pause) }
        // During a hold or a pause, automation does not retry.
        if change.isAutomatic, let still = standstill(of: change.node) {
            return .wait(wait(for: still, since: now))
        }
        return byItself(about: change.node, since: retryAt) { () throws(Obstacle) in
            try retry(change)
        }
    }

    /// What becomes of a stalled replacement whose old member has left: it ends, or continues with
    /// another disk or node. Nil if neither is possible now.
    private func emptiedPlaces(
        _ change: Change, _ own: [Seat], _ refusal: Refusal, _ retryAt: Timestamp
    ) -> Events? {
        let hasLeft =
            change.isInPlace && nodes[change.node]?.leaving == true
            && !cluster.isMember(change.node)
        if hasLeft || isFilled(change, own) {
            return isBack(change)
                ? end(change, .superseded(change.node)) : Events(removed(change)) ?? end(change)
        }
        // The same disk, or a leader that refuses, would get no further at once.
        let isRefused = refusal.code == .commandRejected || refusal.code == .attemptsUsedUp
        if isRefused && !hasCome(retryAt) { return nil }
        for name in [change.joiner.node] + newcomers(for: change.node) {
            if name == change.joiner.node && !isOnAnotherDisk(change) { continue }
            if let events = goOn(change, with: name) { return events }
        }
        return nil
    }

    /// Whether the groups of a replacement have lost its old member, and lack no voter.
    private func isFilled(_ change: Change, _ own: [Seat]) -> Bool {
        if change.isOnOldStore || change.isInPlace && isOnAnotherDisk(change) { return false }
        return own.compactMap { $0.group.flatMap { groups[$0] } }.allSatisfy { group in
            !group.has(change.node, on: change.store)
                && (group.voters.count >= group.desired
                    || group.voters.contains(change.joiner.node))
        }
    }

    /// Whether the node that comes in runs with another disk than the change names.
    func isOnAnotherDisk(_ change: Change) -> Bool {
        nodes.look(change.joiner.node) { $0.identity.store != change.joiner.store } ?? false
    }

    /// Plans a stalled change again.
    func retry(_ change: Change) throws(Obstacle) -> Verdict {
        switch change.kind {
        case .join:
            guard let known = nodes[change.node], known.liveness == .up else {
                return waitForAgent(of: change.node)
            }
            if let conflict = known.conflict { return .wait(wait(for: conflict, since: now)) }
            return .act(joinAgain(change, known))
        case .promote, .demote, .transfer:
            let wanted = seats(for: change)
            return .act(wanted.isEmpty ? end(change) : start(change.resumed, wanted))
        case .replace:
            // If the old member has left no group, the replacement is decided anew.
            if !hasTakenOut(change) { return .act(end(change)) }
            return goOn(change, with: change.joiner.node).map(Verdict.act)
                ?? .wait(wait(for: .noReplacement(change.node), since: now))
        case .remove, .leave:
            // The next order to stop the removed store follows at once.
            if seats.of(.change(change.node)).allSatisfy({ $0.group == nil }) {
                return .act(end(change))
            }
            return try planRemoval(of: change.node, change.reason, after: change)
        }
    }

    /// Continues a replacement with that node as the successor; nil if it cannot be one.
    func goOn(_ change: Change, with name: NodeID) -> Events? {
        guard let known = nodes[name], known.liveness == .up, known.conflict == nil,
            !known.stopAnnounced, !known.leaving, evidence.node(name)?.identity == known.identity,
            // A person may have removed the successor from one group before it joined another.
            tombstones[known.identity.store] == nil || cluster.isMemberAnywhere(known.identity)
                || name == change.node && known.identity.store == change.store,
            // A member on a lost disk needs a replacement itself.
            name == change.node || known.role != .readonly && inadmissible(known) == nil,
            (cluster.owner(of: name) ?? change.node) == change.node
        else { return nil }
        var again = change.resumed
        again.newcomer = Change.Newcomer(node: name, store: known.identity.store)
        return start(again, seats(for: again))
    }
}
