package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 4.13: is the engine making up copies of protected groups, and which changes wait for that?
///
/// After a server has left, the engine fills a copy on another one. That can take hours, during which the
/// group has a copy less than it wants. A majority still works, so rule 4.10 alone would let the next server
/// leave with the second copy.
///
/// A group is *being made up* if fewer of its copies work than it wants, and one that is behind is on a
/// server that runs and stays. A group that lacks a copy for another reason holds nothing up, because
/// waiting would not help. `muster status` names it.
package struct Replenishment: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Why the disk may not leave with its working copies now; nil if it may.
    func refusal(for departure: Departure) -> Refusal? {
        let node = departure.node
        guard let known = nodes[node], known.identity.store == departure.store,
            known.inventory?.protected.contains(where: { $0.wanted != nil }) == true,
            tombstones[departure.store] == nil, !ServerSigns(situation).isDead(node),
            !seats.hasTakenOut(node)
        else { return nil }
        let harms = ProtectedCopies(situation).groups(on: node)
            // Its own copy counts also if it is behind, because it may have caught up since that report.
            .filter(isBeingMadeUp)
            // As for a majority, only a request that names the group accepts this.
            .map { $0.harm(.majority) }.filter { !departure.risks.covers($0) }
        return harms.isEmpty ? nil : .copiesPending(harms.subject)
    }

    /// What a removal or a replacement still waits for when its node is out; nil if nothing.
    package func wait(beforeEndOf change: Change) -> Verdict? {
        let left = seats.of(.change(change.node)).filter { $0.group != nil }
            .map(\.step.since).max()
        // A change that only stops a removed server again has taken no copy.
        guard left != nil || tombstones[change.store] == nil else { return nil }
        let reported = reportsOfRunningNodes.filter { $0.wanted != nil }
        let pending = reported.filter(isBeingMadeUp)
        if !pending.isEmpty {
            return .wait(waits.wait(for: refusal(about: pending), since: left ?? change.began))
        }
        // The engine needs a moment to choose other servers, and the agents to report them.
        let unplaced = reported.filter { $0.isOn(change.node) && !$0.belongsToEngine }
        guard let left, !change.isInPlace, !unplaced.isEmpty,
            case let end = left + policy.lease * 2, !situation.hasCome(end)
        else { return nil }
        return .wait(Wait(.refusal(refusal(about: unplaced)), until: .time(end)))
    }

    private func refusal(about groups: [ProtectedGroups]) -> Refusal {
        .copiesPending(groups.map { $0.harm(.shortage) }.subject)
    }

    private var reportsOfRunningNodes: [ProtectedGroups] {
        nodes.values.filter { $0.inventory != nil && runsAndStays($0) }
            .flatMap { $0.inventory?.protected ?? [] }.filter { !$0.outlivesRemoval }
    }

    private func isBeingMadeUp(_ groups: ProtectedGroups) -> Bool {
        groups.lacksCopies && !groups.outlivesRemoval && !DeliberateBug.copiesNotAwaited.isOn
            && groups.behind.contains { nodes[$0].map(runsAndStays) ?? false }
    }

    private func runsAndStays(_ known: NodeState) -> Bool {
        let node = known.identity.node
        let leaves = changes[node].map { $0.kind.takesOut && !$0.isInPlace } ?? false
        let awaitsReplacement = cluster.refusalIfMemberOnOtherDisk(known.identity) != nil
        let hasLostData = known.groups.isEmpty && !cluster.groups(of: node).isEmpty
        return known.liveness == .up && !leaves && !awaitsReplacement && !hasLostData
            && tombstones[known.identity.store] == nil && !ServerSigns(situation).isDead(node)
    }
}
