package import MusterModel

// Rules 3.3 to 3.7: suspicion, death and return of nodes, gaps between heartbeats, and the
// blindness guard.

extension Decider {
    /// The maximum number of events of one decision. The next wake-up continues.
    private static let eventsMax = 64

    func livenessEvents() -> [Event] {
        if let policy {
            let first = expirations() + raisedSizes()
            if !first.isEmpty { return first }
            if let events = answerGap(policy) { return events }
            if let events = guardAgainstBlindness(policy) { return events }
        } else if case let ended = expirations(), !ended.isEmpty {
            return ended
        }
        if case let dissent = Dissent(self).events, !dissent.isEmpty { return dissent }
        // Liveness is evaluated without a policy, too. Then it has no consequences.
        let policy = limits
        lazy var silent = silentBesideOthers()
        var events: [Event] = []
        for (node, known) in nodes where events.count < Self.eventsMax && !isSteady(known, policy) {
            let changes = liveness(of: node, known, policy)
            events += changes
            switch changes.first {
            case .node(.suspected), .node(.down): events += noteMatches(node, known, silent: silent)
            case nil: events += noteMoreMatches(node, known)
            default: break
            }
            events += identityChange(of: node, known, policy)
            events += Dissent(self).endOfOverruling(of: node, in: known.overruledIn)
            // It may change a configuration, so it is a decision of its own.
            if events.isEmpty, case let own = strayChange(of: known, policy), !own.isEmpty {
                return own
            }
            if !events.isEmpty, evidence.groupsRead >= Self.matchesMax { break }
        }
        return events
    }

    /// Rule 4.3: a voter that was to leave, and stays after all, is wanted again. A change in
    /// progress counts when it is done.
    private func raisedSizes() -> [Event] {
        if cluster.isPlaced { return [] }
        let isLarger = groups.hasValue { group in
            (group.configuration?.members.count { $0.role == .voter } ?? 0) > Int(group.desired)
        }
        if !isLarger { return [] }
        return groups.compactMap { group, state in
            if seats.of(group).contains(where: { $0.step.hasCommand }) { return nil }
            let staying = cluster.stayingVoters(state.voters, of: group)
            return staying > Int(state.desired)
                ? .group(.desiredChanged(group, UInt32(staying))) : nil
        }
    }

    /// The minimum time since the last heartbeat. After a takeover, a manager may know only when
    /// the node was declared silent.
    func silence(of node: NodeID) -> Duration {
        guard let known = nodes[node] else { return .zero }
        let heard = known.lastHeard(evidence)
        return now - (evidence.node(node) == nil ? max(heard, known.livenessSince) : heard)
    }

    /// The start of a node's silence: not before the last gap or restore. If no node was heard
    /// since the freeze, not before the freeze, because the log's clock may have jumped.
    private func silentFrom(_ heard: Timestamp) -> Timestamp {
        let from = max(heard, evidence.gap?.to ?? heard, cluster.restoredAt ?? heard)
        guard let freeze = cluster.freeze, let newest = evidence.newest,
            newest.appended <= freeze.since
        else { return from }
        return max(from, freeze.since)
    }

    /// Whether the node is up, was heard recently, and no other process uses its name.
    private func isSteady(_ known: borrowing NodeState, _ policy: Policy) -> Bool {
        known.liveness == .up && known.conflict == nil && known.strays.isEmpty
            && known.overruledIn.isEmpty
            && !isOver(silentFrom(known.lastSign(evidence)) + policy.lease * Policy.suspectLeases)
            && evidence.look(known.identity.node) { $0.rival == nil } ?? true
    }

    private func liveness(of node: NodeID, _ known: NodeState, _ policy: Policy) -> [Event] {
        let heard = known.lastHeard(evidence)
        let silent = silentFrom(known.lastSign(evidence))
        switch known.liveness {
        case .unknown: return []
        case .up:
            guard isOver(silent + policy.lease * Policy.suspectLeases) else { return [] }
            return [.node(.suspected(node, lastHeard: heard, by: nil))]
        case .suspect where isOver(silent + policy.lease * Policy.downLeases):
            return [.node(.down(node, lastHeard: heard))] + schedule(node, known, policy)
        case .suspect, .down:
            guard now - heard <= policy.lease, heard > known.livenessSince else {
                return known.liveness == .down ? schedule(node, known, policy) : []
            }
            return [.node(.returned(node))]
                + (known.removal == nil ? [] : [.removal(.cancelled(node, why: .heard))])
        }
    }

