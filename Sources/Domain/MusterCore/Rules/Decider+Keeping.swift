internal import MusterModel

// Requests that start no change of members: they are answered at once, retry a change, or approve a
// proposal.

extension Decider {
    /// The events of a request that is answered at once.
    func settle(_ request: Request) throws(Obstacle) -> [Event] {
        switch request.action {
        case .configure(let patch):
            let new = patch.applied(to: limits)
            try refuse(new.invalidity)
            // Afterwards the nodes join all groups, also those of the moves.
            if cluster.isPlaced, new.replicas == 0, let (group, move) = cluster.movesByGroup.first {
                throw Obstacle(.busy(move.change.node, with: move.change, group: group, at: now))
            }
            return new == policy
                ? [] : [.cluster(.policyConfigured(new))] + switchedOn(from: policy, to: new)
        case .cancel(let node):
            let dropped = dropWaiting(for: request) { $0.node == node }
            let isAll = changes[node] == nil && nodes[node]?.removal == nil
            return isAll && !dropped.isEmpty ? dropped : try dropped + cancel(request, node).all
        case .extend(let node, let delay) where request.permit != nil:
            return try PermitRequest(self, request, about: node).extend(by: delay)
        case .extend(let node, let delay):
            guard let removal = nodes[node]?.removal else {
                throw Obstacle(absent(node) ?? nothingPending(of: node))
            }
            // A removal that is blocked may be overdue.
            return [
                .removal(.rescheduled(node, due: max(removal.due, now) + delay, why: .extended))
            ]
        case .hold(let node, let length): return try hold(request, node, for: length)
        case .holdUntilBack(let node, let length):
            return try PermitRequest(self, request, about: node).grant(until: .back, for: length)
        case .holdUntilFinished(let node, let length):
            return try PermitRequest(self, request, about: node).grant(
                until: .finished, for: length)
        case .release(let node): return try release(request, node)
        case .cancelMove(let group): return try cancelMove(request, of: group).all
        case .place: return try place(request)

        case .pause(let length):
            try refuse(standalone)
            return [.cluster(.paused(try interval(length, request)))]
        case .resume:
            if cluster.pause == nil { throw Obstacle(.notHeld(nil)) }
            return [.cluster(.resumed(why: .request))]
                + (policy.map { restartedDeadlines($0, .released) } ?? [])
        case .adopt(let node): return try adopt(node)
        case .forget(let node?): return try forget(node, request.id)
        case .forget(nil): return try forgetCluster(request.id)
        default: return []
        }
    }

    // MARK: Hold and pause

    private func hold(_ request: Request, _ node: NodeID, for length: Duration) throws(Obstacle)
        -> [Event]
    {
        try refuse(standalone)
        if nodes[node] == nil { throw Obstacle(.unknownNode(node)) }
        let interval = try interval(length, request)
        let harms = harms(ofRestarting: node)
        if var refusal = indispensable(node, for: cluster.waiting(request.id)) {
            if !harms.isEmpty { refusal.besides = harms.sentence }
            throw Obstacle(refusal)
        }
        try refuse(.of(harms, without: node, accepting: request.risks))
        // The hold would take the place of a permit in the old form.
        return (nodes[node]?.grantOfOldPermit.map { [.node($0)] } ?? [])
            + [.node(.held(node, interval))]
    }

    /// Ends one permit, or else the hold, the drain and all permits of the node.
    private func release(_ request: Request, _ node: NodeID) throws(Obstacle) -> [Event] {
        try refuse(absent(node))
        if let id = request.permit {
            return try PermitRequest(self, request, about: node).release(id)
        }
        let known = nodes[node]
        var events =
            dropWaiting(for: request) { $0.holdsNode && $0.node == node }
            + (known?.permits?.all ?? []).flatMap { $0.end(on: node, .request) }
        if known?.ordinaryHold != nil || known?.drained != nil {
            events.append(.node(.released(node, why: .request)))
        }
        if !events.isEmpty { return events + restartedDeadline(of: node) }
        // A script that releases its node at the end may come after its permit has ended by itself.
        if known?.lastPermitEnd?.why == .back || known?.plannedStop != nil { return [] }
        throw Obstacle(.notHeld(node))
    }

