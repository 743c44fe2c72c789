package import MusterModel

// Rule 4.10: groups that the engine places itself. The last report of a silent node stays valid, because
// nobody else may know what only it has.
extension Decider {
    /// Why a change may not take its node out, stop it or clear it; nil if it may.
    func protection(against change: Change) -> Refusal? {
        let node = change.node
        if let missing = missingCopies(of: node, accepting: change.risks) { return missing }
        // A disk that the node does not run on serves no copy, so its removal takes none away.
        guard nodes.look(node, { $0.identity.store == change.store }) ?? true else { return nil }
        let harms = harms(ofRemoving: node, on: change.store, since: change.began)
        return Refusal.of(harms, without: node, accepting: change.risks)
            ?? (change.overrides.contains(.protected) ? nil : unknownCopies(on: node))
    }

    /// Why a newcomer that was given up may not leave yet. The engine may have placed copies on it meanwhile.
    /// A copy that it has not finished is no reason to keep it.
    func protection(againstTakingBack change: Change) -> Refusal? {
        let node = change.node
        guard nodes.look(node, { $0.identity.store == change.store }) ?? true else { return nil }
        let harms = harms(ofRemoving: node, on: change.store) { $0.copies.contains(node) }
        return Refusal.of(harms, without: node, accepting: change.risks)
    }

    /// What the removal of a node's disk would do to protected groups.
    ///
    /// - Parameters:
    ///   - store: nil: its present disk.
    ///   - since: when the node began to leave; nil: all others that leave come first.
    ///   - counts: chooses among the groups on the node.
    func harms(
        ofRemoving node: NodeID, on store: StoreID? = nil, since: Timestamp? = nil,
        where counts: (ProtectedGroups) -> Bool = { _ in true }
    ) -> [Harm] {
        // The engine has replaced the copies of a removed disk, unless they were the only ones.
        let isOut = (store ?? nodes[node]?.identity.store).map { tombstones[$0] != nil } ?? false
        return protectedGroups(on: node).filter(counts)
            .filter { !$0.outlivesRemoval && (!isOut || $0.copies + $0.behind == [node]) }
            .filter { isShort($0, without: node, since: since) }
            .compactMap { harm(to: $0, byRemovalOf: node) }
    }

    /// Why a command of the change may not do that. It also waits while the engine makes up copies.
    func protection(againstCommandOf change: Change) -> Refusal? {
        protection(against: change) ?? Replenishment(self).refusal(toTakeCopiesBy: change)
    }

    /// What the removal does to groups that are short of copies without the node; nil if nothing.
    private func harm(to groups: ProtectedGroups, byRemovalOf node: NodeID) -> Harm? {
        var harm = groups.harm(without: node, isRestart: false)
        // Its last report still counts its own copy.
        let isDead = isDead(node)
        if isDead && groups.storage == .memory { return nil }
        if isDead && harm.effect == .majority { harm.effect = .shortage }
        // The engine's own groups are repaired by the removal of a member that does not work.
        return groups.belongsToEngine && (isDead || !groups.copies.contains(node)) ? nil : harm
    }

    /// The refusal if the engine may have placed copies on a server that no agent observes.
    private func unknownCopies(on node: NodeID) -> Refusal? {
        let isObserved = nodes.look(node) { known in
            known.liveness == .up
                && !known.problems.contains { $0.code == .unobserved || $0.code == .accessRefused }
        }
        guard isObserved != true,
            nodes.hasValue({ $0.inventory?.protected.contains { !$0.outlivesRemoval } ?? false }),
            contact(with: node, limits) != nil
        else { return nil }
        return .protectedQuorum(node, "")
    }

    /// What a restart of the node would do to protected groups.
    func harms(ofRestarting node: NodeID) -> [Harm] {
        protectedGroups(on: node).filter { isShort($0, without: node, since: nil) }
            .filter { $0.storage != .memory || $0.canSpareMember || !isDead(node) }
            .map { $0.harm(without: node, isRestart: true) }
    }

    /// The protected groups with a copy on the node. The agent of a stopped server keeps its last report.
    func protectedGroups(on node: NodeID) -> [ProtectedGroups] {
        cluster.protectedGroups(on: node) { isStopped($0) }
    }

    /// Whether its server does not run, so that it has nothing in memory and serves no copy.
    func isDead(_ node: NodeID) -> Bool {
        guard let known = nodes[node] else { return false }
        return isStopped(known) || known.liveness == .down && contact(with: node, limits) == nil
    }

    /// - Parameter since: when the node began to leave; nil: all others that leave come first.
    private func isShort(_ groups: ProtectedGroups, without node: NodeID, since: Timestamp?) -> Bool
    {
        groups.copies.count { $0 != node && keepsItsCopies($0, beside: node, since) }
            < groups.needed
    }

    /// Whether nothing speaks against the copies that the engine reports on another node.
    private func keepsItsCopies(_ other: NodeID, beside node: NodeID, _ since: Timestamp?) -> Bool {
        guard let known = nodes[other] else { return true }
        if let change = changes[other], change.kind.isRemoval || change.kind == .replace {
            // Of two nodes that leave, only the later one waits.
            let isLater =
                since.map { changes[node] != nil && ($0, node) < (change.began, other) } ?? false
            if !isLater || hasTakenOut(change) { return false }
        }
        let stillServes = known.inventory?.protected.contains(where: \.outlivesRemoval) == true
        return known.liveness == .up && !known.stopAnnounced && !known.isHeld(at: now)
            && (tombstones[known.identity.store] == nil || stillServes)
            && cluster.boundElsewhere(known.identity) == nil
            && !known.problems.contains(where: \.code.isAgainstServer)
    }
}

extension ClusterState {
    /// The protected groups with a copy on the node, as it and the nodes of the cluster report them.
    ///
    /// - Parameter isStopped: whether the server of a node is known to be stopped, so that its report is old.
    package func protectedGroups(on node: NodeID, isStopped: (NodeState) -> Bool = { _ in false })
        -> [ProtectedGroups]
    {
        var reports: [(by: NodeID, isDown: Bool, groups: ProtectedGroups)] = []
        nodes.eachValue { known in
            guard let reported = known.inventory?.protected else { return }
            let reporter = known.identity.node
            if reporter != node,
                tombstones[known.identity.store] != nil || !belongsToCluster(reporter)
            {
                return
            }
            for each in reported where each.isOn(node) {
                reports.append(
                    (known.identity.node, known.liveness == .down || isStopped(copy known), each))
            }
        }
        let recent = reports.filter { !$0.isDown }.map(\.groups)
        return reports.filter { reporter, isDown, groups in
            // The others know better which of them have caught up, unless the dead node alone had the data.
            if isDown && groups.copies.count > 1 { return !recent.contains(where: groups.isLike) }
            // A node that is cut off sees all others as behind. The side with the majority is right.
            return groups.hasEnoughCopies
                || !recent.contains {
                    $0.isLike(groups) && $0.hasEnoughCopies && $0.behind.contains(reporter)
                }
        }.map(\.groups)
    }
}

extension ProtectedGroups {
    fileprivate var hasEnoughCopies: Bool { copies.count >= needed }

    /// Whether both reports can be about the same groups.
    fileprivate func isLike(_ other: ProtectedGroups) -> Bool {
        if belongsToEngine || other.belongsToEngine { return names == other.names }
        return (copies + behind).sorted() == (other.copies + other.behind).sorted()
    }
}
