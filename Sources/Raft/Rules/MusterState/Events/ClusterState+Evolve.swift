package import MusterModel

// What is the state after these events?
//
// The state of a cluster is a fold of its journal, and `evolve` is one step of that fold. The
// invariants of this module are:
//
// - The same decisions give the same state in every process. The fold reads only the state and the
//   decision, and takes its time from the decision.
// - Applying an event cannot fail. The rules make their checks before they return the event.
// - The group index, if the state keeps one, agrees with the groups after every decision.
// - Ingesting a heartbeat or a report changes only the evidence, never the state.
//
// For example, a heartbeat of the suspect node n2 enters the evidence at once. In the state, n2
// stays suspect until a decision with the event `returned` is applied.

extension ClusterState {
    /// Applies an accepted decision. The state changes in no other way.
    ///
    /// - Parameter hash: the hash of the decision's bytes in the journal.
    package mutating func evolve(_ decision: Decision, hash: Hash) {
        head = Head(sequence: head.sequence.next, hash: hash)
        at = decision.at
        next.advance(past: decision.cause, considered: decision.considered)
        if case .manager(.restored) = decision.cause { restartDelaysAfterRestore() }
        if let newest = decision.evidence?.newest { heard = max(heard, newest.appended) }
        for (place, event) in decision.events.enumerated() {
            let id = CommandID(
                sequence: head.sequence, index: UInt32(place), prefix: hash.words.0)
            if index.isKept {
                applyAndUpdateIndex(event, id: id)
            } else {
                apply(event, id: id)
            }
        }
        if let choice = decision.kindChoice ?? kindChoice {
            kindChoice = choice != .raft && nodes.isEmpty && policy != nil ? choice : nil
        }
        if !index.isKept, groups.count > GroupIndex.groupsUnindexed { index = GroupIndex(groups) }
    }

    /// Restarts the removal delays after the log was restored from a
    /// backup. Nobody knows which nodes sent heartbeats between the backup and now.
    private mutating func restartDelaysAfterRestore() {
        (restoredAt, gapHandled) = (at, max(gapHandled, at))
        guard let delay = policy?.removalDelay else { return }
        nodes.updateAll { [at] nodeState in
            guard let due = nodeState.removal?.due else { return }
            let rescheduling = RemovalEvent.rescheduled(
                nodeState.identity.node, due: max(due, at + delay), why: .gap)
            nodeState.apply(rescheduling, at: at)
        }
    }

    /// Applies the event, and updates the index entry of the event's group. An event that sets the
    /// identity of the cluster can affect all groups, so it discards the whole index.
    private mutating func applyAndUpdateIndex(_ event: Event, id: CommandID) {
        if case .cluster(.identified) = event { index = GroupIndex() }
        guard let group = event.subject.group else { return apply(event, id: id) }
        let old = groups.look(group) { GroupIndex.Entry($0) }
        apply(event, id: id)
        let new = groups.look(group) { GroupIndex.Entry($0) }
        index.replace(old, with: new, of: group)
    }

    /// Applies one event.
    ///
    /// - Parameter id: the id that a command gets if this event issues one. It also carries the
    ///   sequence number of the decision.
    package mutating func apply(_ event: Event, id: CommandID) {
        switch event {
        case .cluster(let event): apply(event)
        case .node(let event): apply(event)
        case .group(let event): apply(event)
        case .request(let event): apply(event)
        case .proposal(let event): apply(event, id: id.sequence)
        case .removal(let event): nodes.update(event.node) { [at] in $0.apply(event, at: at) }
        case .change(let event): apply(event)
        case .seats(let event): storeWantedSeats(event.seats)
        case .step(let event): apply(event)
        case .command(let event): apply(event, id: id)
        case .move(let event): apply(event)
        // A list has its own fold.
        case .list: return
        case .old(let event): apply(event)
        }
        updateOnsets(after: event)
        // Add this decision to the history of its node and group only now, because the event may
        // just have created them.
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
            updateAdmissionAfterPolicyChange(before: old)
            // Services fence with the version of a list, so each of its versions has an announcement.
            if new.membership == .raft { membershipVersion = membershipVersion.next }
        case .identified(let identity):
            if engine != nil && engine != identity { resetForAdoptedData(with: identity) }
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
            pauses[interval.id] = interval
        case .resumed:
            pauses[nil] = nil
        case .pauseEnded(let id, _):
            pauses[id] = nil
        case .forgotten:
            // Separate events remove the nodes and the groups.
            (policy, engine, freeze, pauses, blind) = (nil, nil, nil, Claims(), nil)
            (proposals, proposalsPast) = ([], [])
            (announced, seats) = (SortedMap(), Seats())
            membershipVersion = membershipVersion.next
        }
    }

    /// Resets the recorded terms, leaders and versions after the cluster has adopted other data,
    /// such as a restored backup, whose terms may be lower. The members stay known. Nodes that an
    /// earlier adoption excluded count again if they have the data that is adopted now.
    private mutating func resetForAdoptedData(with identity: EngineIdentity) {
        for nodeState in nodes.values
        where nodeState.engine == identity && DataAdoption(self).wasExcludedByAdoption(nodeState) {
            tombstones[nodeState.identity.store] = nil
        }
        engineSince = at
        groups.updateAll { groupState in
            groupState.incarnation = nil
            groupState.leader = nil
            groupState.term = Term(0)
            groupState.disputed = nil
            groupState.closedAt = nil
            groupState.configuration?.version = .notYetReported
        }
        nodes.updateAll { nodeState in
            nodeState.notes = []
            (nodeState.strays, nodeState.overruledIn) = ([], [])
            nodeState.regressed = nil
            let hasAdoptedData = nodeState.refused?.code == .foreign && nodeState.engine == identity
            if hasAdoptedData || nodeState.refused?.code == .storeRegressed {
                nodeState.refused = nil
            }
        }
    }

    private mutating func apply(_ event: RequestEvent) {
        switch event {
        case .accepted(let id, let node):
            recordRequestOutcome(id, .accepted)
            if let node {
                changes.update(node) { change in
                    if !change.requests.contains(id) { change.requests.append(id) }
                }
            }
        case .rejected(let id, let refusal, _):
            recordRequestOutcome(id, .rejected(refusal))
        case .completed(let id, let refusal):
            recordRequestOutcome(id, refusal.map { .failed($0) } ?? .completed)
            if !drains.isEmpty { drains.removeAll { $0.request == id } }
        case .waits(let request): waiting.append(request)
        case .waitEnded(let id, _): waiting.removeAll { $0.request.id == id }
        }
    }

    private mutating func recordRequestOutcome(_ id: RequestID, _ outcome: RequestRecord.Outcome) {
        if let index = requests.lastIndex(where: { $0.id == id }) {
            requests[index].outcome = outcome
            return
        }
        if requests.count == Self.requestsMax { requests.removeFirst() }
        requests.append(RequestRecord(id: id, outcome: outcome))
    }
}