    /// Refuses the waiting requests that a later one takes back.
    private func dropWaiting(for later: Request, where isMeant: (Request.Action) -> Bool) -> [Event]
    {
        cluster.waiting.filter { isMeant($0.request.action) }.flatMap {
            $0.refused(.supersededBy($0.request.action.node, later.id.text)).all
        }
    }

    /// Holds, permits and pauses that have expired. The events make this visible in the journal.
    func expirations() -> [Event] {
        var events: [Event] = []
        if let pause = cluster.pause, hasCome(pause.until) {
            events.append(.cluster(.resumed(why: .expired)))
        }
        nodes.eachValue { known in
            if let hold = known.ordinaryHold, hasCome(hold.until) {
                events.append(.node(.released(known.identity.node, why: .expired)))
            }
            for permit in known.permits?.all ?? [] where hasCome(permit.interval.until) {
                events += permit.end(on: known.identity.node, .expired)
            }
            // The end of damping needs no event, but the node counts again from then on.
            if let calm = known.flaps.calm(after: now) { wake(at: calm) }
        }
        return events
    }

    /// A hold or a pause that begins now.
    func interval(_ length: Duration, _ request: Request) throws(Obstacle) -> Interval {
        let limit = Interval.lengthMax
        if length <= .zero || length > limit {
            throw Obstacle(.outOfRange(length.milliseconds, limit))
        }
        return Interval(
            since: now, until: now + length, principal: request.principal, reason: request.reason)
    }

    /// The refusal if a group would have no majority of healthy voters that are not held.
    private func indispensable(_ node: NodeID, for request: WaitingRequest?) -> Refusal? {
        for group in groups.keys where cluster.isVoter(node, in: group) {
            let context = GroupContext(self, group, mover: node)
            if context.neverSparesVoter || context.isTooYoung(for: request) { continue }
            if let unusable = context.unusable, !unusable.code.isPassing { return unusable }
            if let refusal = context.shortage(without: node) { return refusal }
        }
        return nil
    }

    // MARK: Retry and approve

    /// Continues a change at once that is stalled, or that pauses because it keeps failing.
    func retry(_ request: Request, _ node: NodeID) throws(Obstacle) -> Events {
        try refuse(absent(node))
        let (plan, stalled) = try nextAttempt(of: node, request)
        let answered = plan.all.flatMap { event -> [Event] in
            switch event {
            case .change(.started(var again, let proofs)):
                again.principal = request.principal
                again.requests.append(request.id)
                again.accept(request.overrides, risking: request.riskedGroups)
                return accepted(request).all + [.change(.started(again, proofs: proofs))]
            case .change(.ended(_, let refusal)):
                return [event, .request(.completed(request.id, refusal))]
            default: return [event]
            }
        }
        // A plan that only proposes a replacement has neither begun nor ended the change.
        guard answered.count > plan.all.count, let events = Events(answered) else {
            throw Obstacle(stalled)
        }
        return events
    }

    /// The events of the next attempt, and the refusal if they do not continue the change.
    private func nextAttempt(
        of node: NodeID, _ request: Request
    ) throws(Obstacle) -> (Events, Refusal) {
        if var change = changes[node], case .stalled(let stalled, _) = change.phase {
            // The overrides of the request count for the proofs of this attempt.
            change.accept(request.overrides, risking: request.riskedGroups)
            return (try atOnce(retry(change), otherwise: stalled), stalled)
        }
        let idle = Refusal.notStalled(node)
        guard changes[node] == nil, let known = nodes[node], known.repetition?.isLong == true,
            case .act(let plan) = known.removal == nil
                ? begin(node) : verdict(onPendingRemovalOf: node)
        else { throw Obstacle(idle) }
        return (plan, idle)
    }

