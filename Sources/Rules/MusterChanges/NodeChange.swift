internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// The intent that a node joins, leaves, is replaced or gets another role, in all its groups.
///
/// A node has one change at a time. Beyond the life cycle of every `Intent`, a change has three things that
/// a move has not:
///
/// - It follows the groups: if one is created meanwhile, it asks for a seat there too.
/// - If a step fails, it *stalls*: it gives up its seats, and is planned again later (`ChangeRecovery`).
/// - When its node has left all groups, it stops the node's servers and records the removal (`ChangeEnding`).
///
/// `ChangeTriggers` begins the changes that nobody has asked for. `Joins`, `Removals`, `Replacements` and
/// `RoleChanges` say what each kind needs before it begins.
package struct NodeChange: Intent, AllocatingComponent {
    package let allocator: Allocator
    package let change: Change

    package init(_ allocator: Allocator, _ change: Change) {
        self.allocator = allocator
        self.change = change
    }

    private var node: NodeID { change.node }
    private var recovery: ChangeRecovery { ChangeRecovery(self) }

    // MARK: The life cycle

    package var owner: Seat.Owner { .change(node) }
    package var wantedSeats: [Seat] { seats(onlyLate: false) }
    package var repetition: (series: Repetition?, aim: Repetition.Aim) {
        (nodes[node]?.repetition, Repetition.Aim(change))
    }
    package var recordOfLosses: Event? {
        change.risks.isEmpty ? nil : LastCopyGuard(situation, of: node)?.waiver(by: change)
    }

    /// The event that records its beginning.
    package func record(proofs: [Proof]) -> Event { .change(.started(change, proofs: proofs)) }

    /// A change that has failed first takes back what it has added.
    package func waitBeforeJudging(_ own: [Seat]) -> Verdict? {
        change.isStalled ? waits.forActiveSeats(own, where: cluster.isOpen) : nil
    }

    /// Why the change is not needed any more, or is not tried again.
    package func reasonToEnd(_ own: [Seat]) -> Refusal? {
        refusalIfNeedless(own) ?? (change.isStalled ? refusalToTryAgain : nil)
    }

    /// What follows if the change is stalled, its node has another disk, or a step has failed.
    package func verdictAfterFailure(_ own: [Seat]) -> Verdict? {
        if change.isStalled { return recovery.verdictWhileStalled(own) }
        return recovery.verdictIfOnAnotherDisk(own) ?? recovery.verdictAfterFailedStep(own)
    }

    /// A group may appear at any time, and somebody may add a node that is leaving to a group.
    package func lateSeats(_ own: [Seat]) -> [Seat] {
        guard own.first?.want != .stopped else { return [] }
        let followsGroups =
            change.kind == .join ? nodes[node]?.liveness == .up : change.kind.takesOut
        return followsGroups ? seats(onlyLate: true) : []
    }

    /// A wait for its seats in groups.
    package func waitForSeats(_ own: [Seat]) -> Verdict? {
        waits.forActiveSeats(own) { $0.group != nil && cluster.isOpen($0) }
    }

    /// What remains to be done with the node itself.
    package func finish(_ own: [Seat]) -> Verdict {
        ChangeEnding(self, wholeNode: own.first { $0.group == nil }).verdict
    }

    /// The events that end the change and answer its requests. The refusal is nil if it is met.
    package func end(_ refusal: Refusal?) -> Events {
        Events(.change(.ended(node, refusal))).then(change.answers(refusal))
    }

    // MARK: Progress

    /// Whether the node has left a group, or a command for that is in progress.
    var hasTakenOut: Bool { seats.hasTakenOut(node) }

    /// Whether the node that comes in runs with another disk than the change names.
    var isOnAnotherDisk: Bool {
        nodes.look(change.joiner.node) { $0.identity.store != change.joiner.store } ?? false
    }

    /// Whether a group has the member that the change takes out.
    var isMemberAgain: Bool {
        // A member on another disk does not count if it is the successor, or if something else takes it out.
        let countsOnlyOwnDisk =
            change.kind == .replace || tombstones[change.store] != nil
            || !cluster.replacesLostDisksInPlace
        return cluster.groups(of: node).contains { group in
            guard let member = groups.look(group, { $0.member(node) }) ?? nil else { return false }
            return change.isInPlace
                ? member.store == change.store : !countsOnlyOwnDisk || member.isOn(change.store)
        }
    }

    /// The event that removes the old disk for good, unless that was recorded before the disk was cleared.
    var recordOfRemoval: [Event] {
        let recorded = tombstones[change.store]?.reason
        if change.isInPlace && recorded == .replaced { return [] }
        let own = Tombstone.Reason(rawValue: change.reason.rawValue) ?? .request
        let reason = change.kind == .replace ? .replaced : recorded ?? own
        return [.node(.removed(node, store: change.store, reason: reason))]
    }

    /// Lets another request wait for this removal or replacement. Its overrides count from now on.
    func add(_ request: Request) -> Events {
        var again = change
        again.accept(request.overrides, risking: request.riskedGroups)
        // A removal for silence ends when the node is heard. A person wants it removed in any case.
        if again == change && change.reason != .silence {
            return request.accepted(joiningChangeOf: node)
        }
        again.requests.append(request.id)
        if again.reason == .silence {
            again.reason = .request
            again.principal = request.principal
        }
        return request.accepted.then(NodeChange(allocator, again).begin(with: seats.of(owner)).all)
    }

    /// - Parameter onlyLate: whether the change is running, and wants only seats that it has not asked for yet.
    private func seats(onlyLate: Bool) -> [Seat] {
        guard strategy.asksForSeats(change) else { return [] }
        // Only a new request adds a node to a group from which somebody has removed it.
        let mayReturn = change.kind != .join || !change.requests.isEmpty && !onlyLate
        let closed = mayReturn ? [] : nodes.look(node) { $0.removedFrom } ?? []
        var names = groups.keys
        if case .list(let list) = change.groups { names = list.sorted() }
        let (owner, wanted) = (owner, WantedSeats(situation))
        return names.filter { group in
            let isAskedFor = onlyLate && seats[node, group]?.owner == owner
            return !isAskedFor && !closed.contains(group)
                && groups.look(group, { $0.move == nil }) == true
        }.flatMap { wanted.seats(for: change, in: $0, owner: owner) }
    }

    // MARK: Reasons to end

    private func refusalIfNeedless(_ own: [Seat]) -> Refusal? {
        let known = nodes[node]
        let isHeardAgain = change.reason == .silence && known?.liveness == .up
        switch change.kind {
        case .join:
            // Somebody has made the node a member by hand, so its disk must not be cleared.
            if own.first?.step.name == .clear, cluster.isMember(node) { return .superseded(node) }
            // A member whose disk has lost entries has to replace itself first.
            if let known, let lostEntries = known.regressed,
                cluster.isMemberOnItsDisk(known.identity)
            {
                return lostEntries
            }
            // Somebody has removed it from all groups by hand. Then only a request adds it again.
            guard let tombstone = tombstones[change.store], tombstone.reason == .external,
                tombstone.at >= change.began, !cluster.isMember(node)
            else { return nil }
            return .tombstoned(node, tombstone.reason.rawValue)
        case .remove, .leave:
            let isAwaited = !change.resumed.requests.isEmpty
            return isHeardAgain && !isAwaited && !seats.hasBegunToTakeOut(node)
                ? .inContactAgain(node) : nil
        case .replace:
            // The new disk has lost entries, too. It needs a replacement of its own.
            if let known, change.isInPlace, !change.isOnOldStore,
                known.identity.store == change.joiner.store, cluster.hasLostEntries(known)
            {
                return known.regressed
            }
            if hasTakenOut { return nil }
            if !change.isInPlace { return isHeardAgain ? .inContactAgain(node) : nil }
            // A node that is down cannot replace itself. Its silence leads to a removal or another replacement.
            if change.isAutomatic && known?.liveness == .down { return .nodeDown(node) }
            return cluster.isMember(node) ? nil : .superseded(node)
        // The group has the member on its lost disk, which is replaced and not demoted.
        case .demote where known?.identity.store == change.store:
            return known.flatMap { cluster.refusalIfMemberOnOtherDisk($0.identity) }
        // A node that wants to leave gets no leadership, and its leave would wait for this change.
        case .transfer: return known?.leaving == true ? .superseded(node) : nil
        case .promote, .demote: return nil
        }
    }

    /// Why a stalled change is not tried again: its node is gone, or needs another change.
    private var refusalToTryAgain: Refusal? {
        guard change.kind == .replace else {
            return RequestAdmission(situation).refusalIfUnknown(node)
        }
        if hasTakenOut { return nil }
        let known = nodes[node]
        if known?.liveness == .down { return .nodeDown(node) }
        let isLeaving = change.isInPlace && known?.leaving == true
        return isLeaving || !cluster.isMember(node) ? .superseded(node) : nil
    }
}
