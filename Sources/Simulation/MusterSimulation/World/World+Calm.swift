internal import MusterFleet
internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterViews
internal import MusterWire

// After the faults have stopped, everything must converge within a limited time.

extension World {
    mutating func becomeCalm() {
        isCalm = true
        tell("calm")
        options.calmAfter = min(options.calmAfter, sinceDawn)
        movesBeforeCalm = coverage.events["moveStarted"] ?? 0
        coverage.active = []
        logAwayUntil = now
        // No deadline passes before the log's clock is right, so somebody corrects it.
        if leapMost - leap > .seconds(15) { setClock(leapMost) }
        for index in managers.indices {
            managers[index].pausedUntil = now
            managers[index].cutUntil = now
            managers[index].lagUntil = now
            managers[index].turnAt = nil
            wakeManager(index, in: .milliseconds(1))
            add(.beginManager(index), in: dice.time(1, 500))
        }
        leadersLateUntil = now
        share()
        if !options.policyChanges.isEmpty { configure() }
        for index in nodes.indices {
            nodes[index].pausedUntil = now
            nodes[index].peerCutUntil = now
            nodes[index].sides = 1
            nodes[index].agentCutUntil = now
            nodes[index].mistakes.stray = nil
            // The address of the server is an option, so the corrected agent starts again.
            if strayed.contains(nodes[index].identity.node) { crashAgent(index) }
            endApart(index)
            restartServers(index)
            nodes[index].turnAt = nil
            startNode(index)
            wakeAgent(index, in: .milliseconds(1))
        }
        add(.look, in: .seconds(1))
    }

    /// Regularly checks whether the final state has been reached.
    mutating func look() throws {
        if let moves = coverage.events["moveStarted"],
            moves - movesBeforeCalm > 15 * groups.count
        {
            throw violation(.everythingConverges, "\(moves) moves were started")
        }
        let isLate = sinceDawn > options.calmAfter + Self.patience
        guard let text = unsettled else { return try rest(isLate: isLate) }
        settledSince = nil
        try demand(refusedAdvice)
        // An earlier request of an operator may arrive late and take effect.
        if !isPolicyWanted { configure() }
        try actAsPerson()
        if waitsForDamping { return skipDamping() }
        if isGivenUp {
            coverage.persons["restores what a group has lost", default: 0] += 1
            isOver = true
            return
        }
        if isLate {
            let said = problems.map(\.sentence).joined(separator: " | ")
            if said.isEmpty { throw violation(.wellMeansWell, text) }
            throw violation(.everythingConverges, "\(text); status says: \(said)")
        }
        add(.look, in: .milliseconds(500))
    }

    /// Damping ends after half an hour of the log's time at most. The clock leaps over it, and the world has to converge then.
    private mutating func skipDamping() {
        coverage.persons["waits until a node is no longer damped", default: 0] += 1
        setClock(leapMost + FlapScore.halfLife * 3 + .seconds(1))
        options.calmAfter = sinceDawn
        add(.look, in: .milliseconds(500))
    }

    /// Ends the schedule when the world has converged, `muster status` agrees, and both stay so.
    private mutating func rest(isLate: Bool) throws {
        if let problem = problemWithoutCause {
            if isLate { throw violation(.problemsHaveCauses, problem) }
            settledSince = nil
            try actAsPerson()
            if isGivenUp { isOver = true }
        } else if restartProcesses() {
            return add(.look, in: .seconds(2))
        } else {
            let since = settledSince ?? now
            settledSince = since
            if min(now - since, sinceLastDecision) >= .seconds(1) {
                isOver = true
            } else if now - since > Self.patience {
                throw violation(
                    .journalComesToRest, "the newest decision is \(reference.newest.map(\.kind))")
            }
        }
        add(.look, in: .milliseconds(500))
    }

    var state: ClusterState { reference.state }

    private var isPolicyWanted: Bool {
        guard let policy = state.policy else { return false }
        return wantedPolicy.applied(to: policy) == policy
    }

    /// How long no decision was made after the faults stopped.
    var sinceLastDecision: Duration {
        min(logNow - state.at, sinceDawn - options.calmAfter)
    }

    // MARK: Persons

    /// Does what Muster leaves to people, when nothing else has happened for a while. A person ends the
    /// holds, pauses and drains of people, and otherwise does only what `muster status` says.
    private mutating func actAsPerson() throws {
        guard min(sinceLastDecision, now - personActedAt) >= .seconds(4) else { return }
        // While a node is damped, requests may be refused again and again.
        if personActs >= 5 && isOneDamped { return }
        if changeWithOwnTools() || followAdvice(again: false) || endStandstill()
            || moveStreamsOutOfTheWay()
        {
            return
        }
        for work in problems.flatMap(\.handwork) {
            if try carryOut(work) { return }
        }
        _ = followAdvice(again: true)
    }

    mutating func note(_ act: String) -> Bool {
        personActedAt = now
        personActs += 1
        coverage.persons[act, default: 0] += 1
        tell("a person \(act)")
        return true
    }

