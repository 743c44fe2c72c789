internal import MusterModel

// What the change of a node has beyond the life cycle of all intents: its node may get another disk,
// and its servers are stopped at the end.

extension Decider {
    /// Judges the hold of a node, its proposals, its change, and what is wanted of its servers and its disk.
    func judgeChange(of node: NodeID, _ listen: Listener) {
        let permitted = nodes.look(node) { $0.hasPermit } == true ? nodes[node] : nil
        let missesCopies = nodes.look(node) { $0.missesLastCopies } == true
        if missesCopies, let recovery = lastCopyGuard(of: node)?.recovery {
            _ = listen(.change(node), .act(Events(recovery)))
            return
        }
        if nodes.look(node, { $0.needsAddressRepair }) == true, let known = nodes[node],
            let repair = Events(AddressRepair(self, known).events)
        {
            _ = listen(.change(node), .act(repair))
            return
        }
        guard listen(.hold(node), permitted.map { PermitWatch(self, $0).verdict } ?? .settled),
            isManaged,
            listen(.proposals(node), .settled(unless: endedProposals(of: node)))
        else {
            return
        }
        let intent = changes.look(node) { Intent.ofNode(copy $0) }
        // Rule 6.10: a leave supersedes a join, a promotion or a demotion.
        if nodes.look(node, { $0.leaving && $0.liveness == .up }) == true,
            let change = intent?.change, change.kind.isSuperseded,
            !listen(.removal(node), removeByItself(node, .leave, after: change))
        {
            return
        }
        let verdict = intent.map { self.verdict(on: $0) } ?? begin(node)
        guard listen(.change(node), verdict), let chore = seats[node, nil], cluster.isWorking(chore)
        else {
            return
        }
        _ = listen(Matter(chore), StepMachine(self, chore).verdict)
    }

    /// What follows if the node that comes in runs with another disk; nil if it does not.
    func onAnotherDisk(_ change: Change, _ own: [Seat]) -> Verdict? {
        guard !change.kind.isRemoval, isOnAnotherDisk(change), let known = nodes[change.joiner.node]
        else { return nil }
        // Clearing a disk gives it another store. That step ends first.
        if let chore = own.first, chore.step.name == .clear, chore.step.hasCommand {
            return wait(for: chore)
        }
        if change.kind == .join, !own.contains(where: \.step.added) {
            return .act(joinAgain(change, known))
        }
        if change.isOnOldStore && hasTakenOut(change) && known.blank {
            // A node that leaves does not come in again.
            if known.leaving { return .act(end(change, .superseded(change.node))) }
            return goOn(change, with: change.node).map(Verdict.act) ?? waitForAgent(of: change.node)
        }
        return .act(giveUp(change, .nodeReplaced(known.identity.node)))
    }

    /// What follows if a step has failed for good; nil if none has.
    func afterFailedStep(of change: Change, _ own: [Seat]) -> Verdict? {
        for seat in own {
            guard let refusal = seat.step.failure else { continue }
            // A removed store gets the stop command again later.
            if seat.want == .stopped && !change.isOnOldStore && tombstones[change.store] == nil {
                continue
            }
            // Only a request brings a member back that was removed by hand.
            if change.kind == .join && refusal.code == .notMember { continue }
            // A learner that only lacks its vote stays.
            let stays = change.kind == .join ? seat.step.name == .promote : change.kind.isSuperseded
            if stays || seat.group == nil { return .act(stall(change, refusal)) }
            // The other groups get the successor first, above all those that lost the old member.
            let failed = own.filter { $0.step.hasFailed }.map(\.group)
            let isReplacing = change.showing(own).steps.contains { group, step in
                step.name != .done && !failed.contains(group)
                    && (step.removed || step.blocked == nil)
            }
            let others = change.kind == .replace && isReplacing ? wait(forAnyOf: own) : nil
            return others ?? .act(giveUp(change, refusal))
        }
        return nil
    }

    // MARK: The end

