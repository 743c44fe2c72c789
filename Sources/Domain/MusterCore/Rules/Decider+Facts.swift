internal import MusterModel

extension Decider {
    /// The direct changes by a fact. Wake-ups decide what follows for changes and removals.
    ///
    /// - Parameter said: when the fact was appended. It may be decided much later.
    func decideFact(_ fact: Fact, said: Timestamp) -> [Event] {
        switch fact {
        case .nodeUp(let up): return decideNodeUp(up, said: said)
        case .nodeGroups(let identity, let version, let listed):
            return decideGroups(of: identity, version: version, listed)
        case .nodeStopping(let identity):
            guard let known = current(identity), !known.stopAnnounced else { return [] }
            return [.node(.stopAnnounced(identity.node))]
        case .nodeLeaving(let identity, let reason):
            guard let known = current(identity), !known.leaving else { return [] }
            return [.node(.leaveAnnounced(identity.node, reason: reason))]
        case .nodeReportedDown(let opinion): return decideOpinion(opinion)
        case .nodeReportedUp(let opinion): return decideSignOfLife(opinion)
        case .groupObserved(let report):
            var events = decideReport(report, said: said)
            events.insert(contentsOf: changeProblems(report, said: said), at: 0)
            events += decideSpace(report)
            events += decideInventory(report)
            return events
        case .groupDeleted(let identity, let group, let stated):
            return decideDeletion(of: group, stated, by: identity, said: said)
        case .syncStarted(let identity, let group, let source):
            return changeSync(identity, group, .syncing(source: source, since: now))
        case .synced(let identity, let group, let index):
            return changeSync(identity, group, .synced(index))
        case .syncFailed(let identity, let group, let reason, _):
            let attempts = copiesTried(identity.node, group)
            return changeSync(identity, group, .failed(reason, attempts: attempts))
        case .commandSucceeded(let report): return decideOutcome(report, failure: nil)
        case .commandFailed(let report, let failure):
            return decideOutcome(report, failure: failure)
        case .commandOutcomeUnknown(let report):
            let lost = CommandFailure(code: .failed, retryable: true, leaderHint: nil)
            return decideOutcome(report, failure: lost, isKnown: false)
        }
    }

    /// Rule 2.11: while the other members may contradict it, the deletion stays in the evidence.
    func decideDeletion(
        of group: GroupID, _ stated: GroupIncarnation?, by identity: NodeIdentity, said: Timestamp
    ) -> [Event] {
        guard current(identity) != nil, let known = groups[group],
            stated ?? known.incarnation == known.incarnation ?? stated
        else { return [] }
        // A new disk knows nothing about the groups of the earlier one.
        let isMember =
            known.configuration == nil
            ? cluster.isMember(identity.node) : cluster.isMember(identity, of: group)
        guard isMember, !MemberPoll(self, group, at: said).doubtsDeletion(by: identity.node) else {
            return []
        }
        return end(of: group, by: .deleted(group))
    }

    /// The end of a group. Requests for its move get their answer.
    func end(of group: GroupID, by event: GroupEvent) -> [Event] {
        let requests = groups[group]?.move?.change.requests ?? []
        return [.group(event)]
            + requests.map { .request(.completed($0, .unknownGroup(in: group))) }
    }

    /// The node, if this is its current identity.
    func current(_ identity: NodeIdentity) -> NodeState? {
        guard let known = nodes[identity.node], known.identity == identity else { return nil }
        return known
    }

    /// How often the group's data was copied to the node, including the attempt that has just
    /// failed.
    private func copiesTried(_ node: NodeID, _ group: GroupID) -> UInt32 {
        if let step = cluster.step(node, group), step.name == .seed { return step.attempt }
        if case .failed(_, let before)? = nodes[node]?.sync[group] { return before &+ 1 }
        return 1
    }

    private func changeSync(_ identity: NodeIdentity, _ group: GroupID, _ status: SyncStatus)
        -> [Event]
    {
        guard let known = current(identity), known.sync[group] != status else { return [] }
        if case .syncing(let source, _) = status, case .syncing(source, _)? = known.sync[group] {
            return []
        }
        return [.node(.syncChanged(identity.node, group, status))]
    }