    /// Ends a drain, and a pause or a hold that a damaged message has made long.
    private mutating func endStandstill() -> Bool {
        let soon = logNow + .seconds(60)

        if let pause = state.pause, pause.until > soon {
            request(.resume)
            return note("ends a long pause")
        }
        for (node, known) in state.nodes where known.hold.map({ $0.until > soon }) ?? false {
            request(.release(node: node))
            return note("ends a long hold")
        }
        for (node, known) in state.nodes where known.drained != nil {
            request(.release(node: node))
            return note("uses a drained node again")
        }
        return false
    }

    // MARK: Convergence

    /// What differs from the wanted final state; nil if nothing does.
    var unsettled: String? {
        guard isPolicyWanted else { return "no policy, or another one than people want" }
        for (group, model) in groups {
            if model.pending != nil { return "a change is pending in \(group)" }
            guard let leader = model.leader else { return "nobody leads \(group)" }
            guard let known = state.groups[group], let configuration = known.configuration else {
                return "\(group) is unknown"
            }
            let members = Self.members(of: model)
            if configuration.members != members {
                return "\(group) has \(members), the projection \(configuration.members)"
            }
            if known.leader != leader { return "\(leader) leads \(group), not as projected" }
        }
        for (group, move) in state.movesByGroup {
            return
                "\(group) moves (\(move.why)): \(move.change.showing(state.seats.of(.move(group))).told)"
        }
        for change in state.allChanges where !change.waitsForOthers && !waitsForNodes(change) {
            return change.told
        }
        if let text = misplaced ?? leftOfHistories ?? nodeWithoutPlace { return text }
        for (node, known) in state.nodes where place(of: node) != nil {
            if known.liveness != .up { return "\(node) is \(known.liveness)" }
            if known.removal != nil { return "a removal of \(node) is pending" }
            if known.regressed != nil, state.isMember(node),
                !hasNoSuccessor(node) || problems.isEmpty
            {
                return "\(node) is a member and has lost what it had acknowledged"
            }
            let isOut =
                known.refused != nil || known.leaving
                || state.tombstones[known.identity.store] != nil
            if !state.isMember(node) && !isOut { return "\(node) is left outside" }
        }
        for (group, model) in groups {
            if let text = unwanted(group, model) { return text }
        }
        if let text = reference.unpublished ?? lostVoter { return text }
        return unread ?? reference.skipped(isQuiet: true)?.text
            ?? neighbour?.skipped(isQuiet: true)?.text
    }

    private static func members(of model: SimulatedGroup) -> [Member] {
        model.members.map { Member(node: $0.key, store: $0.value.store, role: $0.value.role) }
    }

    /// If somebody cancels a role change in progress, its result is for that person to decide. So it is
    /// if somebody changes the role of a joining node by hand: the join goes on in the other groups.
    mutating func noteGivenUp(_ event: Event, before: ClusterState) {
        if case .group(.driftDetected(_, _, _, let changed)) = event {
            madeByHand.formUnion(changed.filter { before.changes[$0]?.kind == .join })
        }
        // The lie of a leader that a member is gone counts as such a change.
        if options.liars != nil, case .group(.driftDetected(_, _, let vanished, _)) = event {
            madeByHand.formUnion(vanished)
        }
        // A group that was falsely reported as deleted is adopted again with its roles, also those that were changing.
        if options.liars != nil, case .group(.deleted) = event {
            madeByHand.formUnion(
                before.changes.filter { $0.value.kind.givesWayToRemoval }.map(\.key))
        }
        // A voter that a request adds to further groups as a learner keeps its votes.
        if case .change(.started(let join, _)) = event, join.kind == .join, join.role != .voter,
            before.groups.keys.contains(where: { before.isVoter(join.node, in: $0) })
        {
            madeByHand.insert(join.node)
        }
        guard case .change(.ended(let node, _?)) = event else { return }
        switch before.changes[node]?.kind {
        case .demote, .promote: madeByHand.insert(node)
        case .join, .remove, .leave, .transfer, .replace, nil: return
        }
    }

    /// A member whose role differs from the policy: every node with the role of a voter must vote,
    /// and no other. Roles that somebody set by hand stay.
    private func unwanted(_ group: GroupID, _ model: SimulatedGroup) -> String? {
        // In a placed group, somebody may add a learner.
        if state.isPlaced && drifted.contains(group) { return nil }
        for (node, seat) in model.members where !madeByHand.contains(node) {
            guard let known = state.nodes[node], known.identity.store == seat.store else {
                continue
            }
            if seat.role == .voter, hasNoSuccessor(node), !problems.isEmpty { continue }
            let wanted: MemberRole = known.role == .voter ? .voter : .learner
            if seat.role != wanted { return "\(node) is a \(seat.role) in \(group), not \(wanted)" }
        }
        return nil
    }

    /// What a manager has not read or done yet.
    private var unread: String? {
        for (index, manager) in managers.enumerated() {
            guard let loop = manager.loop else { return "M\(index) does not run" }
            let end = log.end(of: TopicPartition(.journal, reference.home))
            if loop.reader.positions[reference.home] != end { return "M\(index) is behind" }
        }
        return nil
    }
}
