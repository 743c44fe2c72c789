package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 4.10: can the groups that the engine places itself do without this node?
///
/// Muster does not change the members of such *protected* groups, for example NATS streams or classic
/// queues. It only knows from the agents which nodes have a working copy, and how many copies a group needs.
/// A node may leave if enough other copies remain on nodes that are up, stay, and are not held.
///
/// The last report of a silent node stays valid, because nobody else may know what only that node has.
///
/// For example, the stream `orders` has copies on n1, n2 and n3, and needs two. n3 may leave. While n2 is
/// held, it may not, because only n1 would be left.
package struct ProtectedCopies: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    private var signs: ServerSigns { ServerSigns(situation) }

    /// Why the disk may not be taken out, stopped or cleared; nil if it may.
    package func refusal(for departure: Departure) -> Refusal? {
        let (node, risks) = (departure.node, departure.risks)
        if let missing = refusalIfLastCopiesAreMissing(on: node, accepting: risks) {
            return missing
        }
        // A disk that the node does not run on serves no copy, so its removal takes none away.
        guard isPresentDisk(departure) else { return nil }
        let harms = harms(ofRemoving: node, on: departure.store, since: departure.began)
        return Refusal.of(harms, without: node, accepting: risks)
            ?? (risks.overridesProtection ? nil : refusalIfCopiesAreUnknown(on: node))
    }

    /// Why a command may not do that now. Beyond `refusal(for:)`, it waits while the engine makes up copies.
    package func refusalOfCommand(for departure: Departure) -> Refusal? {
        refusal(for: departure) ?? Replenishment(situation).refusal(for: departure)
    }

    /// Why a newcomer that was given up may not leave yet. The engine may have placed copies on it meanwhile.
    /// A copy that the newcomer has not finished is no reason to keep it.
    package func refusalToTakeBack(_ departure: Departure) -> Refusal? {
        let node = departure.node
        guard isPresentDisk(departure) else { return nil }
        let harms = harms(ofRemoving: node, on: departure.store) { $0.copies.contains(node) }
        return Refusal.of(harms, without: node, accepting: departure.risks)
    }

    /// Rule 4.12: the refusal if an earlier disk of the node has last copies that the risks do not name.
    package func refusalIfLastCopiesAreMissing(
        on node: NodeID, accepting risks: AcceptedRisks = AcceptedRisks()
    ) -> Refusal? {
        let hasEarlierDisk = nodes.look(node) {
            $0.missesLastCopies || cluster.isOnOtherDisk(node, than: $0.identity.store)
        }
        guard hasEarlierDisk == true else { return nil }
        return LastCopyGuard(situation, of: node)?.refusal(accepting: risks)
    }

    /// What the removal of a node's disk would do to protected groups.
    ///
    /// - Parameters:
    ///   - store: nil for its present disk.
    ///   - since: when the node began to leave; nil if all others that leave come first.
    ///   - counts: chooses among the groups on the node.
    package func harms(
        ofRemoving node: NodeID, on store: StoreID? = nil, since: Timestamp? = nil,
        where counts: (ProtectedGroups) -> Bool = { _ in true }
    ) -> [Harm] {
        // The engine has replaced the copies of a removed disk, unless they were the only ones.
        let isOut = (store ?? nodes[node]?.identity.store).map { tombstones[$0] != nil } ?? false
        return groups(on: node).filter(counts)
            .filter { !$0.outlivesRemoval && (!isOut || $0.copies + $0.behind == [node]) }
            .filter { lackCopies($0, without: node, since: since) }
            .compactMap { harm(to: $0, byRemovalOf: node) }
    }

    /// What a restart of the node would do to protected groups.
    package func harms(ofRestarting node: NodeID) -> [Harm] {
        groups(on: node).filter { lackCopies($0, without: node, since: nil) }
            .filter { $0.storage != .memory || $0.canSpareMember || !signs.isDead(node) }
            .map { $0.harm(without: node, isRestart: true) }
    }

    /// The protected groups with a copy on the node. The agent of a stopped server keeps its last report.
    package func groups(on node: NodeID) -> [ProtectedGroups] {
        cluster.protectedGroups(on: node) { signs.isStopped($0) }
    }

    private func isPresentDisk(_ departure: Departure) -> Bool {
        nodes.look(departure.node) { $0.identity.store == departure.store } ?? true
    }

    /// What the removal does to groups that lack copies without the node; nil if it does no harm.
    private func harm(to groups: ProtectedGroups, byRemovalOf node: NodeID) -> Harm? {
        var harm = groups.harm(without: node, isRestart: false)
        // The last report of a dead node still counts its own copy, which does not work any more.
        let isDead = signs.isDead(node)
        if isDead && groups.storage == .memory { return nil }
        if isDead && harm.effect == .majority { harm.effect = .shortage }
        // The engine's own groups are repaired by the removal of a member that does not work.
        return groups.belongsToEngine && (isDead || !groups.copies.contains(node)) ? nil : harm
    }

    /// The refusal if the engine may have placed copies on a server that no agent observes.
    private func refusalIfCopiesAreUnknown(on node: NodeID) -> Refusal? {
        let isObserved = nodes.look(node) { known in
            known.liveness == .up
                && !known.problems.contains { $0.code == .unobserved || $0.code == .accessRefused }
        }
        guard isObserved != true,
            nodes.hasValue({ $0.inventory?.protected.contains { !$0.outlivesRemoval } ?? false }),
            signs.refusalIfLeaderReaches(node) != nil
        else { return nil }
        return .protectedQuorum(node, "")
    }

    /// - Parameter since: when the node began to leave; nil if all others that leave come first.
    private func lackCopies(_ groups: ProtectedGroups, without node: NodeID, since: Timestamp?)
        -> Bool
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
            if !isLater || seats.hasTakenOut(other) { return false }
        }
        let stillServes = known.inventory?.protected.contains(where: \.outlivesRemoval) == true
        return known.liveness == .up && !known.stopAnnounced && !known.isHeld(at: now)
            && (tombstones[known.identity.store] == nil || stillServes)
            && cluster.refusalIfMemberOnOtherDisk(known.identity) == nil
            && !known.problems.contains(where: \.code.isAgainstServer)
    }
}