    /// The rest of a change whose groups are as it wants them.
    func finish(_ change: Change, chore: Seat?) -> Verdict {
        let node = change.node
        switch change.kind {
        case .promote, .demote, .transfer: return .act(end(change))
        case .join:
            if let chore, !chore.isDone { return wait(for: chore) }
            if let refusal = nodes[node].flatMap({ cluster.boundElsewhere($0.identity) }) {
                return .act(end(change, refusal))
            }
            return .act(Events(.node(.joined(node))).then(answers(change, nil)))
        case .remove, .leave, .replace: break
        }
        let joined: [Event] = change.newcomer.map { [.node(.joined($0.node))] } ?? []
        if isBack(change) { return verdict(onReturnIn: change, joined: joined) }
        // The command of a move may still make the node a member.
        let commanded = seats.all.filter {
            $0.node == node && $0.group != nil && $0.step.outstanding?.command.require != nil
        }
        if let outcome = wait(forAnyOf: commanded) { return outcome }
        if cluster.isPlaced, chore == nil, let needed = protection(againstCommandOf: change) {
            return .wait(wait(for: needed, since: change.began))
        }
        if change.isOnOldStore { return clear(change, chore) }
        if chore == nil, mayHaveUnknownReplicas(change) {
            return waitForGroups(of: node, since: change.began)
        }
        if chore == nil, let doubt = waitForProofOfDeletion(beforeStopIn: change) { return doubt }
        // Rule 6.9: a silent node gets the stop command when it is heard again.
        if !change.isInPlace, canStop(change.own) || chore?.step.outstanding != nil,
            chore.map(cluster.isOpen) ?? true
        {
            return chore.map(wait(for:)) ?? .act(stop(change))
        }
        if let copying = Replenishment(self).wait(beforeEndOf: change) { return copying }
        guard !isRecorded(change) || !joined.isEmpty, let over = Events(removed(change) + joined)
        else {
            return .act(end(change))
        }
        return .act(over.then(answers(change, nil)))
    }

    /// What follows if a group has the member again that the change has taken out.
    ///
    /// - Parameter joined: the events with which its successor has joined.
    private func verdict(onReturnIn change: Change, joined: [Event]) -> Verdict {
        let node = change.node
        // Where replicas are placed, they move to other nodes first.
        if cluster.isPlaced && joined.isEmpty {
            return .wait(Wait(.replicas(node), until: .others([.placement])))
        }
        // Rule 1.7: the server has added itself again before it was stopped.
        if cluster.groups(of: node).contains(where: cluster.votesOnStart),
            case let again = seats(for: change), !again.isEmpty
        {
            return .act(start(change, again))
        }
        // Somebody has added the member again. It is not stopped, and a successor stays.
        let ended = Events(.change(.ended(node, .superseded(node))))
        return .act(ended.then(joined + answers(change, .superseded(node))))
    }

    /// Rules 1.4 and 1.5: after a useless store has left all groups, its servers are stopped, it is
    /// marked as removed, and its disk is cleared. A node that is down is waited for as long as a
    /// learner without progress.
    private func clear(_ change: Change, _ chore: Seat?) -> Verdict {
        if chore?.want == .stopped && chore?.isDone == true {
            let wanted = [self.chore(.blank, change.own, of: change)] + seats(for: change)
            return .act(start(change, wanted).after(removed(change) + otherDisksRemoved(change)))
        }
        if let policy, let known = nodes[change.node], known.liveness == .down,
            hasCome(known.livenessSince + policy.catchUpTimeout)
        {
            return .act(stall(change, .nodeDown(change.node)))
        }
        if let chore, !chore.isDone { return wait(for: chore) }
        return chore == nil && canStop(change.own)
            ? .act(stop(change)) : waitForAgent(of: change.node)
    }

    /// The events that remove the other disks for good on which the node has left its groups.
    private func otherDisksRemoved(_ change: Change) -> [Event] {
        // A group may have one of them again.
        let members = cluster.groups(of: change.node).compactMap {
            groups[$0]?.member(change.node)?.store
        }
        var stores = SortedMap<StoreID, Bool>()
        for seat in seats.of(.change(change.node))
        where seat.store != change.store && tombstones[seat.store] == nil
            && !members.contains(seat.store)
        {
            stores[seat.store] = true
        }
        return stores.keys.map { .node(.removed(change.node, store: $0, reason: .replaced)) }
    }

    private func stop(_ change: Change) -> Events {
        Events(.seats(.wanted([chore(.stopped, change.own, of: change)], of: change.node)))
    }

