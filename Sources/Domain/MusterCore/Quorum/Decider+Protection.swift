package import MusterModel

// Rule 4.10: groups that the engine places itself. The last report of a silent node stays valid, because
// nobody else may know what only it has.
extension Decider {
    /// Why a change may not take its node out, stop it or clear it; nil if it may.
    func protection(against change: Change) -> Refusal? {
        // A lost disk has no copy any more.
        guard !change.overrides.contains(.protected),
            nodes.look(change.node, { $0.identity.store == change.store }) ?? true
        else { return nil }
        let affected = cluster.protectedGroups(on: change.node).filter { !$0.outlivesRemoval }
        // The engine has replaced the copies of a removed disk, unless they were the only ones.
        let isOut = tombstones[change.store] != nil
        return refusal(
            for: affected.filter { !isOut || $0.copies + $0.behind == [change.node] },
            without: change.node, since: change.began) ?? unknownCopies(on: change.node)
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

    /// Why the node may not be held; nil if it may.
    func protection(againstHoldOf node: NodeID) -> Refusal? {
        refusal(for: cluster.protectedGroups(on: node), without: node, since: nil)
    }

    /// - Parameter since: when the node began to leave; nil: all others that leave come first.
    private func refusal(for affected: [ProtectedGroups], without node: NodeID, since: Timestamp?)
        -> Refusal?
    {
        let harmed = affected.filter { each in
            each.copies.count { $0 != node && keepsItsCopies($0, beside: node, since) }
                < each.needed
        }
        if harmed.isEmpty { return nil }
        let tooSmall = harmed.filter { $0.copies.count + $0.behind.count <= $0.needed }
        return tooSmall.isEmpty
            ? .protectedQuorum(node, harmed.named) : .protectedCopy(node, tooSmall.named)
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
    package func protectedGroups(on node: NodeID) -> [ProtectedGroups] {
        var (found, stale): ([ProtectedGroups], [ProtectedGroups]) = ([], [])
        nodes.eachValue { known in
            guard let reported = known.inventory?.protected else { return }
            if known.identity.node != node, tombstones[known.identity.store] != nil { return }
            for each in reported where each.isOn(node) {
                if known.liveness == .down, each.copies.count > 1 {
                    stale.append(each)
                } else {
                    found.append(each)
                }
            }
        }
        // The others know better which of them have caught up, unless the dead node alone had the data.
        return found
            + stale.filter { old in
                !found.contains {
                    ($0.copies + $0.behind).sorted() == (old.copies + old.behind).sorted()
                }
            }
    }
}
