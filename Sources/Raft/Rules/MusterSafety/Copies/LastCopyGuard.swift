package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 4.12: does a disk of this node have the last copy of some data, and has an operator
/// accepted its loss?
///
/// A node that starts with an empty folder may have lost its disk, or only failed to mount it.
/// Muster cannot tell which. So it remembers the protected groups that only the earlier disk had,
/// and does nothing with the node that would let the engine forget them.
///
/// For example, n1 alone has the stream `audit`, and shares the stream `orders` with n2 and n3.
/// After n1 has started empty, `audit` is missing. That ends when n1 starts with its earlier disk,
/// or when a request accepts the loss. `orders` is missing only while neither n2 nor n3 shows a
/// working copy.
package struct LastCopyGuard: RuleComponent {
    package let situation: Situation
    private let nodeState: NodeState

    package init(_ situation: Situation, _ nodeState: NodeState) {
        self.situation = situation
        self.nodeState = nodeState
    }

    /// Nil if the node is unknown.
    package init?(_ situation: Situation, of node: NodeID) {
        guard let nodeState = situation.cluster.nodes[node] else { return nil }
        self.init(situation, nodeState)
    }

    private var node: NodeID { nodeState.identity.node }
    /// The node's former disks that, according to the journal, have the last copy of some group.
    private var recordedMissingDisks: [LastCopies.Disk] { nodeState.lastCopies?.missing ?? [] }

    /// The node's former disks, each with the groups whose last copy may be on that disk.
    package var formerDisksAtRisk: [LastCopies.Disk] {
        recordedMissingDisks + formerDisksWithUncopiedGroups
    }

    /// The former disk with which a group still lists the node, together with the protected groups
    /// that have no working copy and whose loss is not accepted yet. Empty if there are none.
    /// Unlike `recordedMissingDisks`, this includes groups that were first reported after the disk
    /// changed.
    private var formerDisksWithUncopiedGroups: [LastCopies.Disk] {
        guard cluster.refusalIfMemberOnOtherDisk(nodeState.identity) != nil,
            let store = groups.values.lazy.compactMap({ $0.member(node)?.store })
                .first(where: { $0 != nodeState.identity.store })
        else { return [] }
        let accepted = AcceptedRisks(groups: nodeState.lastCopies?.risks.groups ?? [])
        let groups = ProtectedCopies(situation).groups(on: node).filter { groups in
            groups.copies.isEmpty && groups.storage != .memory && groups.removalCanLoseUserData
                && !accepted.covers(groups.harm(.loss))
        }
        // Remove duplicates, because several nodes report each group.
        let distinct = groups.reduce([ProtectedGroups]()) { $0.appendingDistinct([$1]) }
        return distinct.isEmpty ? [] : [LastCopies.Disk(store, groups: distinct)]
    }

    // MARK: Missing copies

    /// The events that update the missing last copies when the node restarts with a different disk.
    package func events(afterStartOn store: StoreID) -> [Event] {
        var disks = recordedMissingDisks.filter { $0.store != store }
        // Skip a disk that was already removed, because the loss of its copies was accepted then.
        if tombstones[nodeState.identity.store] == nil {
            let durable = cluster.protectedGroups(on: node) { other in
                other.identity.node == node || ServerLiveness(situation).isStopped(other)
            }.filter { $0.storage != .memory && $0.removalCanLoseUserData }
            // An empty disk that has only stood in for the member's has no copy, unless a report shows one.
            let wasStandIn = cluster.disk(of: nodeState) == .lost(isEmpty: true)
            let possible = durable.filter { !wasStandIn || $0.copies.contains(node) }
            disks += withoutGroupsCopiedElsewhere([
                LastCopies.Disk(nodeState.identity.store, groups: possible)
            ])
        }
        var events: [NodeEvent] = disks == recordedMissingDisks ? [] : [.copiesMissed(node, disks)]
        // A missing disk is back. Protect its groups at once, without waiting for its server to
        // report them.
        if let returned = recordedMissingDisks.first(where: { $0.store == store }) {
            var inventory = nodeState.inventory ?? Inventory()
            inventory.protected = returned.groups
            events.append(.inventoryChanged(node, inventory))
        }
        return events.map(Event.node)
    }

    /// The events that record the last copies on a disk, after the engine has refused to remove the
    /// disk because of them. That refusal may be the only sign of a group that was created just
    /// before its server died.
    package func events(after failure: CommandFailure, of command: Command) -> [Event] {
        let lost = failure.harms.filter { $0.effect == .loss }.merged.map {
            ProtectedGroups(lastCopies: $0, on: node)
        }
        guard command.action == .removeMember, !lost.isEmpty else { return [] }
        if command.store != nodeState.identity.store {
            let disk = recordedMissingDisks.first { $0.store == command.store }
            let groups = (disk?.groups ?? []).appendingDistinct(lost)
            let disks =
                recordedMissingDisks.filter { $0 != disk } + [.init(command.store, groups: groups)]
            return disks == recordedMissingDisks ? [] : [.node(.copiesMissed(node, disks))]
        }
        // If the server is running, its agent will report these groups, so nothing has to be
        // recorded here.
        let servers = ServerLiveness(situation)
        guard servers.isDead(node) || servers.hasNoServerForItsGroups(nodeState) else { return [] }
        var inventory = nodeState.inventory ?? Inventory()
        inventory.protected = inventory.protected.appendingDistinct(lost)
        return inventory == nodeState.inventory ? [] : [.node(.inventoryChanged(node, inventory))]
    }

    /// The event that takes groups off the list of missing copies, because another node now reports
    /// a working copy. Nil if there is no such group.
    package var eventIfCopiesFoundElsewhere: Event? {
        let remaining = withoutGroupsCopiedElsewhere(recordedMissingDisks)
        return remaining == recordedMissingDisks ? nil : .node(.copiesMissed(node, remaining))
    }

    /// The refusal if a former disk of the node has the last copy of a group that `risks` does not
    /// name. The blanket option `--risk-protected` is ignored here, because scripts tend to pass it
    /// always.
    func refusalIfCopiesAreMissing(accepting risks: AcceptedRisks = AcceptedRisks()) -> Refusal? {
        let harms = formerDisksAtRisk.harms
        return harms.allSatisfy(AcceptedRisks(groups: risks.groups).covers)
            ? nil : .missesCopy(node, 1, harms.subject)
    }

    private func withoutGroupsCopiedElsewhere(_ disks: [LastCopies.Disk]) -> [LastCopies.Disk] {
        disks.compactMap { disk in
            let last = disk.groups.filter { groups in
                !groups.copies.contains { $0 != node && reportsWorkingCopy($0, of: groups) }
                    && !hasProvedCopyElsewhere(groups)
            }
            return last.isEmpty ? nil : LastCopies.Disk(disk.store, groups: last)
        }
    }

    /// Whether another node now has a proved copy of groups that had no known working copy when the
    /// disk changed. An election at that time can be why no copy was known.
    private func hasProvedCopyElsewhere(_ groups: ProtectedGroups) -> Bool {
        guard groups.copies.isEmpty, groups.names.count == groups.count else { return false }
        return groups.behind.contains { other in
            guard other != node, reportsWorkingCopy(other, of: groups) else { return false }
            let proved = (nodes[other]?.inventory?.protected ?? []).filter {
                $0.isProved && $0.kind == groups.kind && $0.copies.contains(other)
                    && $0.copies.count >= $0.needed
            }
            return groups.names.allSatisfy(proved.flatMap(\.names).contains)
        }
    }

    /// Whether `nodeWithCopy` itself confirms that it still has a working copy. Older reports are
    /// not enough, because that node may have lost its disk too.
    private func reportsWorkingCopy(_ nodeWithCopy: NodeID, of groups: ProtectedGroups) -> Bool {
        // This server has no agent that could confirm the copy, so believe the engine's report.
        guard let other = nodes[nodeWithCopy] else { return true }
        guard other.agent == .works,
            tombstones[other.identity.store] == nil,
            cluster.refusalIfMemberOnOtherDisk(other.identity) == nil,
            other.serverFailure == nil
        else { return false }
        return (other.inventory?.protected ?? []).contains { reported in
            reported.copies.contains(nodeWithCopy) && reported.kind == groups.kind
                && (reported.isOn(node) || reported.names.contains(where: groups.names.contains))
        }
    }

    // MARK: Accepting losses

    /// The events for a request that accepts the loss of the last copies on the node's former
    /// disks, and changes no members.
    package func eventsAcceptingLoss(by request: Request) throws(RefusalError) -> NonEmptyEvents {
        try throwIfRefused(refusalIfCopiesAreMissing(accepting: request.risks))
        let waiver = LastCopies.Waiver(
            formerDisksAtRisk, by: request.principal, risks: request.risks)
        return request.completionEvents.prepending([.node(.copiesGivenUp(node, waiver))])
    }

    /// The event that records which last copies the change destroys with an operator's consent. Nil
    /// before the node begins to leave its groups, or if nothing new has to be recorded.
    package func eventRecordingAcceptedLoss(by change: Change) -> Event? {
        guard seats.hasBegunRemoval(change.node) || !cluster.isInAnyGroup(node) else {
            return nil
        }
        let disks =
            (refusalIfCopiesAreMissing(accepting: change.risks) == nil ? formerDisksAtRisk : [])
            + lastCopiesOnPresentDisk(lostBy: change).filter {
                [$0].harms.allSatisfy(change.risks.covers)
            }
        // Record newly accepted risks even if no last copy is known here. The agent may know of
        // further copies, and reads these risks to decide about them.
        let recorded = nodeState.lastCopies?.risks ?? AcceptedRisks()
        let acceptsMore =
            nodeState.inventory != nil && recorded.joined(with: change.risks) != recorded
        guard !disks.isEmpty || acceptsMore && change.kind.removesMember else { return nil }
        let waiver = LastCopies.Waiver(disks, by: change.principal, risks: change.risks)
        return .node(.copiesGivenUp(node, waiver))
    }

    private func lastCopiesOnPresentDisk(lostBy change: Change) -> [LastCopies.Disk] {
        let store = nodeState.identity.store
        let clears = seats[node, nil]?.step.name == .clear
        guard change.store == store, change.kind.removesMember || clears else { return [] }
        let recorded = (nodeState.lastCopies?.givenUp ?? []).filter { $0.store == store }
            .flatMap(\.groups).flatMap(\.names)
        let last = ProtectedCopies(situation).groups(on: node).filter { groups in
            groups.removalCanLoseUserData && groups.copies.allSatisfy { $0 == node }
                && !groups.names.allSatisfy(recorded.contains)
        }
        return last.isEmpty ? [] : [LastCopies.Disk(store, groups: last)]
    }
}

extension [ProtectedGroups] {
    fileprivate func appendingDistinct(_ others: [ProtectedGroups]) -> [ProtectedGroups] {
        self + others.filter { !contains($0) }
    }
}

extension ProtectedGroups {
    /// Describes the groups named in `loss` as having their only copy on the disk of `node`.
    fileprivate init(lastCopies loss: Harm, on node: NodeID) {
        self.init(loss.kind, copies: [node])
        (names, count, kind, storage) = (loss.names, loss.count, loss.kind, .disk)
        isProved = true
    }

    /// Whether these groups hold user data, and the engine drops a node's copy of them when Muster
    /// removes the node.
    fileprivate var removalCanLoseUserData: Bool { !outlivesRemoval && !belongsToEngine }
}
