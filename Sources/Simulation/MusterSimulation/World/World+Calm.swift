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
        if logClockLeadMax - leap > .seconds(15) { setClock(logClockLeadMax) }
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
            return try conclude(
                .broken(Breach(.everythingConverges, "\(moves) moves were started")))
        }
        let manualTime = min(personMemory.timeOfManualChanges, Self.patience * 3)
        let isLate = sinceDawn > options.calmAfter + Self.patience + manualTime
        guard let text = ConvergenceJudge(world: self).unsettled else {
            return try rest(isLate: isLate)
        }
        settledSince = nil
        try demand(personMemory.refusedAdvice(in: state))
        // An earlier request of an operator may arrive late and take effect.
        if !isPolicyWanted { configure() }
        try actAsPerson()
        if waitsForDamping { return skipDamping() }
        if isGivenUp {
            coverage.persons["restores what a group has lost", default: 0] += 1
            return try conclude(.excused(.lostByFaults))
        }
        if isLate {
            let said = problems.map(\.sentence).joined(separator: " | ")
            if said.isEmpty { return try conclude(.broken(Breach(.wellMeansWell, text))) }
            return try conclude(
                .broken(Breach(.everythingConverges, "\(text); status says: \(said)")))
        }
        add(.look, in: .milliseconds(500))
    }

    /// Damping ends after half an hour of the log's time at most. The clock leaps over it, and the world has to converge then.
    private mutating func skipDamping() {
        coverage.persons["waits until a node is no longer damped", default: 0] += 1
        setClock(logClockLeadMax + FlapScore.halfLife * 3 + .seconds(1))
        options.calmAfter = sinceDawn
        add(.look, in: .milliseconds(500))
    }

    /// Ends the schedule when the world has converged, `muster status` agrees, and both stay so.
    private mutating func rest(isLate: Bool) throws {
        if let problem = ConvergenceJudge(world: self).problemWithoutCause {
            if isLate { return try conclude(.broken(Breach(.problemsHaveCauses, problem))) }
            settledSince = nil
            try actAsPerson()
            if isGivenUp { try conclude(.excused(.lostByFaults)) }
        } else if restartProcesses() {
            return add(.look, in: .seconds(2))
        } else {
            let since = settledSince ?? now
            settledSince = since
            if min(now - since, sinceLastDecision) >= .seconds(1) {
                try conclude(.kept)
            } else if now - since > Self.patience {
                let text = "the newest decision is \(reference.newest.map(\.kind))"
                try conclude(.broken(Breach(.journalComesToRest, text)))
            }
        }
        add(.look, in: .milliseconds(500))
    }

    /// Ends the schedule.
    private mutating func conclude(_ judgement: Judgement) throws {
        try demand([judgement], about: .convergence)
        isOver = true
    }

    var state: ClusterState { reference.state }

    var isPolicyWanted: Bool {
        guard let policy = state.policy else { return false }
        return wantedPolicy.applied(to: policy) == policy
    }

    /// How long no decision was made after the faults stopped.
    var sinceLastDecision: Duration {
        min(logNow - state.at, sinceDawn - options.calmAfter)
    }

    private mutating func actAsPerson() throws {
        var person = SimulatedPerson(world: self)
        try person.act()
        self = person.world
    }

    /// If somebody cancels a role change in progress, its result is for that person to decide. So it is
    /// if somebody changes the role of a joining node by hand: the join goes on in the other groups.
    mutating func noteRolesLeftToPeople(_ event: Event, before: ClusterState) {
        if case .group(.driftDetected(_, _, _, let changed)) = event {
            nodesWithRoleSetByHand.formUnion(changed.filter { before.changes[$0]?.kind == .join })
        }
        // The lie of a leader that a member is gone counts as such a change.
        if options.liars != nil, case .group(.driftDetected(_, _, let vanished, _)) = event {
            nodesWithRoleSetByHand.formUnion(vanished)
        }
        // A group that was falsely reported as deleted is adopted again with its roles, also those that were changing.
        if options.liars != nil, case .group(.deleted) = event {
            nodesWithRoleSetByHand.formUnion(
                before.changes.filter { $0.value.kind.givesWayToRemoval }.map(\.key))
        }
        // A voter that a request adds to further groups as a learner keeps its votes.
        if case .change(.started(let join, _)) = event, join.kind == .join, join.role != .voter,
            before.groups.keys.contains(where: { before.isVoter(join.node, in: $0) })
        {
            nodesWithRoleSetByHand.insert(join.node)
        }
        guard case .change(.ended(let node, _?)) = event else { return }
        switch before.changes[node]?.kind {
        case .demote, .promote: nodesWithRoleSetByHand.insert(node)
        case .join, .remove, .leave, .transfer, .replace, nil: return
        }
    }

}
