internal import MusterModel

// Rules 1.7, 6.3 and 6.4: which nodes may join, and when a join begins.

extension Decider {
    /// Starts a change for a node without one: a join, a leave, a replacement in place, or the stop
    /// of a removed store.
    func begin(_ node: NodeID) -> Verdict {
        guard let policy, let known = nodes[node], known.liveness == .up else { return .settled }
        if let conflict = known.conflict { return .wait(wait(for: conflict, since: now)) }
        let leftovers = seats.all.filter {
            $0.node == node && ($0.owner == nil || cluster.isOpen($0) && $0.isCleanup)
        }
        if let first = waitForChange(of: node) ?? waitForAcceptedGroups ?? wait(forAnyOf: leftovers)
        {
            return first
        }
        if let foreign = foreignness(known) ?? earlierData(known) {
            return turnAway(known, foreign)
        }
        if let missing = missingCopies(of: node, accepting: AcceptedRisks()) {
            return .wait(wait(for: missing, since: now))
        }
        // Rules 1.4 and 1.5: a member that returned with a blank disk or a shorter log is replaced
        // by itself.
        if !cluster.isPlaced, cluster.hasLostItsSeat(known), !known.stopAnnounced, !known.leaving {
            guard let doubt = cluster.lossByLeaderOnly(known) else {
                return replaceByItself(node, with: node, .policy)
            }
            return .wait(Wait(.refusal(doubt), until: .person))
        }
        if let tombstone = tombstones[known.identity.store],
            let verdict = verdict(onRemoved: known, tombstone)
        {
            return verdict
        }
        if known.stopAnnounced { return .settled }
        if known.leaving { return cluster.isMember(node) ? removeByItself(node, .leave) : .settled }
        if cluster.isPlaced && known.isAdmitted { return verdict(onAdmitted: known) }
        if groups.isEmpty { return .settled }
        return admit(known, policy)
    }

    /// Rule 1.7: what a node on a removed disk needs first; nil if it may join again.
    private func verdict(onRemoved known: NodeState, _ tombstone: Tombstone) -> Verdict? {
        let node = known.identity.node
        if !tombstone.stopped && !cluster.isMemberAnywhere(known.identity) {
            if let wait = RemovalByOthers(self, known, tombstone)?.waitBeforeStop {
                return .wait(wait)
            }
            let order = newChange(.remove, node, known.identity.store, known.role, .policy)
            guard canStop(order.own) else { return waitForAgent(of: node) }
            return .act(start(order, [chore(.stopped, order.own, of: order)]))
        }
        if cluster.hasAddedItself(known) {
            return standstill(of: node).map { .wait(wait(for: $0, since: now)) }
                ?? removeByItself(node, .policy)
        }
        // Somebody has added it again by hand, but it cannot count with the entries that it lacks.
        if let short = known.regressed, !cluster.isPlaced, cluster.isMemberAnywhere(known.identity)
        {
            return .wait(wait(for: short, since: now))
        }
        if tombstone.reason == .silence { return nil }
        return turnAway(known, .tombstoned(node, tombstone.reason.rawValue))
    }

    /// A node of a placed cluster needs nothing, unless its disk has lost entries. Then its replicas move
    /// away, and it gets none until a person has removed it and added it again.
    private func verdict(onAdmitted known: NodeState) -> Verdict {
        guard let short = known.regressed else { return .settled }
        let node = known.identity.node
        return cluster.isInAnyGroup(node)
            ? .wait(Wait(.replicas(node), until: .others([.placement])))
            : .wait(wait(for: short, since: now))
    }

    /// Starts the join of a node, or the promotion of a learner that should vote.
    private func admit(_ known: NodeState, _ policy: Policy) -> Verdict {
        let (node, isMember) = (known.identity.node, cluster.isMember(known.identity.node))
        if policy.joinPolicy == .listed && !policy.listed.contains(node) {
            return isMember ? .settled : turnAway(known, .notListed(node))
        }
        let selection: GroupSelection = isMember ? .list(cluster.groups(of: node)) : .all
        let barred =
            inadmissible(known) ?? noReplica(known.role, of: node)
            ?? noPlace(for: node, known.role, in: selection)
        if let refusal = barred { return turnAway(known, refusal) }
        if let unusable = noUsableView {
            let seen = unusable.group.flatMap { evidence.group($0).view?.heard.appended }
            return .wait(wait(for: unusable, since: max(known.started, seen ?? cluster.at)))
        }
        let change = newJoin(known, known.role, selection, .policy)
        let wanted = seats(for: change)
        if !isNeedless(change, wanted) { return automatic(.act(startJoin(change, wanted))) }
        if isMember { return .settled }
        // Somebody removed it from all groups by hand, one after the other.
        return turnAway(known, .tombstoned(node, Tombstone.Reason.external.rawValue))
    }

    /// The cluster lacks nothing while a node stays outside.
    private func turnAway(_ known: NodeState, _ refusal: Refusal) -> Verdict {
        var wait = Wait(.refusal(refusal), until: .request)
        wait.entry = .admission(known.identity.node)
        return .wait(wait)
    }

