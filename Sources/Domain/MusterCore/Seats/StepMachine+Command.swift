internal import MusterModel

extension StepMachine {
    /// The next command of the step, or what the step does instead.
    func attempt() throws(Obstacle) -> Verdict {
        if let bar = identityBar { throw Obstacle(bar) }
        switch step.name {
        case .clear: return try onWholeNode(.prepare, .prepareNode)
        case .seed: return try seed()
        case .start: return try start()
        case .stop: return try stop()
        case .learner: return try learner()
        case .catchUp: return try catchUp()
        case .promote: return try promote()
        case .transfer: return try transfer()
        case .remove: return try remove()
        case .takeBack: return try takeBack()
        case .demote: return try alter(.demote, .demoteMember)
        case .done: return .settled
        }
    }

    /// The refusal if the identity of a newcomer is not valid. Steps that remove it continue.
    private var identityBar: Refusal? {
        guard change.kind != .promote, step.name == .clear || step.name.isEntry,
            let known = cluster.nodes[node], known.identity.store == store
        else { return nil }
        return decider.identityBar(known) ?? decider.missingCopies(of: node, accepting: ownRisks)
            ?? group.flatMap { cluster.stray(node, in: $0) }?.refusal(of: node)
    }

    /// What a person has accepted for the disks of this node. A replacement accepts nothing for its successor.
    private var ownRisks: AcceptedRisks { change.node == node ? change.risks : AcceptedRisks() }

    // MARK: Commands

    /// The proof of a change that is allowed now.
    func prove(_ operation: Proof.Change, of subject: NodeID) throws(Obstacle) -> Proof {
        let proof = decider.prove(
            operation, of: subject, in: context.group, mover: node, overrides: change.overrides)
        if let refusal = proof.refusal { throw Obstacle(refusal, [proof]) }
        return proof
    }

    func command(
        _ action: Command.Action, for executor: NodeIdentity, _ limit: Duration,
        _ require: Command.Require? = nil
    ) -> Command {
        var command = Command(
            action: action, group: group, node: node, store: store, executor: executor,
            require: require, notAfter: now + limit, attempt: step.attempt)
        command.wipes = action == .prepareNode && change.wipes
        // A start on a new disk may make the engine forget what the earlier one had.
        let givenUp = cluster.nodes.look(node) { $0.lastCopies?.risks } ?? nil
        if [.stopMember, .prepareNode, .removeMember].contains(action) {
            command.risks = change.risks.joined(with: givenUp ?? AcceptedRisks())
            // Rule 4.12: only their names give up the last copies on an earlier disk.
            if cluster.nodes.look(node, { $0.identity.store != store }) == true {
                command.risks.overridesProtection = false
            }
        } else if case .startMember = action {
            command.risks = ownRisks.joined(with: givenUp ?? AcceptedRisks())
        }
        command.incarnation = group.flatMap { cluster.groups[$0]?.incarnation }
        return command
    }

    /// A command for the node's own agent.
    private func onNode(_ action: Command.Action, _ limit: Duration, _ proofs: [Proof])
        throws(Obstacle) -> Verdict
    {
        guard let known = cluster.nodes[node], known.identity.store == store,
            context.isHeard(node), !known.stopAnnounced, decider.foreignness(known) == nil,
            known.conflict == nil
        else { throw Obstacle(.nodeDown(in: group, node)) }
        let command = command(action, for: known.identity, limit)
        return .act(Events(.command(.issued(command, proofs: proofs))))
    }

    /// A command for the node's own agent that affects all its groups. Each of them needs a proof.
    private func onWholeNode(_ operation: Proof.Change, _ action: Command.Action)
        throws(Obstacle) -> Verdict
    {
        var own = change
        (own.node, own.store) = (node, store)
        if let needed = decider.protection(againstCommandOf: own) { throw Obstacle(needed) }
        let proofs = ownGroups.map {
            decider.prove(operation, of: node, in: $0, mover: node, overrides: change.overrides)
        }
        for proof in proofs {
            if let refusal = proof.refusal { throw Obstacle(refusal, [proof]) }
        }
        return try onNode(action, policy.startLimit, proofs)
    }

