package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Which change does a node need that has none?
///
/// `verdict(on:)` is the list of all changes that begin without a request, for a node that is up. The first line
/// that applies decides:
///
/// | the node | its change |
/// |---|---|
/// | is a member whose disk is lost or has lost entries | a replacement in place |
/// | runs on a removed disk | the stop of its servers |
/// | has announced that it leaves | a leave |
/// | is no member, or is a learner that should vote | a join |
///
/// The removal of a node that is down begins in `Removals`.
package struct ChangeTriggers: AllocatingComponent {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// The change that begins for the node, or why none does.
    package func verdict(on node: NodeID) -> Verdict {
        guard situation.isManaged, let known = nodes[node], known.liveness == .up else {
            return .settled
        }
        if let wait = waitBeforeAnyChange(of: known) { return wait }
        // Rules 1.4 and 1.5.
        if cluster.replacesLostDisksInPlace, cluster.mustRejoin(known), !known.stopAnnounced,
            !known.leaving
        {
            guard let doubt = cluster.refusalIfOnlyLeaderReportsLoss(known) else {
                return Replacements(allocator).automatic(of: node, with: node, because: .policy)
            }
            return .wait(Wait(.refusal(doubt), until: .person))
        }
        if let tombstone = tombstones[known.identity.store],
            let verdict = verdict(onRemoved: known, tombstone)
        {
            return verdict
        }
        if known.stopAnnounced { return .settled }
        if known.leaving {
            return cluster.isMember(node)
                ? Removals(allocator).automatic(of: node, because: .leave) : .settled
        }
        if let verdict = strategy.verdict(onJoined: known) { return verdict }
        return groups.isEmpty ? .settled : Joins(allocator).automatic(of: known)
    }

    private func waitBeforeAnyChange(of known: NodeState) -> Verdict? {
        let node = known.identity.node
        if let conflict = known.conflict { return .wait(waits.wait(for: conflict, since: now)) }
        let leftovers = seats.all.filter {
            $0.node == node && ($0.owner == nil || cluster.isOpen($0) && $0.isCleanup)
        }
        if let wait = waits.forChange(of: node) ?? waits.forAcceptedGroups
            ?? waits.forActiveSeats(leftovers)
        {
            return wait
        }
        if let foreign = cluster.refusalIfForeignData(known) ?? cluster.refusalIfEarlierData(known)
        {
            return .staysOutside(node, foreign)
        }
        return ProtectedCopies(situation).refusalIfLastCopiesAreMissing(on: node).map {
            .wait(waits.wait(for: $0, since: now))
        }
    }

    /// Rule 1.7: what a node on a removed disk needs first; nil if it may join again.
    private func verdict(onRemoved known: NodeState, _ tombstone: Tombstone) -> Verdict? {
        let node = known.identity.node
        if !tombstone.stopped && !cluster.isMemberOnItsDisk(known.identity) {
            if let wait = RemovalByOthers(situation, known, tombstone)?.waitBeforeStop {
                return .wait(wait)
            }
            let stop = Change(
                .remove, of: node, on: known.identity.store, role: known.role, because: .policy,
                in: situation)
            guard situation.canReceiveStop(stop.own) else { return waits.forAgent(of: node) }
            let seat = WantedSeats(situation).seat(forWholeNode: stop.own, .stopped, of: stop)
            return .act(NodeChange(allocator, stop).begin(with: [seat]))
        }
        if cluster.hasAddedItself(known) {
            return automation.refusalIfHeldOrPaused(node).map {
                .wait(waits.wait(for: $0, since: now))
            }
                ?? Removals(allocator).automatic(of: node, because: .policy)
        }
        // Somebody has added the node again by hand, but it cannot count while it lacks entries.
        if let lostEntries = known.regressed, cluster.replacesLostDisksInPlace,
            cluster.isMemberOnItsDisk(known.identity)
        {
            return .wait(waits.wait(for: lostEntries, since: now))
        }
        if tombstone.reason == .silence { return nil }
        return .staysOutside(node, .tombstoned(node, tombstone.reason.rawValue))
    }
}
