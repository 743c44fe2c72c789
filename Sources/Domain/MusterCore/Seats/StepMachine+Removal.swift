internal import MusterModel

// The steps that lower the number of voters or move the leadership: rules 4.2 and 4.6.

extension StepMachine {
    // MARK: Leadership

    func transfer() throws(Obstacle) -> Verdict {
        if seat.want == .leader {
            if let cannotTransfer { return .act(fail(cannotTransfer)) }
            return try transfer(to: node)
        }
        if let refusal = context.unusable ?? cannotTransfer { throw Obstacle(refusal) }
        let targets = context.transferTargets(from: node)
        if targets.isEmpty { throw Obstacle(context.noTransferTarget(from: node)) }
        return try transfer(to: targets[Int(step.attempt - 1) % targets.count])
    }

    private func transfer(to target: NodeID) throws(Obstacle) -> Verdict {
        try onLeader(
            .transferLeadership(to: target), policy.transferLimit, prove(.transfer, of: target))
    }

    private var cannotTransfer: Refusal? {
        decider.capabilities(of: context.group).transfer
            ? nil : Refusal.unsupported(in: group, nil, "transfer")
    }

    /// A wish for a leader expires quickly.
    private var transferLimit: Timestamp? {
        seat.want == .leader ? change.began + Policy.transferRequestMax : nil
    }

    var lapse: Refusal? {
        guard let limit = transferLimit, decider.hasCome(limit) else { return nil }
        return .lapsed(in: group, node, Policy.transferRequestMax)
    }

    /// The refusal if another node became leader. The transfer is not repeated then.
    func wonByAnother(_ outstanding: Outstanding) -> Refusal? {
        guard seat.want == .leader, let require = outstanding.command.require,
            let seen = context.observation, seen.view.confirmed, seen.term > require.term,
            seen.leader.node != node
        else { return nil }
        return .otherLeader(in: group, seen.leader.node, node, seen.term)
    }

    // MARK: Taking out

    func remove() throws(Obstacle) -> Verdict {
        if let refusal = signOfLife ?? unreadySuccessor { throw Obstacle(refusal) }
        if let needed = protection { throw Obstacle(needed) }
        let voterChange: Proof.Change = seat.instead == nil ? .removeVoter : .replaceVoter
        return try alter(context.isVoter(node) ? voterChange : .removeLearner, .removeMember)
    }

    /// Takes a newcomer out again that was given up.
    func takeBack() throws(Obstacle) -> Verdict {
        let needed =
            decider.missingCopies(of: node, accepting: ownChange.risks)
            ?? (leavesEngine ? decider.protection(againstTakingBack: ownChange) : nil)
        if let needed { throw Obstacle(needed) }
        return try alter(
            context.isUselessVoter(seat) ? .removeVoter : .removeLearner, .removeMember)
    }

    /// Why protected groups need the member. A move leaves them alone if the server stays for other groups.
    private var protection: Refusal? {
        if seat.owner == .change(node) { return decider.protection(againstCommandOf: change) }
        return leavesEngine ? decider.protection(againstCommandOf: ownChange) : nil
    }

    /// Whether the server leaves the engine's cluster with this group.
    private var leavesEngine: Bool {
        cluster.groups.count == 1 && !decider.capabilities(of: context.group).sharesServer
    }

    /// The change whose accepted risks count for the disk in this seat.
    private var ownChange: Change {
        var own = cluster.changes[node] ?? change
        (own.node, own.store) = (node, store)
        return own
    }

    /// Why a removal for silence has to wait: removals are frozen, or a leader has contact with the
    /// node. Contact does not matter after the removal has changed a group.
    private var signOfLife: Refusal? {
        guard change.reason == .silence, change.requests.isEmpty, !change.isInPlace else {
            return nil
        }
        if let guarded = cluster.guarded, !change.overrides.contains(.frozen) { return guarded }
        guard let leader = context.leader, let age = context.view(of: node)?.contactAge,
            age <= policy.lease, !decider.hasBegun(change)
        else { return nil }
        let silence = decider.silence(of: node)
        return .stillInContact(in: group, node, leader.node, silence, age)
    }

    /// Why the old member may not leave this group yet; nil if it may. Its successor must be up, and
    /// able to start. If that is a member already, it must have caught up.
    private var unreadySuccessor: Refusal? {
        guard let name = seat.instead else { return nil }
        guard let known = cluster.nodes[name], known.identity.store == change.joiner.store,
            known.conflict == nil, context.isHeard(name)
        else { return .nodeDown(in: group, name) }
        if name == node { return nil }
        if let unable = context.cannotStart(name, insteadOf: node) { return unable }
        // A voter that works does not leave before its successor can be promoted.
        if !context.isDead(node), let bar = decider.holding(of: name) ?? decider.damping(of: name),
            !(bar.override.map(change.overrides.contains) ?? false)
        {
            return bar
        }
        let isReady = context.view(of: name) == nil || context.healthyVoters.contains(name)
        return isReady ? nil : context.notCaughtUp(name)
    }
}

extension GroupContext {
    /// Why no voter can take the leadership.
    func noTransferTarget(from leaving: NodeID) -> Refusal {
        let others = voters.filter { $0 != leaving }
        let commit = seen.view?.commitBefore?.value ?? 0
        let reasons = others.map { node -> Laggard in
            if let hold = decider.standingHold(of: node) { return .held(until: hold.until) }
            if cluster.isDamped(node, at: now) { return .damped }
            if isHeard(node) && cluster.isReturning(node, at: now) { return .returning }
            if refuseTransfer(to: node)?.code == .busy { return .leaving }
            let match = (view(of: node)?.match ?? seen.own(node)?.applied)?.value ?? 0
            return match >= commit ? .unhealthy : .behind(Int64(clamping: commit - match))
        }
        return .noTransferTarget(in: group, leaving, others, reasons)
    }
}
