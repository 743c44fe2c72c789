internal import MusterModel

// The life of a change. It only asks for seats and answers requests: it ends when its seats are
// reality, when one has failed, or when it is not needed. It decides the order of nothing.

extension Decider {
    /// Judges the proposals about a node, its change, and what is wanted of its servers and its disk.
    func judgeChange(of node: NodeID, _ listen: Listener) {
        guard policy != nil, listen(.proposals(node), .settled(unless: endedProposals(of: node)))
        else {
            return
        }
        let saga = sagas[node]
        // Rule 6.10: a leave supersedes a join, a promotion or a demotion.
        if let saga, saga.kind.isSuperseded, saga.oldFailure == nil,
            nodes.look(node, { $0.leaving && $0.liveness == .up }) == true,
            !listen(.removal(node), removeByItself(node, .leave, after: saga))
        {
            return
        }
        let verdict = saga.map { advance($0, seats.of(.saga(node))) } ?? begin(node)
        guard listen(.change(node), verdict), let chore = seats[node, nil], cluster.isWorking(chore)
        else {
            return
        }
        _ = listen(Matter(chore), StepMachine(self, chore).verdict)
    }

    private func advance(_ saga: Saga, _ own: [Seat]) -> Verdict {
        if let events = endOfOldChange(saga) { return .act(events) }
        if case .stalled(let refusal, let retryAt) = saga.phase {
            return verdict(onStalled: saga, own, refusal, retryAt)
        }
        if let refusal = whyNeedless(saga, own) { return .act(end(saga, refusal)) }
        if let verdict = onAnotherDisk(saga, own) ?? afterFailure(saga, own) { return verdict }
        // A group may appear at any time, and somebody may add a node that leaves to one.
        let followsGroups =
            saga.kind == .join ? nodes[saga.node]?.liveness == .up : saga.kind.takesOut
        if followsGroups, own.first?.want != .stopped,
            let late = Events(want(seats(for: saga, isRunning: true), for: saga))
        {
            return .act(late)
        }
        return wait(forAnyOf: own.filter { $0.group != nil && cluster.isOpen($0) })
            ?? finish(saga, chore: own.first { $0.group == nil })
    }

    /// Why the change has lost its reason; nil if it continues. A successor stays a learner.
    private func whyNeedless(_ saga: Saga, _ own: [Seat]) -> Refusal? {
        let (node, known) = (saga.node, nodes[saga.node])
        let isBack = saga.reason == .silence && known?.liveness == .up
        switch saga.kind {
        case .join:
            // The node became a member by hand, so its disk is not cleared.
            if own.first?.step.name == .clear, cluster.isMember(node) { return .superseded(node) }
            // It was removed from all groups by hand. Then only a request adds it again.
            guard let tombstone = tombstones[saga.store], tombstone.reason == .external,
                tombstone.at >= saga.began, !cluster.isMember(node)
            else { return nil }
            return .tombstoned(node, tombstone.reason.rawValue)
        case .remove, .leave:
            return isBack && saga.requests.isEmpty && !hasBegun(saga) ? .inContactAgain(node) : nil
        case .replace:
            if hasTakenOut(saga) { return nil }
            if !saga.isInPlace { return isBack ? .inContactAgain(node) : nil }
            // Its silence leads to a removal or to another replacement.
            if saga.isAutomatic && known?.liveness == .down { return .nodeDown(node) }
            return cluster.isMember(node) ? nil : .superseded(node)
        // The group has the member on its lost disk, which is replaced.
        case .demote where known?.identity.store == saga.store:
            return known.flatMap { cluster.boundElsewhere($0.identity) }
        case .promote, .demote, .transfer: return nil
        }
    }

    /// What follows if the node that comes in runs with another disk; nil if it does not.
    private func onAnotherDisk(_ saga: Saga, _ own: [Seat]) -> Verdict? {
        guard !saga.kind.isRemoval, isOnAnotherDisk(saga), let known = nodes[saga.joiner.node]
        else { return nil }
        // Clearing a disk gives it another store. That step ends first.
        if let chore = own.first, chore.step.name == .clear, chore.step.outstanding != nil {
            return wait(for: chore)
        }
        if saga.kind == .join, !own.contains(where: \.step.added) {
            return .act(joinAgain(saga, known))
        }
        if saga.isOnOldStore && hasTakenOut(saga) && known.blank {
            // A node that leaves does not come in again.
            if known.leaving { return .act(end(saga, .superseded(saga.node))) }
            return goOn(saga, with: saga.node).map(Verdict.act) ?? waitForAgent(of: saga.node)
        }
        return .act(giveUp(saga, .nodeReplaced(known.identity.node)))
    }

    /// What follows if a step has failed for good; nil if none has.
    private func afterFailure(_ saga: Saga, _ own: [Seat]) -> Verdict? {
        for seat in own {
            guard let refusal = seat.step.failure else { continue }
            // A removed store gets the stop command again later.
            if seat.want == .stopped && !saga.isOnOldStore && tombstones[saga.store] == nil {
                continue
            }
            // Only a request brings a member back that was removed by hand.
            if saga.kind == .join && refusal.code == .notMember { continue }
            // A learner that only lacks its vote stays.
            let stays = saga.kind == .join ? seat.step.name == .promote : saga.kind.isSuperseded
            if stays || seat.group == nil { return .act(stall(saga, refusal)) }
            // The other groups get the successor first, above all those that lost the old member.
            let isReplacing = saga.showing(own).steps.contains { _, step in
                step.name != .done && step.failure == nil && (step.removed || step.blocked == nil)
            }
            let others = saga.kind == .replace && isReplacing ? wait(forAnyOf: own) : nil
            return others ?? .act(giveUp(saga, refusal))
        }
        return nil
    }