    private func decideOpinion(_ opinion: NodeOpinion) -> [Event] {
        guard let known = nodes[opinion.node], known.liveness == .up, let policy else { return [] }
        let heard = evidence.node(opinion.node)?.heard.appended ?? known.started
        if now - heard <= policy.heartbeatInterval * 2 { return [] }
        return [.node(.suspected(opinion.node, lastHeard: heard, by: opinion.observer))]
            + noteMatches(opinion.node, known, silent: [opinion.node])
    }

    /// Rule 2.7: silence counts from this moment, and a pending removal starts again in full. The
    /// node does not become up, so no automation starts.
    private func decideSignOfLife(_ opinion: NodeOpinion) -> [Event] {
        let node = opinion.node
        guard let policy, let known = nodes[node], known.liveness != .unknown,
            now - known.lastSign(evidence) > policy.heartbeatInterval * 2
        else { return [] }
        let again = known.removal.map { [restarted(node, $0, policy, .evidence)] } ?? []
        return [.node(.seenUp(node, by: opinion.observer))] + again
    }

    // MARK: Nodes

    /// The agent's complete list of problems, if it differs from the known one. A later start may
    /// report them before its announcement.
    private func changeProblems(_ report: GroupsReport, said: Timestamp) -> [Event] {
        let (node, store) = (report.observer.node, report.observer.store)
        guard let problems = report.problems?.limited, let known = nodes[node],
            known.identity.store == store, known.identity.start <= report.observer.start,
            !problems.areSame(as: known.problems)
        else { return [] }
        return [
            .node(.problemsChanged(node, problems.begun(at: min(said, now), after: known.problems)))
        ]
    }

    private func decideNodeUp(_ up: NodeUp, said: Timestamp) -> [Event] {
        let node = up.identity.node
        guard let known = nodes[node] else { return started(up, replaced: nil, said: said) }
        if known.identity.store == up.identity.store {
            if up.identity.start > known.identity.start {
                return started(up, replaced: nil, said: said)
            }
            if up.identity.start < known.identity.start { return [] }
            if up.boot != known.boot { return conflict(known, with: up.boot) }
            if up.groupsVersion <= known.groupsVersion { return [] }
            return [.node(.groupsChanged(node, version: up.groupsVersion, groups: up.groups))]
        }
        if isReplaced(up.identity, said: said) { return [] }
        let lease = limits.lease
        let heard = evidence.node(node).flatMap {
            $0.identity.store == known.identity.store ? $0.heard.appended : nil
        }
        // An announcement counts as a heartbeat. Compare append times: both announcements may have
        // waited for the same manager.
        let isAnnounced = said >= known.started && said - known.started <= lease
        if isAnnounced || heard.map({ now - $0 <= lease }) ?? false, !known.stopAnnounced,
            seats[node, nil]?.step.name != .clear
        {
            return conflict(known, with: up.identity.store)
        }
        return started(up, replaced: known.identity.store, said: said)
    }

    /// Whether the store was replaced, or is being replaced and has already left a group. Then it
    /// does not return, unless it is heard after the node's other disk became silent.
    private func isReplaced(_ identity: NodeIdentity, said: Timestamp) -> Bool {
        let known = nodes[identity.node]
        let isAlone = known.map { $0.liveness == .down && said > $0.livenessSince } ?? false
        if tombstones[identity.store]?.reason == .replaced { return !isAlone }
        guard let change = changes[identity.node], change.kind == .replace, change.isInPlace,
            change.store == identity.store
        else { return false }
        return !isAlone && seats.of(.change(change.node)).contains(where: \.step.removed)
    }

    /// Rule 1.6: another process or another disk uses the name of the node.
    func conflict(_ known: NodeState, with other: Identifier) -> [Event] {
        let node = known.identity.node
        let refusal = Refusal.identityConflict(node, "\(other)")
        return known.conflict == refusal ? [] : [.node(.identityConflict(node, refusal))]
    }