    /// Rule 4.5: a readonly node may not take the last learner slot of a group. If the group has
    /// only one, the node can never join. Without learners, a replica would get a vote.
    func noPlace(for node: NodeID, _ role: Role, in selection: GroupSelection) -> Refusal? {
        guard role != .voter else { return nil }
        for (group, state) in groups {
            if case .list(let names) = selection, !names.contains(group) { continue }
            guard state.member(node) == nil else { continue }
            let slots = learnerSlots(of: group, for: node)
            if role == .replica, let refusal = onlyVoters(in: group, for: node) { return refusal }
            guard role == .readonly, slots <= 1 else { continue }
            let holders = state.configuration?.members.filter { $0.role == .learner } ?? []
            return .lastLearnerSlot(in: group, holders.map(\.node), slots)
        }
        return nil
    }

    /// Rule 1.8: the refusal if a new member of the group would get a vote, whatever its role is.
    func onlyVoters(in group: GroupID, for node: NodeID) -> Refusal? {
        let capabilities = capabilities(of: group, for: node)
        guard capabilities.learnersMax == 0 || capabilities.votesOnStart else { return nil }
        return .unsupported(in: group, node, "an engine without learners has only voters")
    }

    /// Whether a join has nothing to do. Where replicas are placed, the node only has to be admitted.
    func isNeedless(_ join: Change, _ wanted: [Seat]) -> Bool {
        guard cluster.isPlaced else { return wanted.isEmpty }
        return nodes[join.node].map { $0.isAdmitted && $0.role == join.role } ?? false
    }

    /// The refusal if replicas are placed, and the node would not vote.
    func noReplica(_ role: Role, of node: NodeID) -> Refusal? {
        guard cluster.isPlaced, role != .voter else { return nil }
        return .unsupported(node, "a \(role.rawValue) gets no replica of groups that are placed")
    }

    /// Why a node cannot join, even by request; nil if it can.
    func inadmissible(_ known: NodeState) -> Refusal? {
        identityBar(known) ?? earlierData(known) ?? cluster.boundElsewhere(known.identity)
            ?? addressOfAnother(known) ?? diskOfAnother(known)
    }

    /// The refusal if a living member announces the same disk. The removal of one would count for both.
    private func diskOfAnother(_ known: NodeState) -> Refusal? {
        let (node, store) = (known.identity.node, known.identity.store)
        if cluster.isMember(node) { return nil }
        let other = nodes.first {
            $0.value.identity.store == store && $0.value.liveness == .up && cluster.isMember($0.key)
        }
        return other.map {
            .unsupported(
                node, "\($0.key) has the same disk, \(store); give \(node) an empty data directory")
        }
    }

    /// The refusal if a living member announces the same address. The group would get that member a
    /// second time, under the name of the node.
    private func addressOfAnother(_ known: NodeState) -> Refusal? {
        let node = known.identity.node
        if known.address.isEmpty || cluster.isMember(node) { return nil }
        let other = nodes.first {
            shareAddress(node, $0.key) && $0.value.liveness == .up && cluster.isMember($0.key)
        }
        return other.map {
            .unsupported(
                node, "\($0.key) has the same address, \(known.address); correct the wrong one")
        }
    }

    /// Why no change may start yet: a group has no usable view. Nil if all have one. Where replicas are
    /// placed, a join changes no group.
    var noUsableView: Refusal? {
        if cluster.isPlaced { return nil }
        return groups.keys.lazy.compactMap { GroupContext(self, $0, mover: nil).unusable }.first {
            !$0.code.isPassing && $0.code != .newTerm
        }
    }

    func newJoin(
        _ known: NodeState, _ role: Role, _ selection: GroupSelection, _ reason: Change.Reason,
        _ request: Request? = nil
    ) -> Change {
        let identity = known.identity
        return newChange(
            .join, identity.node, identity.store, role, reason, request, groups: selection)
    }

    /// Starts a join. A disk that was removed is cleared first.
    ///
    /// - Parameter clears: whether any other disk is cleared, too.
    func startJoin(_ join: Change, _ wanted: [Seat], clears: Bool = false) -> Events {
        let isToClear = (clears || tombstones[join.store] != nil) && !cluster.isMember(join.node)
        return start(
            join, (isToClear ? [chore(.blank, join.own, of: join)] : []) + wanted)
    }

    /// The same join from the current state, for the node's present disk.
    func joinAgain(_ change: Change, _ known: NodeState) -> Events {
        // The member with the old disk has to leave first. That needs a replacement.
        if let bar = cluster.boundElsewhere(known.identity) { return end(change, bar) }
        let isSame = change.store == known.identity.store
        if let tombstone = tombstones[known.identity.store], tombstone.reason != .silence,
            !known.blank, !(isSame && change.reason == .request && tombstone.at <= change.began)
        {
            // Only a request since the removal allows to clear the data.
            return end(change, .tombstoned(change.node, tombstone.reason.rawValue))
        }
        var again = change.resumed
        (again.store, again.began) = (known.identity.store, now)
        let clears = isSame && seats[change.node, nil]?.step.name == .clear
        again.wipes = clears && change.wipes
        let wanted = seats(for: again)
        return isNeedless(again, wanted) ? end(change) : startJoin(again, wanted, clears: clears)
    }
}