    /// The groups that have the node, had it when the change began, or may have it. There may be
    /// thousands of others.
    private var ownGroups: [GroupID] {
        let known = cluster.nodes[node]
        return cluster.groups.keys.enumerated().compactMap { index, name in
            let isOwn = cluster.groups.look(at: index) { $0.configuration == nil || $0.has(node) }
            let wasOwn =
                decider.seats[node, name].map { !$0.want.isEntry || $0.step.added } ?? false
            return isOwn || wasOwn || known?.listed(name) != nil ? name : nil
        }
    }

    /// Rule 6.9. The server of a join that was given up is stopped when its learners have left. Nobody
    /// waits for that, so it is not tried again if the node is a member or is silent.
    private func stop() throws(Obstacle) -> Verdict {
        if seat.owner == nil {
            let learners = decider.seats.all.filter {
                $0.node == node && $0.want == .givenUp && cluster.isOpen($0)
            }
            if let wait = decider.wait(forAnyOf: learners) { return wait }
            if cluster.isMember(node) { return .act(fail(.alreadyMember(node))) }
            if !decider.canStop(seat.who) { return .act(fail(.nodeDown(node))) }
        }
        return try onWholeNode(.stop, .stopMember)
    }

    /// A command for the leader's agent, with the proof of its change.
    func alter(_ operation: Proof.Change, _ action: Command.Action) throws(Obstacle) -> Verdict {
        try onLeader(action, policy.changeLimit, prove(operation, of: node))
    }

    func onLeader(_ action: Command.Action, _ limit: Duration, _ proof: Proof)
        throws(Obstacle) -> Verdict
    {
        guard let leader = context.leader, let seen = context.observation else {
            throw Obstacle(.noLeader(in: group, nil), [proof])
        }
        // The leader of a group of one cannot be in contact with the second voter before it is added.
        let isSecond = proof.change == .addVoter && proof.voters.count == 1
        let require = Command.Require(
            leader: leader.node, term: seen.term, version: seen.view.version,
            activeAfterMin: isSecond ? 1 : proof.neededAfter)
        let command = command(action, for: leader, limit, require)
        return .act(Events(.command(.issued(command, proofs: [proof]))))
    }

    // MARK: Join

    private func seed() throws(Obstacle) -> Verdict {
        let proof = try prove(.sync, of: node)
        guard let source = context.leader?.node else { return waitForView }
        let copies = decider.copies.compactMap { seat in
            if case .syncGroup(let from, _)? = seat.step.outstanding?.command.action {
                (node: seat.node, source: from)
            } else {
                nil
            }
        }
        let sameSource = copies.filter { $0.source == source }
        let isFull = copies.count >= Int(policy.concurrentSyncsMax)
        if isFull || sameSource.count >= Int(policy.concurrentSyncsPerSourceMax) {
            let limit = isFull ? policy.concurrentSyncsMax : policy.concurrentSyncsPerSourceMax
            let refusal = Refusal.syncSlot(
                in: group, (isFull ? copies : sameSource).map(\.node), limit,
                isFull ? "" : source.text)
            throw Obstacle(refusal, [proof])
        }
        return try onNode(.syncGroup(source: source, scope: .full), policy.copyLimit, [proof])
    }

    private func start() throws(Obstacle) -> Verdict {
        let capabilities = decider.capabilities(of: context.group, for: node)
        // The start for another group is enough.
        if capabilities.sharesServer,
            let other = decider.seats.all.first(where: {
                $0.node == node && $0.step.name == .start && $0.step.hasCommand
            })
        {
            return decider.wait(for: other)
        }
        if capabilities.isCopiedBeforeStart {
            // An older view does not show where the leader's log begins now. If a member's server
            // runs already, its agent reports that within a lease.
            let isMember = context.view(of: node) != nil
            let since = isMember ? step.since + policy.lease : step.since
            guard let seen = context.observation, seen.heard.appended > since else {
                return waitForView
            }
            if !bridges { return step.misses < 2 ? begin(.seed) : outOfReach() }
        }
        let addsVoter = capabilities.votesOnStart && context.view(of: node) == nil
        let proof = try prove(addsVoter ? .addVoter : .start, of: node)
        let seen = context.observation
        return try onNode(
            .startMember(index: dataIndex, minTerm: seen?.term, votedFor: seen?.leader.node),
            policy.startLimit, [proof])
    }