    /// Groups of an announcement that follows, or of the last one. Those that are known as stated
    /// have no effect.
    private func decideGroups(
        of identity: NodeIdentity, version: UInt64, _ listed: ListedGroups
    ) -> [Event] {
        if let newest = cluster.announced[identity.node]?.identity,
            newest.store == identity.store, identity.start < newest.start
        {
            return []
        }
        var known = cluster.announced(by: identity, version: version)
        if let node = nodes[identity.node], node.identity.store == identity.store {
            if identity.start < node.identity.start { return [] }
            if identity == node.identity {
                if version < node.groupsVersion { return [] }
                if version == node.groupsVersion { known = node.groups }
            }
        }
        var news = listed
        news.groups = zip(listed.groups, listed.entries).compactMap { entry, group in
            known.entry(entry.group) == group ? nil : entry
        }
        news.gone.removeAll { known.entry($0) == nil }
        if news.groups.isEmpty && news.gone.isEmpty { return [] }
        return [.node(.groupsAdded(identity, version: version, news))]
    }

    private func started(_ up: NodeUp, replaced: StoreID?, said: Timestamp) -> [Event] {
        let node = up.identity.node
        var up = up
        up.role = cluster.roleBeforeSilence(of: node) ?? up.role
        var events: [Event] = [.node(.started(up, replaced: replaced))]
        if let known = nodes[node], known.removal != nil {
            events.append(.removal(.cancelled(node, why: .heard)))
        }
        if replaced != nil {
            events += lastCopyGuard(of: node)?.events(afterStartOn: up.identity.store) ?? []
        }
        if !up.problems.isEmpty {
            let before = replaced == nil ? nodes[node]?.problems ?? [] : []
            let problems = up.problems.limited.begun(at: min(said, now), after: before)
            events.append(.node(.problemsChanged(node, problems)))
        }
        let foreign = foreignness(NodeState(up, at: now))
        let stated = up.groups + cluster.announced(by: up.identity, version: up.groupsVersion)
        let regressed =
            replaced == nil
            ? nodes[node].flatMap { cluster.regression(up.identity, stated, $0, said: said) } : nil
        let refusal = foreign ?? cluster.boundElsewhere(up.identity) ?? regressed
        if let refusal {
            events.append(.node(.refused(node, store: up.identity.store, refusal: refusal)))
        } else if cluster.engine == nil, let own = up.engine, !up.blank {
            events.append(.cluster(.identified(own)))
        }
        return events
    }

    // MARK: Command outcomes

    /// What follows from an agent's report about a command.
    ///
    /// - Parameters:
    ///   - failure: nil: the command succeeded.
    ///   - isKnown: whether the agent knows the outcome. Otherwise only a command that affects the
    ///     agent's own node has failed. For others, the group is observed.
    private func decideOutcome(
        _ report: CommandReport, failure: CommandFailure?, isKnown: Bool = true
    ) -> [Event] {
        if let known = nodes[report.executor.node], known.addressCorrection != nil,
            let events = AddressRepair(self, known).events(after: report, hasFailed: failure != nil)
        {
            return events
        }
        guard let seat = seats.all.first(where: { $0.step.outstanding?.id == report.command }),
            let outstanding = seat.step.outstanding, outstanding.succeeded == nil,
            outstanding.command.executor == report.executor
        else { return [] }
        let (node, group) = (seat.node, seat.group)
        let isOver = Event.command(.reported(report.command, node, group))
        // After the deadline, only an observation shows whether the change had an effect.
        if case .inDoubt = seat.step.phase { return [isOver] }
        if !isKnown && outstanding.command.require != nil {
            return [.command(.inDoubt(report.command, node, group)), isOver]
        }
        guard let failure else { return [isOver] }
        let learnt = lastCopyGuard(of: node)?.events(after: failure, of: outstanding.command) ?? []
        return learnt
            + StepMachine(self, seat).failed(outstanding, failure, said: report.detail).all
    }
}
