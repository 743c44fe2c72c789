package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 4.10: can the groups that the engine places itself do without this node?
///
/// Muster does not change the members of such *protected* groups, for example NATS streams or
/// classic queues. It only knows from the agents which nodes have a working copy, and how many
/// copies a group needs. A node may leave if enough other copies remain on nodes that are up, stay,
/// and are not held.
///
/// The last report of a silent node stays valid, because nobody else may know what only that node
/// has.
///
/// For example, the stream `orders` has copies on n1, n2 and n3, and needs two. n3 may leave. While
/// n2 is held, it may not, because only n1 would be left.
package struct ProtectedCopies: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    private var serverLiveness: ServerLiveness { ServerLiveness(situation) }

    /// The refusal to remove or clear the disk, or to stop its server, if protected groups still
    /// need the disk.
    package func refusalToRemove(disk departingDisk: DepartingDisk) -> Refusal? {
        let (node, risks) = (departingDisk.node, departingDisk.risks)
        if let missing = refusalIfLastCopiesAreMissing(on: node, accepting: risks) {
            return missing
        }
        // The node no longer uses this disk, so removing the disk loses no working copy.
        guard isPresentDisk(departingDisk) else { return nil }
        let harms = harms(
            ofRemoving: node, on: departingDisk.store, since: departingDisk.changeStartTime)
        return Refusal.of(harms, without: node, accepting: risks)
            ?? (risks.overridesProtection ? nil : refusalIfCopiesAreUnknown(on: node))
    }

    /// Like `refusalToRemove(disk:)`, but also refuses while the engine is rebuilding copies. This
    /// is checked just before a command is issued.
    package func refusalToIssueCommand(for departingDisk: DepartingDisk) -> Refusal? {
        refusalToRemove(disk: departingDisk)
            ?? CopyRebuilding(situation).refusalToRemove(disk: departingDisk)
    }

    /// The refusal to remove a node whose join has failed, if the engine has meanwhile placed
    /// needed copies on the node, or is rebuilding such a group on another node. The node's own lagging
    /// copies are not awaited, because they may never catch up.
    package func refusalToRollBackJoin(_ departingDisk: DepartingDisk) -> Refusal? {
        let node = departingDisk.node
        guard isPresentDisk(departingDisk) else { return nil }
        let harms = harms(ofRemoving: node, on: departingDisk.store) { $0.copies.contains(node) }
        return Refusal.of(harms, without: node, accepting: departingDisk.risks)
            ?? CopyRebuilding(situation).refusalToRemove(disk: departingDisk) { $0 != node }
    }

    /// Rule 4.12: the refusal if a former disk of the node has the last copy of a group, unless
    /// `risks` accepts the loss of that group.
    package func refusalIfLastCopiesAreMissing(
        on node: NodeID, accepting risks: AcceptedRisks = AcceptedRisks()
    ) -> Refusal? {
        let hasEarlierDisk = nodes.look(node) {
            $0.missesLastCopies || cluster.isListedWithOtherDisk(node, than: $0.identity.store)
        }
        guard hasEarlierDisk == true else { return nil }
        return LastCopyGuard(situation, of: node)?.refusalIfCopiesAreMissing(accepting: risks)
    }

    /// What the removal of a node's disk would do to protected groups.
    ///
    /// - Parameters:
    ///   - store: the disk; nil for the node's present disk.
    ///   - since: when the node began to leave. If nil, all other leaving nodes count as gone.
    ///   - isIncluded: selects the groups to consider.
    package func harms(
        ofRemoving node: NodeID, on store: StoreID? = nil, since: Timestamp? = nil,
        where isIncluded: (ProtectedGroups) -> Bool = { _ in true }
    ) -> [Harm] {
        // If the disk was removed earlier, the engine has rebuilt its copies elsewhere. Then only
        // groups without any other copy are at risk.
        let isRemoved =
            (store ?? nodes[node]?.identity.store).map { tombstones[$0] != nil } ?? false
        return groups(on: node).filter(isIncluded)
            .filter { !$0.outlivesRemoval && (!isRemoved || $0.copies + $0.behind == [node]) }
            .filter { wouldLackCopies($0, without: node, since: since) }
            .compactMap { harm(to: $0, byRemovalOf: node) }
    }

    /// What a restart of the node would do to protected groups.
    package func harms(ofRestarting node: NodeID) -> [Harm] {
        let isRepair = nodes[node]?.reportsTrouble == true
        return groups(on: node).filter {
            wouldLackCopies($0, without: node, since: nil, isRepair: isRepair)
        }
        .filter { $0.storage != .memory || $0.canSpareMember || !serverLiveness.isDead(node) }
        .map { $0.harm(without: node, isRestart: true) }
    }

    /// The protected groups with a copy on the node. Reports about running servers take precedence
    /// over those that an agent cannot renew, because its server is stopped, missing or partly failed.
    package func groups(on node: NodeID) -> [ProtectedGroups] {
        cluster.protectedGroups(on: node) {
            serverLiveness.isStopped($0) || serverLiveness.hasNoServerForItsGroups($0)
                || $0.serverFailure?.extent == .service
        }
    }

    private func isPresentDisk(_ departingDisk: DepartingDisk) -> Bool {
        nodes.look(departingDisk.node) { $0.identity.store == departingDisk.store } ?? true
    }

    /// The harm that removing the node does to groups that have too few other copies; nil if the
    /// removal makes nothing worse.
    private func harm(to groups: ProtectedGroups, byRemovalOf node: NodeID) -> Harm? {
        var harm = groups.harm(without: node, isRestart: false)
        // A dead node's copy has already stopped working, although its last report still lists the
        // copy.
        let isDead = serverLiveness.isDead(node)
        if isDead && groups.storage == .memory { return nil }
        if isDead && harm.effect == .majority { harm.effect = .shortage }
        // The engine's internal groups, such as its metadata, are not harmed by losing a member
        // that does not work.
        return groups.belongsToEngine && (isDead || !groups.copies.contains(node)) ? nil : harm
    }

    /// The refusal if the engine may have placed copies on a running server, and no agent lists them.
    ///
    /// The other nodes show whether the engine places copies at all. So etcd, for example, never waits.
    private func refusalIfCopiesAreUnknown(on node: NodeID) -> Refusal? {
        guard nodes.look(node, isObserved) != true,
            nodes.hasValue({
                $0.inventory?.showsThatRemovalsLoseCopies == true
                    && cluster.belongsToCluster($0.identity.node)
            }),
            serverLiveness.refusalIfLeaderReaches(node) != nil
        else { return nil }
        return .protectedQuorum(node, "")
    }

    /// Whether the node's agent has listed the copies on its server, and would report a new one.
    private func isObserved(_ nodeState: NodeState) -> Bool {
        guard let inventory = nodeState.inventory else { return false }
        return (inventory.isListed || !inventory.protected.isEmpty) && nodeState.agent.isHeard
            && !nodeState.problems.contains { $0.code == .unobserved || $0.code == .accessRefused }
    }

    /// Whether the groups would have fewer reliable copies than they need without `node`.
    ///
    /// - Parameters:
    ///   - since: when the node began to leave. If nil, all other leaving nodes count as gone.
    ///   - isRepair: whether the copies on partly failed servers count (rule 4.1).
    private func wouldLackCopies(
        _ groups: ProtectedGroups, without node: NodeID, since: Timestamp?, isRepair: Bool = false
    ) -> Bool {
        let staying = groups.copies.filter {
            $0 != node && canRelyOnCopies(on: $0, whileRemoving: node, leavingSince: since)
        }
        let working = staying.count { nodes[$0]?.serverFailure?.extent != .service }
        // Only the agent of a working server can tell whether the other copies keep up.
        return (isRepair && working > 0 ? staying.count : working) < groups.needed
    }

    /// Whether the copies on `other` will remain available when `node` leaves.
    private func canRelyOnCopies(
        on other: NodeID, whileRemoving node: NodeID, leavingSince since: Timestamp?
    )
        -> Bool
    {
        guard let nodeState = nodes[other] else { return true }
        if let change = changes[other], change.kind.isRemoval || change.kind == .replace {
            // Both nodes are leaving. The node that began first may count on the other's copies, so
            // that they do not block each other.
            let otherBeganLater =
                since.map { changes[node] != nil && ($0, node) < (change.began, other) } ?? false
            // If `node` is dead, it leaves first, whichever change began earlier: `other` cannot
            // leave until the engine has rebuilt the dead node's copy.
            let goesFirst = otherBeganLater || since != nil && serverLiveness.isDead(node)
            if !goesFirst || seats.mayHaveLeftAnyGroup(other) { return false }
        }
        let servesAfterRemoval =
            nodeState.inventory?.protected.contains(where: \.outlivesRemoval) == true
        return nodeState.agent == .works && !nodeState.isHeld(at: now)
            && (tombstones[nodeState.identity.store] == nil || servesAfterRemoval)
            && cluster.refusalIfMemberOnOtherDisk(nodeState.identity) == nil
            && nodeState.serverFailure?.extent ?? .service == .service
    }
}

extension Inventory {
    fileprivate var showsThatRemovalsLoseCopies: Bool {
        isListed || protected.contains { !$0.outlivesRemoval && $0.needed > 0 }
    }
}
