internal import MusterAdmission
package import MusterAllocator
internal import MusterIntents
package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 6.3 and 6.4: how a join begins, by automation or by request. `JoinAdmission` says who may
/// join.
///
/// For example, the new node n4 announces itself, and the join policy is open. A join starts that
/// makes n4 a voter of every group.
package struct Joins: ComponentWithAllocator {
    package let allocator: Allocator

    package init(_ allocator: Allocator) { self.allocator = allocator }

    /// The events of a request to add a node.
    ///
    /// - Parameter wipe: the disk that the operator allows Muster to clear; nil if there is none.
    package func eventsForAddRequest(
        _ request: Request, _ node: NodeID, as role: Role, to selection: GroupSelection,
        wipe: StoreID?
    ) throws(RefusalError) -> NonEmptyEvents {
        let admission = RequestAdmission(situation)
        try throwIfRefused(admission.refusalIfClusterHasNoPolicy)
        guard let nodeState = nodes[node] else { throw RefusalError(.unknownNode(node)) }
        try throwIfRefused(admission.refusalIfNamesAreUnknown(in: request.action))
        if let owner = cluster.nodeWithChange(blocking: node), let change = changes[owner],
            !change.isStalled
        {
            if change.kind == .join && change.role == role {
                return request.overrides.contains(.settings)
                    ? NodeChange(allocator, change).eventsAttachingRequest(request)
                    : request.acceptanceEvents(joiningChangeOf: node)
            }
            throw RefusalError(.busy(node, with: change, at: now))
        }
        if !nodeState.agent.isHeard { throw RefusalError(.nodeDown(node)) }
        try throwIfRefused(
            refusalToJoin(nodeState, as: role, in: selection, overriding: request.overrides)
                ?? strategy.refusalIfViewsAreUnusable)
        if groups.isEmpty { throw RefusalError(.noLeader(Term(0))) }
        var join = Change(
            .join, of: node, on: nodeState.identity.store, role: role, because: .request,
            for: request,
            groups: selection, in: situation)
        guard let wanted = seatsIfNeeded(by: join) else { return request.completionEvents }
        if let wipe, wipe != join.store { throw RefusalError(.otherStore(node, "\(join.store)")) }
        join.wipes = wipe != nil
        // Clear the disk only if the request names it and it has data. Check the node's groups too,
        // because a node that started empty may have received data since.
        let clears = join.wipes && nodeState.content != .nothing
        if clears || tombstones[join.store] != nil {
            try throwIfRefused(
                ProtectedCopies(situation).refusalToRemove(disk: DepartingDisk(join)))
        }
        return request.acceptanceEvents.appending(
            eventsToStart(join, with: wanted, clearsDisk: clears).all)
    }

    /// Starts the join of a node, or the promotion of a learner that should vote.
    func verdictOnAutomaticJoin(of nodeState: NodeState) -> Verdict {
        let (node, isMember) = (nodeState.identity.node, cluster.isMember(nodeState.identity.node))
        if let refusal = JoinAdmission(situation).refusalByJoinPolicy(node) {
            return isMember ? .settled : .joinRefused(node, refusal)
        }
        let join = automaticJoin(of: nodeState)
        if let refusal = refusalToJoin(nodeState, as: nodeState.role, in: join.groups) {
            return .joinRefused(node, refusal)
        }
        if let unusable = strategy.refusalIfViewsAreUnusable {
            let lastReportTime = unusable.group.flatMap { evidence.group($0).view?.heard.appended }
            return .wait(
                waitBuilder.wait(
                    for: unusable, since: max(nodeState.started, lastReportTime ?? cluster.at)))
        }
        if let wanted = seatsIfNeeded(by: join) {
            return automation.applyingMode(to: .act(eventsToStart(join, with: wanted)))
        }
        if isMember { return .settled }
        // The node has nothing to join, because somebody has removed it from each group manually.
        return .joinRefused(node, .tombstoned(node, Tombstone.Reason.external.rawValue))
    }

    /// The join that automation would start.
    ///
    /// - Parameter selection: the groups to join. If nil, a new node joins all groups, and a member
    ///   keeps its current groups.
    func automaticJoin(of nodeState: NodeState, to selection: GroupSelection? = nil) -> Change {
        let node = nodeState.identity.node
        let groups = selection ?? (cluster.isMember(node) ? .list(cluster.groups(of: node)) : .all)
        return Change(
            .join, of: node, on: nodeState.identity.store, role: nodeState.role, because: .policy,
            groups: groups, in: situation)
    }

    /// The seats that the join needs; nil if the join is unnecessary. With replica placement, a
    /// necessary join has no seats, because it only admits the node.
    func seatsIfNeeded(by join: Change) -> [Seat]? {
        let wanted = NodeChange(allocator, join).wantedSeats
        return strategy.isUnnecessary(join, wanting: wanted) ? nil : wanted
    }

    /// The events that restart a join from the current state, with the node's current disk.
    func eventsRestartingJoin(_ join: Change, _ nodeState: NodeState) -> NonEmptyEvents {
        let earlier = NodeChange(allocator, join)
        // A group still lists the node with its former disk. End the join, because only a
        // replacement can remove that member.
        if let refusal = cluster.refusalIfMemberOnOtherDisk(nodeState.identity) {
            return earlier.eventsToEnd(refusal)
        }
        let isSameDisk = join.store == nodeState.identity.store
        // Rejoining would clear the data on this removed disk. Allow that only if an operator has
        // requested the join after the removal.
        if let tombstone = tombstones[nodeState.identity.store], tombstone.reason != .silence,
            !nodeState.content.wasEmptyAtStart,
            !(isSameDisk && join.reason == .request && tombstone.at <= join.began)
        {
            return earlier.eventsToEnd(.tombstoned(join.node, tombstone.reason.rawValue))
        }
        var updated = join.resumed
        (updated.store, updated.began) = (nodeState.identity.store, now)
        let clears = isSameDisk && seats[join.node, nil]?.step.name == .clear
        updated.wipes = clears && join.wipes
        guard let wanted = seatsIfNeeded(by: updated) else { return earlier.eventsToEnd(nil) }
        return eventsToStart(updated, with: wanted, clearsDisk: clears)
    }

    private func refusalToJoin(
        _ nodeState: NodeState, as role: Role, in selection: GroupSelection,
        overriding overrides: [Request.Override] = []
    )
        -> Refusal?
    {
        let (admission, node) = (JoinAdmission(situation), nodeState.identity.node)
        return admission.refusalIfNodeIsUnfit(nodeState) ?? strategy.refusalToJoin(node, as: role)
            ?? admission.refusalIfRoleIsUnavailable(role, of: node, in: selection)
            ?? NewcomerFitness(situation).refusal(of: nodeState, overriding: overrides)
    }

    /// The events that start a join. The disk is cleared first if `clearsDisk` is set or the disk
    /// was removed, but never while the node is a member.
    private func eventsToStart(_ join: Change, with wanted: [Seat], clearsDisk: Bool = false)
        -> NonEmptyEvents
    {
        let needsClearing =
            (clearsDisk || tombstones[join.store] != nil) && !cluster.isMember(join.node)
        let blank = WantedSeats(situation).seat(forWholeNode: join.own, .blank, of: join)
        return NodeChange(allocator, join).eventsToStart(
            with: (needsClearing ? [blank] : []) + wanted)
    }
}

extension Verdict {
    /// The verdict that a node may not join automatically. The cluster is not harmed by that, so it
    /// is not reported as a problem.
    static func joinRefused(_ node: NodeID, _ refusal: Refusal) -> Verdict {
        var wait = Wait(.refusal(refusal), until: .request)
        wait.journalField = .admission(node)
        return .wait(wait)
    }
}
