internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// The join, removal, replacement or change of role of one node, across all its groups.
///
/// A change has the life cycle of every `MembershipGoal`. It differs from a replica move in three
/// ways:
///
/// - If a group is created meanwhile, the change asks for a seat there too.
/// - If a step fails, it *stalls*: it is rolled back, and is planned again later
///   (`ChangeRecovery`).
/// - When its node has left all groups, it stops the node's servers and records the removal
///   (`ChangeCompletion`).
///
/// Three things always hold:
///
/// - A node has at most one change at a time.
/// - A change only asks for seats. The planner issues the commands for them.
/// - Automation retries a stalled change from the current state, and only after its rollback has
///   finished.
///
/// `ChangeTriggers` begins the changes that nobody has asked for. `Joins`, `Removals`,
/// `Replacements` and `RoleChanges` say what each kind needs before it begins.
package struct NodeChange: MembershipGoal, ComponentWithAllocator {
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
    package var wantedSeats: [Seat] { seats(onlyAdditional: false) }
    package var earlierAttemptsAndCurrentAim: (series: AttemptSeries?, aim: AttemptSeries.Aim) {
        (nodes[node]?.repetition, AttemptSeries.Aim(change))
    }
    package var eventRecordingAcceptedLoss: Event? {
        change.risks.isEmpty
            ? nil : LastCopyGuard(situation, of: node)?.eventRecordingAcceptedLoss(by: change)
    }

    /// The event that records the start of the change.
    package func eventRecordingStart(proofs: [Proof]) -> Event {
        .change(.started(change, proofs: proofs))
    }

    /// A stalled change waits until its rollback has finished.
    package func waitBeforeEvaluation(_ ownedSeats: [Seat]) -> Verdict? {
        change.isStalled
            ? waitBuilder.waitForActiveSeats(ownedSeats, where: cluster.isInProgress) : nil
    }

    /// Why the change is no longer needed or will not be retried; nil if it should continue.
    package func reasonToEndEarly(_ ownedSeats: [Seat]) -> Refusal? {
        refusalIfNoLongerNeeded(ownedSeats) ?? (change.isStalled ? refusalToTryAgain : nil)
    }

    /// What to do if the node's second member has to leave first, the change is stalled, its
    /// joining node has another disk, or a step has failed. Nil if none of these applies.
    package func verdictAfterFailure(_ ownedSeats: [Seat]) -> Verdict? {
        if let first = SecondMemberRemoval(allocator).verdictStartingRemoval(before: change) {
            return first
        }
        if change.isStalled { return recovery.verdictWhileStalled(ownedSeats) }
        return recovery.verdictIfOnAnotherDisk(ownedSeats)
            ?? recovery.verdictAfterFailedStep(ownedSeats)
    }

    /// The seats for groups that were created after the change began, or to which somebody has
    /// since added the leaving node.
    package func additionalSeats(_ ownedSeats: [Seat]) -> [Seat] {
        guard ownedSeats.first?.want != .stopped else { return [] }
        let extendsToNewGroups =
            change.kind == .join ? nodes[node]?.agent.isHeard == true : change.kind.removesMember
        return extendsToNewGroups ? seats(onlyAdditional: true) : []
    }

    /// Waits for the change's unfinished steps in groups; nil if all are done.
    package func waitForSeats(_ ownedSeats: [Seat]) -> Verdict? {
        waitBuilder.waitForActiveSeats(ownedSeats) { $0.group != nil && cluster.isInProgress($0) }
    }

    /// Completes the change after its work in the groups, for example by stopping the node's
    /// servers.
    package func verdictAfterSeatsAreDone(_ ownedSeats: [Seat]) -> Verdict {
        ChangeCompletion(self, nodeLevelSeat: ownedSeats.first { $0.group == nil }).verdict
    }

    /// The events that end the change and answer its requests. `refusal` is nil if the change has
    /// succeeded.
    package func eventsToEnd(_ refusal: Refusal?) -> NonEmptyEvents {
        NonEmptyEvents(.change(.ended(node, refusal))).appending(
            change.eventsAnsweringRequests(refusal))
    }

    // MARK: Progress

    /// Whether the node has left a group, or a command for that is in progress.
    var mayHaveLeftAnyGroup: Bool { seats.mayHaveLeftAnyGroup(node) }

    /// Whether the joining node now runs with a different disk than the change was planned for.
    var hasJoiningNodeChangedDisk: Bool {
        nodes.look(change.joiningNode.node) { $0.identity.store != change.joiningNode.store }
            ?? false
    }

    /// Whether any group still lists the member that this change removes.
    var isOldMemberInAnyGroup: Bool {
        // A group may list the same node with another disk. Ignore that member in a replacement,
        // where it may be the successor. Also ignore it if this change's disk is already recorded
        // as removed, or if replicas are placed: another change or a move then removes it.
        let countsOnlyOwnDisk =
            change.kind == .replace || tombstones[change.store] != nil
            || !strategy.replaces(node)
        return cluster.groups(of: node).contains { group in
            guard let member = groups.look(group, { $0.member(node) }) ?? nil else { return false }
            return change.isInPlace
                ? member.store == change.store : !countsOnlyOwnDisk || member.isOn(change.store)
        }
    }

    /// The event that records the old disk as permanently removed; empty if this replacement has
    /// already recorded that.
    var eventsRecordingRemoval: [Event] {
        let recorded = tombstones[change.store]?.reason
        if change.isInPlace && recorded == .replaced { return [] }
        let reasonOfChange = Tombstone.Reason(rawValue: change.reason.rawValue) ?? .request
        let reason = change.kind == .replace ? .replaced : recorded ?? reasonOfChange
        return [.node(.removed(node, store: change.store, reason: reason))]
    }

    /// Attaches another request to this running removal or replacement. The request's overrides
    /// apply from now on.
    func eventsAttachingRequest(_ request: Request) -> NonEmptyEvents {
        var updated = change
        updated.accept(request.overrides, risking: request.riskedGroups)
        // A removal because of silence is cancelled if the node returns. Turn it into a requested
        // removal, which continues regardless.
        if updated == change && change.reason != .silence {
            return request.acceptanceEvents(joiningChangeOf: node)
        }
        updated.requests.append(request.id)
        if updated.reason == .silence {
            updated.reason = .request
            updated.principal = request.principal
        }
        return request.acceptanceEvents.appending(
            NodeChange(allocator, updated).eventsToStart(with: seats.of(owner)).all)
    }

    /// The seats that the change needs in all its groups.
    ///
    /// - Parameter onlyAdditional: whether to skip the groups in which the change already has a
    ///   seat.
    private func seats(onlyAdditional: Bool) -> [Seat] {
        guard strategy.requestsSeatsDirectly(change) else { return [] }
        // Only a new request adds a node to a group from which somebody has removed it.
        let mayRejoinAfterRemoval =
            change.kind != .join || !change.requests.isEmpty && !onlyAdditional
        let excludedGroups = mayRejoinAfterRemoval ? [] : nodes.look(node) { $0.removedFrom } ?? []
        var names = groups.keys
        if case .list(let list) = change.groups { names = list.sorted() }
        let (owner, wanted) = (owner, WantedSeats(situation))
        return names.filter { group in
            let alreadyHasSeat = onlyAdditional && seats[node, group]?.owner == owner
            return !alreadyHasSeat && !excludedGroups.contains(group)
                && groups.look(group, { $0.move == nil }) == true
        }.flatMap { wanted.seats(for: change, in: $0, owner: owner) }
    }

    // MARK: Reasons to end

    private func refusalIfNoLongerNeeded(_ ownedSeats: [Seat]) -> Refusal? {
        let nodeState = nodes[node]
        let isHeardAgain = change.reason == .silence && nodeState?.agent.isHeard == true
        switch change.kind {
        case .join:
            // Somebody has made the node a member manually, so its disk must not be cleared.
            if ownedSeats.first?.step.name == .clear, cluster.isMember(node) {
                return .ended(node, .addedByOthers)
            }
            // End the join if the member has lost log entries, so that it can rejoin with a cleared
            // disk.
            if let nodeState, let lostEntries = cluster.disk(of: nodeState).missingEntries,
                cluster.isMemberWithCurrentDisk(nodeState.identity)
            {
                return lostEntries
            }
            return refusalIfRemovedByOthers(node, on: change.store)
        case .remove, .leave:
            if let reason = SecondMemberRemoval(allocator).reasonToEnd(change) { return reason }
            let hasWaitingRequests = !change.resumed.requests.isEmpty
            return isHeardAgain && !hasWaitingRequests && !seats.hasBegunRemoval(node)
                ? .inContactAgain(node) : nil
        case .replace:
            // The new disk has lost log entries too. End this replacement, so that another can
            // replace that disk.
            if let nodeState, change.isInPlace, !change.rejoinsAfterClearingDisk,
                nodeState.identity.store == change.joiningNode.store,
                case .lostEntries(let refusal) = cluster.disk(of: nodeState)
            {
                return refusal
            }
            if mayHaveLeftAnyGroup { return nil }
            if !change.isInPlace { return isHeardAgain ? .inContactAgain(node) : nil }
            // A node that is down cannot rejoin. End this change, so that the node can be removed
            // like any silent node.
            if change.isAutomatic && nodeState?.agent == .down { return .nodeDown(node) }
            return cluster.isMember(node) ? nil : .ended(node, .noLongerMember)
        // Do not demote a member whose disk is lost, because it has to be replaced instead.
        case .demote where nodeState?.identity.store == change.store:
            return nodeState.flatMap { cluster.refusalIfMemberOnOtherDisk($0.identity) }
        // Cancel a leadership transfer to a node that wants to leave, because the transfer would
        // delay the leave.
        case .transfer: return nodeState?.leaving == true ? .ended(node, .nodeLeaves) : nil
        case .promote, .demote: return nil
        }
    }

    /// The refusal if somebody has removed a joining node from all groups during this change. Only a
    /// request may add it again.
    func refusalIfRemovedByOthers(_ node: NodeID, on store: StoreID) -> Refusal? {
        guard let tombstone = tombstones[store], tombstone.reason == .external,
            tombstone.at >= change.began, !cluster.isMember(node)
        else { return nil }
        return .tombstoned(node, tombstone.reason.rawValue)
    }

    /// Why a stalled change is not tried again: its node is gone, or needs another change.
    private var refusalToTryAgain: Refusal? {
        guard change.kind == .replace else {
            return RequestAdmission(situation).refusalIfUnknown(node)
        }
        if mayHaveLeftAnyGroup { return nil }
        let nodeState = nodes[node]
        if nodeState?.agent == .down { return .nodeDown(node) }
        if change.isInPlace && nodeState?.leaving == true { return .ended(node, .nodeLeaves) }
        return cluster.isMember(node) ? nil : .ended(node, .noLongerMember)
    }
}
