package import MusterModel

extension ClusterState {
    /// Applies an accepted decision. The state changes in no other way.
    ///
    /// - Parameter hash: the hash of the decision's bytes in the journal.
    package mutating func evolve(_ decision: Decision, hash: Hash) {
        head = Head(sequence: head.sequence.next, hash: hash)
        at = decision.at
        for position in decision.considered {
            next[position.partition] = position.offset
        }
        switch decision.cause {
        case .input(let position, _, _), .manager(.unreadable(let position, _)):
            let offset = position.offset.next
            next.update(position.partition, default: offset) { $0 = max($0, offset) }
        case .manager(.inputsLost(let place, let from, let offset, _)):
            // A new topic counts from its beginning again.
            if offset < from { next[place] = offset }
            next.update(place, default: offset) { $0 = max($0, offset) }
        case .manager(.restored): continueAfterRestore()
        case .timer, .manager(.skipped):
            break
        }
        if let newest = decision.evidence?.newest { heard = max(heard, newest.appended) }
        for (place, event) in decision.events.enumerated() {
            let id = CommandID(
                sequence: head.sequence, index: UInt32(place), prefix: hash.words.0)
            if index.isKept { applyAndIndex(event, id: id) } else { apply(event, id: id) }
        }
        if !index.isKept, groups.count > GroupIndex.groupsUnindexed { index = GroupIndex(groups) }
    }

    /// Nothing is known about the time since the backup, so silence and delays count from now on.
    private mutating func continueAfterRestore() {
        next = SortedMap()
        (restoredAt, gapHandled) = (at, max(gapHandled, at))
        guard let delay = policy?.removalDelay else { return }
        nodes.updateAll { [at] known in
            guard let due = known.removal?.due else { return }
            let again = RemovalEvent.rescheduled(
                known.identity.node, due: max(due, at + delay), why: .gap)
            known.apply(again, at: at)
        }
    }

    /// An event changes the members, the leader or the move of its own group only, unless it is about the
    /// identity of the cluster.
    private mutating func applyAndIndex(_ event: Event, id: CommandID) {
        if case .cluster(.identified) = event { index = GroupIndex() }
        guard let group = event.subject.group else { return apply(event, id: id) }
        let old = groups.look(group) { GroupIndex.Entry($0) }
        apply(event, id: id)
        let new = groups.look(group) { GroupIndex.Entry($0) }
        index.replace(old, with: new, of: group)
    }

    /// Applies one event.
    ///
    /// - Parameter id: the id of a command in this event.
    package mutating func apply(_ event: Event, id: CommandID) {
        switch event {
        case .cluster(let event): apply(event)
        case .node(let event): apply(event)
        case .group(let event): apply(event)
        case .request(let event): apply(event)
        case .proposal(let event): apply(event, id: id.sequence)
        case .removal(let event): nodes.update(event.node) { [at] in $0.apply(event, at: at) }
        case .change(let event): apply(event)
        case .seats(let event): want(event.seats)
        case .step(let event): apply(event)
        case .command(let event): apply(event, id: id)
        case .move(let event): apply(event)
        case .old(let event): apply(event)
        }
        // Last, because the first event about a node or a group creates it.
        let (node, group) = event.subject
        if let node { nodes.update(node) { $0.trail.append(id.sequence) } }
        if let group { groups.update(group) { $0.trail.append(id.sequence) } }
        if node == nil && group == nil { trail.append(id.sequence) }
    }

    private mutating func apply(_ event: ClusterEvent) {
        switch event {
        case .policyConfigured(let new):
            let old = policy
            policy = new
            admitMembers(before: old)
            membershipVersion = membershipVersion.next
        case .identified(let identity):
            if engine != nil && engine != identity { beginAnew(with: identity) }
            engine = identity
        case .timeGap(_, let to, _):
            gapHandled = max(gapHandled, to)
        case .frozen(let silent):
            freeze = Freeze(since: at, silent: silent)
        case .calmed:
            let since = at
            freeze?.calmSince = since
        case .thawed:
            freeze = nil
        case .blinded(let why):
            blind = Blind(since: at, why: why)
        case .sighted:
            blind = nil
        case .paused(let interval):
            pause = interval
        case .resumed:
            pause = nil
        case .forgotten:
            // Nodes and groups end by their own events.
            (policy, engine, freeze, pause, blind) = (nil, nil, nil, nil, nil)
            (proposals, proposalsPast) = ([], [])
            (announced, seats) = (SortedMap(), Seats())
            membershipVersion = membershipVersion.next
        }
    }

    /// The engine's data was restored from a backup, so its terms and log indexes start from lower
    /// values. The members stay known. If the cluster returns to data that it had left behind, the
    /// nodes with that data do not count as removed any more.
    private mutating func beginAnew(with identity: EngineIdentity) {
        for known in nodes.values where known.engine == identity && isLeftBehind(known) {
            tombstones[known.identity.store] = nil
        }
        engineSince = at
        groups.updateAll { known in
            known.incarnation = nil
            known.leader = nil
            known.term = Term(0)
            known.disputed = nil
            known.closedAt = nil
            known.configuration?.version = .unseen
        }
        nodes.updateAll { known in
            known.notes = []
            (known.strays, known.overruledIn) = ([], [])
            known.regressed = nil
            let isOurs = known.refused?.code == .foreign && known.engine == identity
            if isOurs || known.refused?.code == .storeRegressed { known.refused = nil }
        }
    }

    private mutating func apply(_ event: RequestEvent) {
        switch event {
        case .accepted(let id, let node):
            remember(id, .accepted)
            if let node {
                changes.update(node) { change in
                    if !change.requests.contains(id) { change.requests.append(id) }
                }
            }
        case .rejected(let id, let refusal, _):
            remember(id, .rejected(refusal))
        case .completed(let id, let refusal):
            remember(id, refusal.map { .failed($0) } ?? .completed)
            if !drains.isEmpty { drains.removeAll { $0.request == id } }
        case .waits(let request): waiting.append(request)
        case .waitEnded(let id, _): waiting.removeAll { $0.request.id == id }
        }
    }

    private mutating func remember(_ id: RequestID, _ outcome: RequestRecord.Outcome) {
        if let index = requests.lastIndex(where: { $0.id == id }) {
            requests[index].outcome = outcome
            return
        }
        if requests.count == Self.requestsMax { requests.removeFirst() }
        requests.append(RequestRecord(id: id, outcome: outcome))
    }
}