    /// Rule 6.7: each member that is down has a deadline, unless a person cancelled its removal.
    private func schedule(_ node: NodeID, _ known: NodeState, _ policy: Policy) -> [Event] {
        guard isManaged, known.removal == nil, !known.staysByRequest,
            cluster.isMember(node), !isTakenCareOf(node)
        else { return [] }
        return [
            .removal(.scheduled(node, store: known.identity.store, due: now + policy.removalDelay))
        ]
    }

    // MARK: Gaps

    /// Rule 3.3: no node was heard during a gap, so silence before its end proves nothing. All
    /// pending removals start again in full.
    private func answerGap(_ policy: Policy) -> [Event]? {
        guard let gap = evidence.gap, gap.to > cluster.gapHandled else { return nil }
        return [.cluster(.timeGap(from: gap.from, to: gap.to, why: .silence))]
            + restartedDeadlines(policy, .gap) { $0.since < gap.to }
    }

    // MARK: The blindness guard

    /// Rule 3.6: if half of the members, and at least two, are silent at the same time, the manager
    /// may be blind.
    private func guardAgainstBlindness(_ policy: Policy) -> [Event]? {
        func since(_ heard: Timestamp) -> Timestamp { max(heard, evidence.gap?.to ?? heard) }
        var members = 0
        var silent: [NodeID] = []
        nodes.eachValue { known in
            if !cluster.isCounted(known, at: now) { return }
            members += 1
            if now - since(known.lastHeard(evidence)) > policy.lease {
                silent.append(known.identity.node)
            }
        }
        let isBlind = silent.count >= 2 && silent.count * 2 >= members
        guard let freeze = cluster.freeze else {
            return isBlind ? [.cluster(.frozen(silent: silent))] : nil
        }
        if isBlind { return freeze.calmSince == nil ? nil : [.cluster(.frozen(silent: silent))] }
        guard let calm = freeze.calmSince else { return [.cluster(.calmed)] }
        if !hasCome(calm + policy.lease) { return nil }
        return [.cluster(.thawed)] + restartedDeadlines(policy, .thaw)
    }

    /// Rule 3.7: the manager reports that it may be blind, or that it is not any more.
    func blindnessEvents(_ blindness: Blindness?) -> [Event] {
        guard let policy else { return [] }
        if let blindness { return cluster.blind == nil ? [.cluster(.blinded(blindness))] : [] }
        if cluster.blind == nil { return [] }
        return [.cluster(.sighted)] + restartedDeadlines(policy, .thaw)
    }

    /// The deadlines of these pending removals start again in full.
    func restartedDeadlines(
        _ policy: Policy, _ why: RemovalEvent.RescheduleReason,
        of isMeant: (PendingRemoval) -> Bool = { _ in true }
    ) -> [Event] {
        nodes.compactMap { node, known in
            known.removal.flatMap { isMeant($0) ? restarted(node, $0, policy, why) : nil }
        }
    }

}

extension NodeState {
    /// When the current start was last heard. The start itself and a decision that the node
    /// returned count as heartbeats.
    package func lastHeard(_ evidence: Evidence) -> Timestamp {
        lastHeard(EvidenceReader(evidence))
    }

    @inline(__always)
    func lastHeard(_ evidence: EvidenceReader) -> Timestamp {
        let decided = liveness == .up ? livenessSince : started
        let sign = max(started, decided)
        let (store, start) = (identity.store, identity.start)
        let heard = evidence.look(identity.node) {
            $0.identity.store == store && $0.identity.start >= start ? $0.heard.appended : sign
        }
        return max(sign, heard ?? sign)
    }

    /// The same, or when another node last reported it as up.
    @inline(__always)
    func lastSign(_ evidence: EvidenceReader) -> Timestamp {
        let heard = lastHeard(evidence)
        return seenUp.map { max(heard, $0) } ?? heard
    }
}
