package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 4.12: which last copies does a node have on its disks, and has a person given them up?
///
/// A node that starts with an empty folder may have lost its disk, or only failed to mount it. Muster
/// cannot tell which. So it remembers the protected groups that only the earlier disk had, and does nothing
/// with the node that would let the engine forget them.
///
/// For example, n1 alone has the stream `audit`, and shares the stream `orders` with n2 and n3. After n1
/// has started empty, `audit` is missing. That ends when n1 starts with its earlier disk, or when a request
/// accepts the loss. `orders` is missing only while neither n2 nor n3 shows a working copy.
package struct LastCopyGuard: RuleComponent {
    package let situation: Situation
    private let known: NodeState

    package init(_ situation: Situation, _ known: NodeState) {
        self.situation = situation
        self.known = known
    }

    /// Nil if the node is unknown.
    package init?(_ situation: Situation, of node: NodeID) {
        guard let known = situation.cluster.nodes[node] else { return nil }
        self.init(situation, known)
    }

    private var node: NodeID { known.identity.node }
    /// What the journal has recorded as missing.
    private var missing: [LastCopies.Disk] { known.lastCopies?.missing ?? [] }

    /// All last copies that the earlier disks of the node may have.
    package var atStake: [LastCopies.Disk] { missing + unproved }

    /// The groups that the engine still expects on the earlier disk, and of which no server shows a working
    /// copy. The first report about such a group may come after the node has started with another disk.
    private var unproved: [LastCopies.Disk] {
        guard cluster.refusalIfMemberOnOtherDisk(known.identity) != nil,
            let store = groups.values.lazy.compactMap({ $0.member(node)?.store })
                .first(where: { $0 != known.identity.store })
        else { return [] }
        let accepted = AcceptedRisks(groups: known.lastCopies?.risks.groups ?? [])
        let groups = ProtectedCopies(situation).groups(on: node).filter { groups in
            groups.copies.isEmpty && groups.storage != .memory && groups.isLostWithItsDisks
                && !accepted.covers(groups.harm(.loss))
        }
        // Several nodes report each group.
        let distinct = groups.reduce([ProtectedGroups]()) { $0.adding([$1]) }
        return distinct.isEmpty ? [] : [LastCopies.Disk(store, groups: distinct)]
    }

    // MARK: Missing copies

    /// The events that follow the node's start with another disk than its present one.
    package func events(afterStartOn store: StoreID) -> [Event] {
        if DeliberateBug.lastCopiesForgotten.isOn { return [] }
        var disks = missing.filter { $0.store != store }
        // The copies on a removed disk were given up with its removal.
        if tombstones[known.identity.store] == nil {
            let durable = cluster.protectedGroups(on: node) { other in
                other.identity.node == node || ServerSigns(situation).isStopped(other)
            }.filter { $0.storage != .memory && $0.isLostWithItsDisks }
            disks += stillLast([LastCopies.Disk(known.identity.store, groups: durable)])
        }
        var events: [NodeEvent] = disks == missing ? [] : [.copiesMissed(node, disks)]
        // They are protected from now on, also before the server of the returned disk has reported them.
        if let returned = missing.first(where: { $0.store == store }) {
            var inventory = known.inventory ?? Inventory()
            inventory.protected = returned.groups
            events.append(.inventoryChanged(node, inventory))
        }
        return events.map(Event.node)
    }

    /// The events that record the last copies for which the engine has vetoed the removal of a disk. A
    /// group that was created just before its server died is in no report, so only the veto tells of it.
    package func events(after failure: CommandFailure, of command: Command) -> [Event] {
        let lost = failure.harms.filter { $0.effect == .loss }.merged.map {
            ProtectedGroups(lastCopies: $0, on: node)
        }
        guard command.action == .removeMember, !lost.isEmpty else { return [] }
        if command.store != known.identity.store {
            let disk = missing.first { $0.store == command.store }
            let groups = (disk?.groups ?? []).adding(lost)
            let disks = missing.filter { $0 != disk } + [.init(command.store, groups: groups)]
            return disks == missing ? [] : [.node(.copiesMissed(node, disks))]
        }
        // The agent of a server that runs reports them itself.
        guard ServerSigns(situation).isDead(node) else { return [] }
        var inventory = known.inventory ?? Inventory()
        inventory.protected = inventory.protected.adding(lost)
        return inventory == known.inventory ? [] : [.node(.inventoryChanged(node, inventory))]
    }

    /// The event that strikes out the groups of which another node has shown a copy since; nil if none has.
    package var copiesFoundElsewhere: Event? {
        let rest = stillLast(missing)
        return rest == missing ? nil : .node(.copiesMissed(node, rest))
    }

    /// Why nothing may be done with the node; nil if no copy is missing, or these risks name all.
    /// Scripts pass `--risk-protected` out of habit, so it does not count here.
    func refusal(accepting risks: AcceptedRisks = AcceptedRisks()) -> Refusal? {
        let harms = atStake.harms
        return harms.allSatisfy(AcceptedRisks(groups: risks.groups).covers)
            ? nil : .missesCopy(node, 1, harms.subject)
    }

    private func stillLast(_ disks: [LastCopies.Disk]) -> [LastCopies.Disk] {
        disks.compactMap { disk in
            let last = disk.groups.filter { groups in
                !groups.copies.contains { $0 != node && showsCopy($0, of: groups) }
            }
            return last.isEmpty ? nil : LastCopies.Disk(disk.store, groups: last)
        }
    }

    /// Whether a node that had a working copy says itself that it still has one. It may have started
    /// with an empty folder, too.
    private func showsCopy(_ holder: NodeID, of groups: ProtectedGroups) -> Bool {
        // A server without an agent cannot say anything, so the engine's word stands.
        guard let other = nodes[holder] else { return true }
        guard other.liveness == .up, !other.stopAnnounced,
            tombstones[other.identity.store] == nil,
            cluster.refusalIfMemberOnOtherDisk(other.identity) == nil,
            !other.problems.contains(where: \.code.isAgainstServer)
        else { return false }
        return (other.inventory?.protected ?? []).contains { own in
            own.copies.contains(holder) && own.kind == groups.kind
                && (own.isOn(node) || own.names.contains(where: groups.names.contains))
        }
    }

    // MARK: Giving up

    /// The events of a request that only gives up what the earlier disks had.
    package func giveUp(by request: Request) throws(Obstacle) -> Events {
        try refuse(refusal(accepting: request.risks))
        let waiver = LastCopies.Waiver(atStake, by: request.principal, risks: request.risks)
        return request.completed.after([.node(.copiesGivenUp(node, waiver))])
    }

    /// The event that records the last copies which a change costs, once it is under way; nil if the
    /// journal has them.
    package func waiver(by change: Change) -> Event? {
        guard seats.hasBegunToTakeOut(change.node) || !cluster.isInAnyGroup(node) else {
            return nil
        }
        let disks =
            (refusal(accepting: change.risks) == nil ? atStake : [])
            + lastCopiesOnPresentDisk(lostBy: change).filter {
                [$0].harms.allSatisfy(change.risks.covers)
            }
        // An agent may know of more copies. It reads what is accepted, also after the node's removal.
        let recorded = known.lastCopies?.risks ?? AcceptedRisks()
        let acceptsMore = known.inventory != nil && recorded.joined(with: change.risks) != recorded
        guard !disks.isEmpty || acceptsMore && change.kind.takesOut else { return nil }
        let waiver = LastCopies.Waiver(disks, by: change.principal, risks: change.risks)
        return .node(.copiesGivenUp(node, waiver))
    }

    private func lastCopiesOnPresentDisk(lostBy change: Change) -> [LastCopies.Disk] {
        let store = known.identity.store
        let clears = seats[node, nil]?.step.name == .clear
        guard change.store == store, change.kind.takesOut || clears else { return [] }
        let recorded = (known.lastCopies?.givenUp ?? []).filter { $0.store == store }
            .flatMap(\.groups).flatMap(\.names)
        let last = ProtectedCopies(situation).groups(on: node).filter { groups in
            groups.isLostWithItsDisks && groups.copies.allSatisfy { $0 == node }
                && !groups.names.allSatisfy(recorded.contains)
        }
        return last.isEmpty ? [] : [LastCopies.Disk(store, groups: last)]
    }
}

extension [ProtectedGroups] {
    fileprivate func adding(_ others: [ProtectedGroups]) -> [ProtectedGroups] {
        self + others.filter { !contains($0) }
    }
}

extension ProtectedGroups {
    /// The groups that would suffer that loss, because only the disk of the node has them.
    fileprivate init(lastCopies loss: Harm, on node: NodeID) {
        self.init(loss.kind, copies: [node])
        (names, count, kind, storage) = (loss.names, loss.count, loss.kind, .disk)
        isProved = true
    }

    /// Whether the groups hold the data of users, and a change of Muster can make the engine drop a copy.
    fileprivate var isLostWithItsDisks: Bool { !outlivesRemoval && !belongsToEngine }
}