    /// Whether a group has the member that the change takes out. For a removed store and in a
    /// replacement, members with another disk do not count.
    func isBack(_ change: Change) -> Bool {
        let isOfDisk =
            change.kind == .replace || tombstones[change.store] != nil || cluster.isPlaced
        return cluster.groups(of: change.node).contains { group in
            guard let member = groups.look(group, { $0.member(change.node) }) ?? nil else {
                return false
            }
            return change.isInPlace
                ? member.store == change.store : !isOfDisk || member.isOn(change.store)
        }
    }

    /// Rule 6.9: whether the node lists a group whose members nobody has reported. That group may need it.
    /// A node that is down cannot report, and a disk that is lost has nothing.
    private func mayHaveUnknownReplicas(_ change: Change) -> Bool {
        guard let known = nodes[change.node], known.identity.store == change.store,
            known.liveness != .down, tombstones[change.store] == nil
        else { return false }
        return cluster.unreportedGroups(of: change.node).contains {
            cluster.isPlaced || known.listed($0)?.applied != nil
        }
    }

    /// Rule 2.11: a change may have left no group, because its group was reported as deleted. The word of
    /// one member stops no server, so the node is heard first. Nil if there is no such doubt.
    private func waitForProofOfDeletion(beforeStopIn change: Change) -> Verdict? {
        guard !cluster.isPlaced, groups.isEmpty, tombstones[change.store] == nil,
            let deletion = cluster.breaks.last, deletion.at >= change.began, canStop(change.own)
        else { return nil }
        // Reports about an incarnation that has ended do not count for a while.
        let unheard = deletion.ended == nil ? .zero : ClusterState.reportDelayMax
        let end = deletion.at + unheard + limits.lease * 2
        if !hasCome(end) { return .wait(Wait(.unreported([deletion.group]), until: .time(end))) }
        return groupThatOutlivesItsDeletion(on: change.node).map {
            .wait(Wait(.unreported([$0]), until: .evidence(overdueAt: overdue(end))))
        }
    }

    /// A group that somebody has reported as deleted, although the node's server still takes part in it.
    /// The state knows its members again only when it has a leader, and a stop may prevent just that.
    func groupThatOutlivesItsDeletion(on node: NodeID) -> GroupID? {
        cluster.breaks.first { deletion in
            guard cluster.groups[deletion.group]?.configuration == nil,
                let own = GroupContext(self, deletion.group, mover: nil).recentOwnReport(of: node)
            else { return false }
            return own.state != .stopped && own.heard.appended > deletion.at
        }?.group
    }

    /// Whether the journal already has the removal of this store, so that the change has only stopped
    /// its servers. The removal of a member by others is recorded when its servers are stopped.
    private func isRecorded(_ change: Change) -> Bool {
        guard let tombstone = tombstones[change.store], !hasTakenOut(change) else { return false }
        let started = nodes[change.node]?.started ?? .zero
        return tombstone.reason != .external || tombstone.stopped || started > tombstone.at
    }

    /// The event that removes the old store for good, unless that was done before its disk was cleared.
    func removed(_ change: Change) -> [Event] {
        let known = tombstones[change.store]?.reason
        if change.isInPlace && known == .replaced { return [] }
        let own = Tombstone.Reason(rawValue: change.reason.rawValue) ?? .request
        let reason = change.kind == .replace ? .replaced : known ?? own
        return [.node(.removed(change.node, store: change.store, reason: reason))]
    }

    // MARK: Progress

    /// Whether the node has left a group, or a command for that is in progress.
    func hasTakenOut(_ change: Change) -> Bool {
        seats.all.contains {
            $0.node == change.node && $0.owner == .change(change.node) && $0.hasLeft
        }
    }

    /// Whether anything was commanded or done to take the node out.
    func hasBegun(_ change: Change) -> Bool {
        seats.all.contains { seat in
            seat.node == change.node && seat.owner == .change(change.node)
                && (seat.isDone || seat.group == nil || seat.step.hasCommand)
        }
    }

    /// Whether the agent of the node can receive the stop command for this store.
    func canStop(_ who: Change.Newcomer) -> Bool {
        guard let known = nodes[who.node], known.identity.store == who.store,
            let heard = evidence.node(who.node), heard.identity == known.identity,
            !known.stopAnnounced
        else { return false }
        return now - heard.heard.appended <= (policy?.lease ?? .zero)
    }
}
