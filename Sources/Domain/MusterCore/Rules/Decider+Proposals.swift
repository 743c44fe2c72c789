internal import MusterModel

// Rule 7.8: changes that automation reports or proposes instead of making them. They end when they
// no longer apply.

extension Decider {
    /// The open proposal of a rule for a node; nil if there is none.
    func proposal(_ rule: Rule, _ node: NodeID) -> Proposal? {
        cluster.proposals.first { $0.rule == rule && $0.node == node }
    }

    /// Reports or proposes a change once, and then waits for a request.
    func propose(_ rule: Rule, _ node: NodeID, _ action: Request.Action, proofs: [Proof]) -> Verdict
    {
        let withheld = whyWithheld(rule, node)
        guard isNew(rule, node, action, withheld) else {
            let still = standstill(of: node).map { wait(for: $0, since: now) }
            return .wait(still ?? Wait(.mode(rule), until: .request))
        }
        let event: ProposalEvent =
            withheld.map { .withheld(rule, node, action, $0, proofs: proofs) }
            ?? .proposed(rule, node, action, proofs: proofs)
        return .act(Events(.proposal(event)))
    }

    /// Whether the journal lacks that proposal, and has room for it.
    private func isNew(
        _ rule: Rule, _ node: NodeID, _ action: Request.Action, _ withheld: Refusal?
    ) -> Bool {
        guard let old = proposal(rule, node) else {
            return cluster.proposals.count < Proposal.countMax
        }
        if old.action != action { return true }
        // A proposal stays open while automation is paused or the node is held.
        if old.withheld == nil { return withheld?.code == .observing }
        return old.withheld?.code != withheld?.code
    }

    /// Why a change is only reported; nil if it is proposed.
    private func whyWithheld(_ rule: Rule, _ node: NodeID) -> Refusal? {
        if let refusal = standstill(of: node) { return refusal }
        if policy?.mode(rule) == .propose { return nil }
        return .observing(node, rule.rawValue)
    }

    /// The refusal if the node is held or automation is paused; nil otherwise.
    func standstill(of node: NodeID) -> Refusal? {
        if let held = holding(of: node) { return held }
        guard let pause = cluster.pause, now < pause.until else { return nil }
        return .paused(pause.until)
    }

    /// The refusal if the node is damped (rule 3.8); nil otherwise.
    func damping(of node: NodeID) -> Refusal? {
        guard let flaps = nodes[node]?.flaps, let calm = flaps.calm(after: now) else { return nil }
        return .damped(node, flaps.points(at: now), (calm - now))
    }

    /// The events that end outdated proposals of a node.
    func endedProposals(of node: NodeID) -> [Event] {
        cluster.proposals.filter { $0.node == node }.compactMap { entry in
            whyOver(entry).map { .proposal(.ended(entry.rule, node, $0)) }
        }
    }

    func whyOver(_ entry: Proposal) -> Refusal? {
        let node = entry.node
        guard let known = nodes[node] else { return .unknownNode(node) }
        switch entry.rule {
        case .join: return whyNotJoining(node, known)
        case .placement:
            return policy?.placement == .propose && !wantedMoves(atMost: 1).isEmpty
                ? nil : .superseded(node)
        case .promotion:
            guard let change = changes[node], change.requests.isEmpty, case .active = change.phase,
                seats.of(.change(node)).contains(where: { $0.step.name == .promote })
            else { return .superseded(node) }
            return nil
        case .replacement where isOfLostDisk(entry, known):
            // The node replaces itself, unless it is leaving.
            let isInPlace = entry.action == .replace(node: node, with: node)
            let isOn =
                known.liveness == .up && !known.stopAnnounced && known.leaving != isInPlace
                && cluster.hasLostItsSeat(known)
            return isOn && !isTakenCareOf(node) ? nil : Refusal.superseded(node)
        case .removal, .replacement:
            guard let removal = known.removal, known.liveness == .down else {
                return .inContactAgain(node)
            }
            if isTakenCareOf(node) { return whatIsUnderWay(of: node) }
            return removal.blocked
        }
    }

    /// Whether the proposal replaces a node that is up and has lost its disk.
    private func isOfLostDisk(_ entry: Proposal, _ known: NodeState) -> Bool {
        entry.action == .replace(node: entry.node, with: entry.node)
            || known.leaving && known.liveness == .up
    }

    private func whyNotJoining(_ node: NodeID, _ known: NodeState) -> Refusal? {
        if let busy = whatIsUnderWay(of: node) { return busy }
        if known.liveness != .up || known.stopAnnounced || known.leaving {
            return .nodeDown(node)
        }
        if let tombstone = tombstones[known.identity.store],
            tombstone.reason != .silence
                || !tombstone.stopped && !cluster.isMemberAnywhere(known.identity)
        {
            return .tombstoned(node, tombstone.reason.rawValue)
        }
        if let policy, policy.joinPolicy == .listed, !policy.listed.contains(node) {
            return .notListed(node)
        }
        if let refusal = inadmissible(known) { return refusal }
        let selection: GroupSelection =
            cluster.isMember(node) ? .list(cluster.groups(of: node)) : .all
        let join = newJoin(known, known.role, selection, .policy)
        return isNeedless(join, seats(for: join))
            ? Refusal.alreadyMember(node) : nil
    }
}