    /// Ends the step, because the leader's log has left the node's data behind.
    private func outOfReach() -> Verdict {
        let misses = step.misses + 1
        let (end, first) = (dataIndex?.value ?? 0, context.observation?.view.firstIndex?.value ?? 0)
        return .act(fail(.logCompactedDuringSync(in: group, node, misses, end, first)))
    }

    private func learner() throws(Obstacle) -> Verdict {
        let capabilities = decider.capabilities(of: context.group, for: node)
        // Rule 6.15: the server adds itself.
        if capabilities.votesOnStart {
            guard decider.hasCome(step.since + policy.startLimit) else { return waitForView }
            return .act(fail(.catchUpTimeout(in: group, node, policy.startLimit)))
        }
        // A node that is down would occupy a learner slot without making progress.
        if cluster.nodes[node]?.liveness == .down {
            throw Obstacle(.nodeDown(in: group, node))
        }
        // A learner that promotes itself would not wait for a proof.
        let asLearner = Command.Action.addMember(
            as: capabilities.selfPromotes ? .nonVoter : .learner)
        let addition =
            capabilities.learnersMax == 0
            ? try alter(.addVoter, .addMember(as: .voter)) : try alter(.addLearner, asLearner)
        // It may have waited for long. If it cannot catch up any more, it would weaken the group as a
        // voter. As a learner it would keep others waiting until their copies are too old, too.
        let isOutOfReach = capabilities.isCopiedBeforeStart && dataIndex != nil && !bridges
        return isOutOfReach ? outOfReach() : addition
    }

    private func catchUp() throws(Obstacle) -> Verdict {
        if decider.hasCome(lastProgress + policy.catchUpTimeout) {
            return .act(fail(.catchUpTimeout(in: group, node, policy.catchUpTimeout)))
        }
        guard context.view(of: node) != nil, let behind = context.notCaughtUp(node) else {
            return waitForView
        }
        throw Obstacle(behind)
    }

    /// When the learner last came closer to the leader or got bytes of a snapshot, or else when the step
    /// began.
    var lastProgress: Timestamp {
        max(context.seen.member(node)?.progressed ?? step.since, step.since)
    }

    private func promote() throws(Obstacle) -> Verdict {
        let proof = try prove(.promote, of: node)
        if change.kind == .join, context.voters.count == 1, let third = thirdVoter {
            throw Obstacle(.waitingForPartner(in: group, third), [proof])
        }
        let isAsked =
            change.kind != .join || !change.requests.isEmpty || seat.owner != .change(node)
        if !isAsked && decider.mode(.promotion, of: node) != .act {
            let request = Request.Action.add(
                node: node, role: change.role, groups: change.groups, wipe: nil)
            return decider.propose(.promotion, node, request, proofs: [proof])
        }
        return try onLeader(.promoteMember, policy.changeLimit, proof)
    }

    /// Until when a node that restarts is waited for.
    var patience: Timestamp { step.since + policy.catchUpTimeout }

    /// Rule 6.5: two voters tolerate no failure, so a group of one that wants three waits until it can
    /// promote two learners in a row. Nil if another one is ready, or none is on its way.
    private var thirdVoter: NodeID? {
        let isRoom = context.learners.count < decider.learnerSlots(of: context.group, for: node)
        let coming = context.seats.filter { other in
            guard other.node != node, other.want == .voter, other.instead == nil,
                cluster.isOpen(other),
                let known = cluster.nodes[other.node], known.liveness != .down,
                known.started <= step.since || !decider.hasCome(patience)
            else { return false }
            if other.step.name != .promote { return isRoom || context.view(of: other.node) != nil }
            return context.notCaughtUp(other.node) == nil && context.isHeard(other.node)
        }
        let isReady = coming.contains {
            $0.step.name == .promote && !cluster.isReturning($0.node, at: now)
        }
        return isReady ? nil : coming.first?.node
    }
}

extension Capabilities {
    /// Rule 6.3: whether a command of Muster copies the data before the server starts and is added.
    fileprivate var isCopiedBeforeStart: Bool { !startsAfterAdd && seed == .external }
}
