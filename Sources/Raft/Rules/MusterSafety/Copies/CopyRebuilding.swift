package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 4.13: is the engine rebuilding copies of protected groups, and which changes have to wait
/// for that?
///
/// After a server has left, the engine rebuilds its copies on other servers, which can take hours.
/// A majority works meanwhile, so the majority check alone would let the next server leave too.
///
/// A group counts as *rebuilding* if it has fewer working copies than it wants, and a lagging copy
/// is on a running server that its leader reaches and that is not leaving. Other groups with too few
/// copies delay nothing, because waiting would not help them.
///
/// For example, n3 was replaced by n4, and the engine is copying the stream `orders` to n4. The
/// removal of n2, which also has that stream, waits until the copy on n4 has caught up.
package struct CopyRebuilding: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The refusal if the disk has a copy of a group that the engine is still rebuilding.
    ///
    /// - Parameter isAwaited: selects the nodes whose lagging copies count.
    func refusalToRemove(
        disk departingDisk: DepartingDisk, awaiting isAwaited: (NodeID) -> Bool = { _ in true }
    ) -> Refusal? {
        let node = departingDisk.node
        guard let nodeState = nodes[node], nodeState.identity.store == departingDisk.store,
            nodeState.inventory?.protected.contains(where: { $0.wanted != nil }) == true,
            tombstones[departingDisk.store] == nil, !ServerLiveness(situation).isDead(node),
            !seats.mayHaveLeftAnyGroup(node)
        else { return nil }
        let harms = ProtectedCopies(situation).groups(on: node)
            // Refuse even if the lagging copy is on the departing node itself. The report may be
            // outdated: that copy may have caught up, and the group may now rely on it.
            .filter { isRebuildingCopy($0, on: $0.behind.filter(isAwaited)) }
            .filter { !hasLostItsSource($0) }
            // Classify the harm as the loss of a majority. A request can then accept the harm only
            // by naming the group.
            .map { $0.harm(.majority) }.filter { !departingDisk.risks.covers($0) }
        if harms.isEmpty || ServerLiveness(situation).isUnreachedForLong(node) { return nil }
        return .copiesPending(harms.subject)
    }

    /// The wait that keeps a removal or replacement open while the engine rebuilds copies, or may
    /// be about to begin; nil if the change may end.
    package func wait(beforeEndOf change: Change) -> Verdict? {
        let lastStepTime = seats.of(.change(change.node)).filter { $0.group != nil }
            .map(\.step.since).max()
        // If the disk was removed earlier, this change only stops its server, and no copy has to be
        // rebuilt.
        guard lastStepTime != nil || tombstones[change.store] == nil else { return nil }
        let pending = reportsOfRunningNodes.filter(isRebuildingCopy)
        if !pending.isEmpty {
            return .wait(
                waitBuilder.wait(
                    for: refusalWhileRebuilding(copiesOf: pending),
                    since: lastStepTime ?? change.began))
        }
        let unplaced = groupsWithUnplacedCopies(after: change)
        guard let lastStepTime, !unplaced.isEmpty else { return nil }
        // Two leases let the engine choose new servers, and the agents report them. A report that still
        // lists the old server is older than the removal, except where Muster places replicas.
        let awaitsReport = !cluster.isPlaced && unplaced.contains { lists($0, removedBy: change) }
        let end = lastStepTime + (awaitsReport ? policy.catchUpTimeout : policy.lease * 2)
        if situation.hasReached(end) { return nil }
        return .wait(Wait(.refusal(refusalWhileRebuilding(copiesOf: unplaced)), until: .time(end)))
    }

    /// Whether the requests for this removal have to stay open after the removal is recorded.
    ///
    /// Where Muster places replicas, the engine still counts a server that has left all groups. It
    /// gives the copies of that server to others only after the agents have seen the record.
    package func expectsCopies(afterRecording change: Change) -> Bool {
        cluster.isPlaced && change.kind == .remove && change.reason == .request
            && tombstones[change.store] == nil && nodes[change.node]?.identity.store == change.store
            && groupsWithFreeServer.contains { $0.isOn(change.node) }
    }

    /// The wait that keeps such a removal open; nil if the copies are whole, or none is to be expected.
    package func wait(afterRemovalOf node: NodeID, recordedAt: Timestamp) -> Verdict? {
        let pending = reportsOfRunningNodes.filter(isRebuildingCopy)
        if !pending.isEmpty {
            let refusal = refusalWhileRebuilding(copiesOf: pending)
            return .wait(waitBuilder.wait(for: refusal, since: recordedAt))
        }
        let unplaced = groupsAwaitingPlace(without: node)
        // A server that nobody has stopped keeps its copies. Two leases let the reports show a stop.
        let stillRuns = unplaced.allSatisfy { $0.copies.contains(node) }
        let end = recordedAt + (stillRuns ? policy.lease * 2 : policy.catchUpTimeout)
        if unplaced.isEmpty || situation.hasReached(end) { return nil }
        return .wait(Wait(.refusal(refusalWhileRebuilding(copiesOf: unplaced)), until: .time(end)))
    }

    /// Why a removal or replacement fails at the end of its wait for copies; nil if it is done.
    ///
    /// The wait also ends without whole copies: if the server of a copy does not work, or if no copy
    /// begins. A copy on another departing node is left to the change of that node.
    package func refusalIfCopiesAreMissing(after change: Change) -> Refusal? {
        let node = change.node
        var missing = reportsOfUserGroups.filter { groups in
            groups.lacksCopies && groups.behind.contains { nodes[$0].map(stays) ?? true }
        }
        if !cluster.isPlaced {
            missing += groupsWithUnplacedCopies(after: change)
        } else if isRecordedAndWaiting(change) {
            missing += groupsAwaitingPlace(without: node).filter { !$0.copies.contains(node) }
        }
        return missing.isEmpty
            ? nil : .copiesMissing(node, missing.map { $0.harm(.shortage) }.subject)
    }

    /// Whether the change has recorded its removal, and is open only because of the copies.
    package func isRecordedAndWaiting(_ change: Change) -> Bool {
        guard cluster.isPlaced, change.kind == .remove, change.reason == .request,
            let tombstone = tombstones[change.store]
        else { return false }
        return tombstone.reason == .request && tombstone.at >= change.began
            && !cluster.isMember(change.node)
    }

    /// The groups for which no report shows a successor of the removed copy. Where Muster places
    /// replicas, the engine still counts the old server at this time.
    private func groupsWithUnplacedCopies(after change: Change) -> [ProtectedGroups] {
        reportsOfUserGroups.filter {
            lists($0, removedBy: change) || $0.hasUnplacedCopies && !cluster.isPlaced
        }
    }

    private func lists(_ groups: ProtectedGroups, removedBy change: Change) -> Bool {
        !change.isInPlace && groups.isOn(change.node)
    }

    private func groupsAwaitingPlace(without node: NodeID) -> [ProtectedGroups] {
        groupsWithFreeServer.filter { $0.isOn(node) || $0.hasUnplacedCopies }
    }

    /// The groups of users that could get a further copy on a working server.
    private var groupsWithFreeServer: [ProtectedGroups] {
        let servers = nodes.values.filter { isRunningAndNotLeaving($0) && !$0.reportsTrouble }
            .map(\.identity.node).filter { cluster.isInAnyGroup($0) }
        return reportsOfUserGroups.filter { !servers.allSatisfy($0.isOn) }
    }

    private func refusalWhileRebuilding(copiesOf groups: [ProtectedGroups]) -> Refusal {
        .copiesPending(groups.map { $0.harm(.shortage) }.subject)
    }

    private var reportsOfRunningNodes: [ProtectedGroups] {
        nodes.values.filter { $0.inventory != nil && isRunningAndNotLeaving($0) }
            .flatMap { $0.inventory?.protected ?? [] }.filter { !$0.outlivesRemoval }
    }

    /// Only those that tell how many copies they want.
    private var reportsOfUserGroups: [ProtectedGroups] {
        (reportsOfRunningNodes + lastReportsOfUnobservedGroups)
            .filter { $0.wanted != nil && !$0.belongsToEngine }
    }

    /// What members have last said about groups of which no server reports now. Silence completes no copy.
    private var lastReportsOfUnobservedGroups: [ProtectedGroups] {
        func reports(_ node: NodeID) -> Bool { nodes[node].map(isRunningAndNotLeaving) ?? false }
        // Asking for a node's health adds its evidence to the decision, so nodes without a report are skipped.
        return nodes.values.filter { $0.inventory != nil }
            .filter {
                stays($0) && !reports($0.identity.node) && cluster.isMember($0.identity.node)
            }
            .flatMap { $0.inventory?.protected ?? [] }
            .filter { !$0.outlivesRemoval && !($0.copies + $0.behind).contains(where: reports) }
    }

    private func isRebuildingCopy(_ groups: ProtectedGroups) -> Bool {
        isRebuildingCopy(groups, on: groups.behind)
    }

    private func isRebuildingCopy(_ groups: ProtectedGroups, on lagging: [NodeID]) -> Bool {
        groups.lacksCopies && !groups.outlivesRemoval
            && lagging.contains { nodes[$0].map(isExpectedToCatchUp) ?? false }
    }

    /// Whether nothing is left to copy from: no copy works, and a person has given up the last one by name.
    private func hasLostItsSource(_ groups: ProtectedGroups) -> Bool {
        groups.copies.isEmpty
            && groups.behind.contains {
                nodes[$0]?.lastCopies?.risks.covers(groups.harm(.majority)) == true
            }
    }

    /// A permitted restart only interrupts the copying.
    private func isExpectedToCatchUp(_ nodeState: NodeState) -> Bool {
        isRunningAndNotLeaving(nodeState) || nodeState.hasPermit && stays(nodeState)
    }

    private func isRunningAndNotLeaving(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        return nodeState.agent.isHeard && stays(nodeState)
            && !ServerLiveness(situation).isDead(node)
            && (nodeState.isHeld(at: now) || !ServerLiveness(situation).isUnreachedForLong(node))
    }

    /// Whether the node is going to be a member with its present disk.
    private func stays(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        // The newcomer of a failed join stays in its groups as long as its copies are needed.
        let isAboutToStop =
            seats[node, nil].map { $0.want == .stopped && !$0.isDone } == true
            && !cluster.isInAnyGroup(node)
        let leaves =
            isAboutToStop || changes[node].map { $0.kind.removesMember && !$0.isInPlace } == true
        let awaitsReplacement = cluster.refusalIfMemberOnOtherDisk(nodeState.identity) != nil
        let listsNoGroup = nodeState.groups.isEmpty && !cluster.groups(of: node).isEmpty
        return !leaves && !awaitsReplacement && !listsNoGroup
            && tombstones[nodeState.identity.store] == nil
    }
}