    // MARK: The end

    /// The rest of a change whose groups are as it wants them.
    private func finish(_ saga: Saga, chore: Seat?) -> Verdict {
        let node = saga.node
        switch saga.kind {
        case .promote, .demote, .transfer: return .act(end(saga))
        case .join:
            if let chore, !chore.isDone { return wait(for: chore) }
            if let refusal = nodes[node].flatMap({ cluster.boundElsewhere($0.identity) }) {
                return .act(end(saga, refusal))
            }
            return .act(Events(.node(.joined(node))).then(answers(saga, nil)))
        case .remove, .leave, .replace: break
        }
        let joined: [Event] = saga.newcomer.map { [.node(.joined($0.node))] } ?? []
        if isBack(saga) {
            // Where replicas are placed, they move to other nodes first.
            if cluster.isPlaced && joined.isEmpty {
                return .wait(Wait(.replicas(node), until: .others([.placement])))
            }
            // Somebody has added the member again. It is not stopped, and a successor stays.
            let ended = Events(.saga(.ended(node, .superseded(node))))
            return .act(ended.then(joined + answers(saga, .superseded(node))))
        }
        if saga.isOnOldStore { return clear(saga, chore) }
        // Rule 6.9: a silent node gets the stop command when it is heard again.
        if !saga.isInPlace, canStop(saga.own) || chore?.step.outstanding != nil,
            chore.map(cluster.isOpen) ?? true
        {
            return chore.map(wait(for:)) ?? .act(stop(saga))
        }
        guard !isRecorded(saga) || !joined.isEmpty, let over = Events(removed(saga) + joined) else {
            return .act(end(saga))
        }
        return .act(over.then(answers(saga, nil)))
    }

    /// Rule 1.5: after a store that lost entries has left all groups, its servers are stopped, it is
    /// marked as removed, and its disk is cleared. A node that is down is waited for as long as a
    /// learner without progress.
    private func clear(_ saga: Saga, _ chore: Seat?) -> Verdict {
        if chore?.want == .stopped && chore?.isDone == true {
            let wanted = [self.chore(.blank, saga.own, of: saga)] + seats(for: saga)
            return .act(start(saga, wanted).after(removed(saga)))
        }
        if let policy, let known = nodes[saga.node], known.liveness == .down,
            hasCome(known.livenessSince + policy.catchUpTimeout)
        {
            return .act(stall(saga, .nodeDown(saga.node)))
        }
        if let chore, !chore.isDone { return wait(for: chore) }
        return chore == nil && canStop(saga.own) ? .act(stop(saga)) : waitForAgent(of: saga.node)
    }

    private func stop(_ saga: Saga) -> Events {
        Events(.seats(.wanted([chore(.stopped, saga.own, of: saga)], of: saga.node)))
    }

    /// Whether a group has the member that the change takes out. For a removed store and in a
    /// replacement, members with another disk do not count.
    func isBack(_ saga: Saga) -> Bool {
        let isOfDisk = saga.kind == .replace || tombstones[saga.store] != nil || cluster.isPlaced
        return groups.hasValue { group in
            guard let member = group.member(saga.node) else { return false }
            return saga.isInPlace
                ? member.store == saga.store : !isOfDisk || member.isOn(saga.store)
        }
    }

    /// Whether the journal already has the removal of this store, so that the change has only stopped
    /// its servers. The removal of a member by others is recorded when its servers are stopped.
    private func isRecorded(_ saga: Saga) -> Bool {
        guard let tombstone = tombstones[saga.store], !hasTakenOut(saga) else { return false }
        let started = nodes[saga.node]?.started ?? .zero
        return tombstone.reason != .external || tombstone.stopped || started > tombstone.at
    }

    /// The event that removes the old store for good, unless that was done before its disk was cleared.
    func removed(_ saga: Saga) -> [Event] {
        let known = tombstones[saga.store]?.reason
        if saga.isInPlace && known == .replaced { return [] }
        let own = Tombstone.Reason(rawValue: saga.reason.rawValue) ?? .request
        let reason = saga.kind == .replace ? .replaced : known ?? own
        return [.node(.removed(saga.node, store: saga.store, reason: reason))]
    }

    /// Ends a change and answers the requests that wait for it.
    func end(_ saga: Saga, _ refusal: Refusal? = nil) -> Events {
        Events(.saga(.ended(saga.node, refusal))).then(answers(saga, refusal))
    }

    /// The answers to all requests that wait for a change. A stalled one has answered them.
    func answers(_ saga: Saga, _ refusal: Refusal?) -> [Event] {
        saga.isStalled ? [] : saga.requests.map { .request(.completed($0, refusal)) }
    }

    // MARK: Progress

    /// Whether the node has left a group, or a command for that is in progress.
    func hasTakenOut(_ saga: Saga) -> Bool {
        seats.all.contains { $0.node == saga.node && $0.owner == .saga(saga.node) && $0.hasLeft }
    }

    /// Whether anything was commanded or done to take the node out.
    func hasBegun(_ saga: Saga) -> Bool {
        seats.all.contains { seat in
            seat.node == saga.node && seat.owner == .saga(saga.node)
                && (seat.isDone || seat.group == nil || seat.step.outstanding != nil)
        }
    }

    /// Whether the agent of the node can receive the stop command for this store.
    func canStop(_ who: Saga.Newcomer) -> Bool {
        guard let known = nodes[who.node], known.identity.store == who.store,
            let heard = evidence.node(who.node), heard.identity == known.identity,
            !known.stopAnnounced
        else { return false }
        return now - heard.heard.appended <= (policy?.lease ?? .zero)
    }
}
