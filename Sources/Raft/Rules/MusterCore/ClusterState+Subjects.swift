package import MusterModel
internal import MusterState

// Lists the parts of a cluster that a manager has to evaluate for pending work. Each part is a
// `Subject`, such as the change of one node.

extension ClusterState {
    /// What to evaluate after an input or a report, in this order. After its own decisions, a
    /// manager continues with `subjectsToEvaluate(after:)`.
    ///
    /// - Parameter reportedGroups: the groups of the report; nil to evaluate everything.
    package func subjectsToEvaluate(afterReportOf reportedGroups: [GroupID]?) -> [Subject] {
        if hasLegacySteps { return [.liveness] }
        if hasMemberList { return [] }
        var result: [Subject] = reportedGroups == nil ? [.liveness] : []
        let disputed = groupsInUnusualState { $0.disputed != nil }
        result += disputed.filter { reportedGroups?.contains($0) ?? true }.map(Subject.seats)
        let requests = waiting.map { Subject.request($0.request.id) }
        guard case .some = policy else {
            nodes.eachValue {
                if $0.hasPermit || $0.missesLastCopies { result.append(.change($0.identity.node)) }
            }
            return result + requests
        }

        var nodeSubjects: [Subject] = []
        for (node, nodeState) in nodes {
            if nodeState.removal != nil && (reportedGroups == nil || isMember(node)) {
                result.append(.removal(node))
            }
            if changes.place(holding: node) != nil || nodeState.hasPermit
                || nodeState.missesLastCopies || hasOutdatedRisks(nodeState)
                || nodeState.needsAddressRepair || mayNeedChange(nodeState, reportedGroups)
            {
                nodeSubjects.append(.change(node))
            }
        }
        // Also include nodes without a `NodeState`: a member whose agent has never reported can
        // still be removed.
        let others =
            changes.keys + seats.of(nil).map(\.node)
            + (reportedGroups == nil ? proposals : []).map(\.node)
        for node in others where !nodeSubjects.contains(.change(node)) {
            nodeSubjects.append(.change(node))
        }
        result += groupsWithPendingWork(reportedGroups) + nodeSubjects + requests
        if reportedGroups == nil && (isPlaced || !drains.isEmpty) {
            result.append(.placement)
        }
        return result
    }

    /// The groups that have an unfinished seat or a running move.
    private func groupsWithPendingWork(_ reportedGroups: [GroupID]?) -> [Subject] {
        var result: [Subject] = []
        for seat in reportedGroups.map({ $0.flatMap { seats.of($0) } }) ?? seats.all {
            guard let group = seat.group, !seat.isDone || seat.owner == .move(group),
                result.last != .seats(group)
            else { continue }
            result.append(.seats(group))
        }
        return result
    }

    /// A cheap check of whether automation may have to start a change for the node, such as a join,
    /// a promotion or a leave. `ChangeTriggers` makes the actual decision.
    ///
    /// - Parameter reportedGroups: the groups in which to check the node's membership; nil for all
    ///   groups.
    private func mayNeedChange(_ nodeState: NodeState, _ reportedGroups: [GroupID]?) -> Bool {
        guard nodeState.agent.isHeard, nodeState.conflict == nil else { return false }
        let identity = nodeState.identity
        if nodeState.leaving || tombstones.look(identity.store, { !$0.stopped }) ?? false {
            return true
        }
        if disk(of: nodeState).missingEntries != nil && isMember(identity.node) { return true }
        if hasRejoinedWithRemovedDisk(nodeState) { return true }
        if !SecondMembers(self).all(of: identity.node).isEmpty { return true }
        // With replica placement, a node that has replicas may still lack its admission.
        let hasJoined = isPlaced ? nodeState.isAdmitted : isMember(identity.node)
        return !groups.isEmpty && !hasJoined
            || needsPromotionOrRejoin(nodeState, reportedGroups)
    }

    /// Whether a group lists the node with a former disk, or as a learner although it should vote.
    ///
    /// - Parameter reportedGroups: the groups to check; nil for all groups.
    private func needsPromotionOrRejoin(_ nodeState: NodeState, _ reportedGroups: [GroupID]?)
        -> Bool
    {
        let (node, store, role) = (
            nodeState.identity.node, nodeState.identity.store, nodeState.role
        )
        if index.isKept {
            return role == .voter && roleCounts(of: node).learns > 0
                || isListedWithOtherDisk(node, than: store)
        }
        func needsChange(_ group: borrowing GroupState) -> Bool {
            group.member(node).map { !$0.isOn(store) || $0.role == .learner && role == .voter }
                ?? false
        }
        return reportedGroups?.contains { groups.look($0, needsChange) ?? false }
            ?? groups.hasValue(needsChange)
    }

    /// What to evaluate next, after the manager has decided these events.
    ///
    /// Normally that is everything. As a shortcut, if the cluster's only change has just started or
    /// issued a command, only that change and its groups are evaluated.
    package func subjectsToEvaluate(after events: [Event]) -> [Subject] {
        guard !isPlaced, changes.count == 1, waiting.isEmpty else {
            return subjectsToEvaluate(afterReportOf: nil)
        }
        for event in events {
            switch event {
            case .command(.issued), .change(.started), .seats(.wanted), .step(.started): continue
            default: return subjectsToEvaluate(afterReportOf: nil)
            }
        }
        let others = seats.of(nil).map(\.node).filter { $0 != changes.keys[0] }
        return groupsWithPendingWork(nil) + (changes.keys + others).map(Subject.change)
    }
}