    /// Carries out the request of a proposal.
    func approve(_ request: Request, _ id: SequenceNumber) throws(Obstacle) -> Events {
        guard let entry = cluster.proposals.first(where: { $0.id == id && $0.withheld == nil })
        else {
            let why = cluster.proposalsPast.last { $0.id == id }?.why
            throw Obstacle(
                Refusal.noProposal(why?.nodes ?? [], id, why?.sentence))
        }
        var sent = request
        sent.action = entry.action
        try refuse(whyOver(entry) ?? untouchable(sent))
        return try act(sent).after([.proposal(.ended(entry.rule, entry.node, nil))])
    }

    // MARK: Adopt and forget

    /// Makes the observed state the desired one: the number of voters of each group and, if a node
    /// is named, the identity of its data, the stray views of its servers or its shorter log.
    private func adopt(_ node: NodeID?) throws(Obstacle) -> [Event] {
        try refuse(standalone ?? node.flatMap(absent))
        var events: [Event] = []
        if let node, let own = try otherIdentity(of: node) {
            events.append(.cluster(.identified(own)))
        } else if let node, nodes[node]?.strays.isEmpty == false {
            return try acceptStrays(of: node)
        } else if let node, mayAcceptLog(of: node) {
            return [.node(.logAccepted(node))]
        }
        for (group, state) in groups where state.configuration != nil && !cluster.isPlaced {
            let voters = UInt32(clamping: state.voters.count)
            if voters != state.desired { events.append(.group(.desiredChanged(group, voters))) }
        }
        return events
    }

    /// Hides a node that is gone. Its tombstone stays, so it is not admitted again.
    private func forget(_ node: NodeID, _ request: RequestID) throws(Obstacle) -> [Event] {
        try refuse(absent(node))
        let isMember = cluster.isMember(node)
        guard let known = nodes[node], !isMember, known.liveness != .up else {
            throw Obstacle(isMember ? .stillMember(node) : .stillUp(node))
        }
        if let group = unseenGroup(of: node, known) {
            throw Obstacle(.maybeMember(in: group, node))
        }
        guard let change = changes[node] else {
            try refuse(whatIsUnderWay(of: node))
            return forgetting(known)
        }
        if !change.isStalled { throw Obstacle(.busy(node, with: change, at: now)) }
        let reason = Refusal.supersededBy(node, request.text)
        return [.change(.ended(node, reason))] + forgetting(known)
    }

    /// The owners of its permits may wait for an answer.
    private func forgetting(_ known: NodeState) -> [Event] {
        let node = known.identity.node
        return (known.permits?.all ?? []).flatMap { $0.end(on: node, .request) }
            + AddressRepair(self, known).end(.unknownNode(node)) + [.node(.forgotten(node))]
    }

    /// Removes a cluster that was created by mistake. No node may be up. It must have no policy or
    /// no members.
    private func forgetCluster(_ request: RequestID) throws(Obstacle) -> [Event] {
        if let node = nodes.first(where: { $0.value.liveness == .up && !$0.value.stopAnnounced }) {
            throw Obstacle(.stillUp(node.key))
        }
        if isManaged, let node = nodes.keys.first(where: { cluster.isMember($0) }) {
            throw Obstacle(.stillMember(node))
        }
        let reason = Refusal.supersededBy(nil, request.text)
        let drains = cluster.drains.map { Event.request(.completed($0.request, reason)) }
        return changes.values.flatMap { end($0, reason).all } + drains
            + cluster.waiting.flatMap { $0.refused(reason).all } + nodes.values.flatMap(forgetting)
            + groups.keys.flatMap { end(of: $0, by: .deleted($0)) } + [.cluster(.forgotten)]
    }

    /// A group whose members are not known yet and that another node lists, too. The node may be a
    /// member of it, or its leader.
    private func unseenGroup(of node: NodeID, _ known: NodeState) -> GroupID? {
        known.groups.lazy.map(\.group).first { group in
            groups[group]?.configuration == nil
                && nodes.contains { other, state in
                    other != node && state.listed(group) != nil
                }
        }
    }
}
