package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Which change should automation start for a node that has no running change?
///
/// `verdict(on:)` starts all automatic changes of a node that is up. The first row that applies
/// decides:
///
/// | the node | its change |
/// |---|---|
/// | has a second member on a former disk | the removal of that member |
/// | is a member whose disk is lost or has lost entries | a replacement in place |
/// | runs on a removed disk | the stop of its servers |
/// | has announced that it leaves | a leave |
/// | is no member, or is a learner that should vote | a join |
///
/// The removal of a node that is down begins in `Removals`.
///
/// For example, the member n3 restarts with an empty disk. The second row applies, so Muster removes
/// its old member from each group and adds n3 again.
package struct ChangeTriggers: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// Starts the change that the node needs, or says why no change starts.
    package func verdict(on node: NodeID) -> Verdict {
        guard situation.hasPolicy, let nodeState = nodes[node], nodeState.agent.isHeard else {
            return .settled
        }
        if let wait = waitBeforeAnyChange(of: nodeState) { return wait }
        if let verdict = SecondMemberRemoval(allocator).verdict(onSecondMemberOf: nodeState) {
            return verdict
        }
        // Rules 1.4 and 1.5: a member that has lost its disk or log entries has to rejoin as a new
        // member.
        if cluster.disk(of: nodeState).needsRejoin, strategy.replaces(node),
            nodeState.agent == .works,
            !nodeState.leaving
        {
            guard let unconfirmedLoss = cluster.refusalIfOnlyLeaderReportsLoss(nodeState) else {
                return Replacements(allocator).verdictOnAutomaticReplacement(
                    of: node, with: node, because: .policy)
            }
            return .wait(Wait(.refusal(unconfirmedLoss), until: .person))
        }
        if let tombstone = tombstones[nodeState.identity.store],
            let verdict = verdict(onRemoved: nodeState, tombstone)
        {
            return verdict
        }
        if nodeState.agent == .stopping { return .settled }
        if nodeState.leaving {
            return cluster.isMember(node)
                ? Removals(allocator).verdictOnAutomaticRemoval(of: node, because: .leave)
                : .settled
        }
        if let verdict = strategy.verdict(onJoined: nodeState) { return verdict }
        return groups.isEmpty ? .settled : Joins(allocator).verdictOnAutomaticJoin(of: nodeState)
    }

    /// The wait if something blocks every automatic change of the node, such as a running change or
    /// another cluster's data on its disk; nil otherwise.
    private func waitBeforeAnyChange(of nodeState: NodeState) -> Verdict? {
        let node = nodeState.identity.node
        if let conflict = nodeState.conflict {
            return .wait(waitBuilder.wait(for: conflict, since: now))
        }
        let cleanupSeats = seats.all.filter {
            $0.node == node && ($0.owner == nil || cluster.isInProgress($0) && $0.isCleanup)
        }
        if let wait = waitBuilder.waitForChange(of: node) ?? waitBuilder.waitForReportsAfterAdoption
            ?? waitBuilder.waitForActiveSeats(cleanupSeats)
        {
            return wait
        }
        if let foreign = cluster.refusalIfForeignData(nodeState)
            ?? DataAdoption(cluster).refusalIfExcludedByAdoption(nodeState)
        {
            return .joinRefused(node, foreign)
        }
        return ProtectedCopies(situation).refusalIfLastCopiesAreMissing(on: node).map {
            .wait(waitBuilder.wait(for: $0, since: now))
        }
    }

    /// Rule 1.7: handles a running node whose disk was removed, usually by stopping its server. Nil
    /// if the node may join again.
    private func verdict(onRemoved nodeState: NodeState, _ tombstone: Tombstone) -> Verdict? {
        let node = nodeState.identity.node
        if !tombstone.stopped && !cluster.isMemberWithCurrentDisk(nodeState.identity) {
            if let wait = ExternalRemoval(situation, nodeState, tombstone)?.waitBeforeStop {
                return .wait(wait)
            }
            let stop = Change(
                .remove, of: node, on: nodeState.identity.store, role: nodeState.role,
                because: .policy,
                in: situation)
            guard situation.canReceiveStopCommand(stop.own) else {
                return waitBuilder.waitForAgent(of: node)
            }
            let seat = WantedSeats(situation).seat(forWholeNode: stop.own, .stopped, of: stop)
            return .act(NodeChange(allocator, stop).eventsToStart(with: [seat]))
        }
        if cluster.hasRejoinedWithRemovedDisk(nodeState) {
            return verdict(onRejoinedWithRemovedDisk: nodeState)
        }
        // Somebody has added the node back manually, but its disk has lost log entries. An operator
        // has to resolve that.
        if case .shortLog(let lostEntries) = cluster.disk(of: nodeState), strategy.replaces(node),
            cluster.isMemberWithCurrentDisk(nodeState.identity)
        {
            return .wait(waitBuilder.wait(for: lostEntries, since: now))
        }
        guard tombstone.reason == .silence else {
            return .joinRefused(node, .tombstoned(node, tombstone.reason.rawValue))
        }
        // An operator may have removed the node later, when it had another disk.
        guard let last = cluster.newestTombstone(of: node), last.reason == .request,
            !cluster.isMember(node)
        else { return nil }
        return .joinRefused(node, .tombstoned(node, last.reason.rawValue))
    }

    /// Rule 1.7: removes a node whose server has added itself as a voter with a removed disk. If
    /// its groups still want the node and automation may replace it, the node rejoins with a
    /// cleared disk instead.
    private func verdict(onRejoinedWithRemovedDisk nodeState: NodeState) -> Verdict {
        let node = nodeState.identity.node
        if let refusal = automation.refusalIfHeldOrPaused(node) {
            return .wait(waitBuilder.wait(for: refusal, since: now))
        }
        if policy.replacement == .act, !nodeState.leaving,
            cluster.isStillNeededAfterReturnOnReplacedDisk(nodeState)
        {
            return Replacements(allocator).verdictOnAutomaticReplacement(
                of: node, with: node, because: .policy)
        }
        return Removals(allocator).verdictOnAutomaticRemoval(of: node, because: .policy)
    }
}
