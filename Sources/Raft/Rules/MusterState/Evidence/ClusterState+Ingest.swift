package import MusterModel

// Adds the reports of agents to the evidence. Managers and all other readers of the log use these
// functions, so they get the same evidence.

extension ClusterState {
    /// The evidence keeps at most this many views per node that the journal has not recorded.
    /// Dropped views are picked up from the node's later reports.
    private static let unrecordedViewsPerNodeMax = 64

    /// Adds the credible part of a report to the evidence.
    ///
    /// - Parameters:
    ///   - appendedAt: when the report was appended to the log; nil to treat it as current.
    ///   - isFact: whether the agent published the report as a fact, and not with a heartbeat.
    /// - Returns: whether the report has a leader's view that differs from the state. If so, the
    ///   caller should evaluate `Subject.liveness`.
    @discardableResult
    package func ingest(
        _ report: GroupsReport, _ heard: Evidence.Heard, said appendedAt: Timestamp?, isFact: Bool,
        into evidence: inout Evidence
    ) -> Bool {
        guard let credible = crediblePart(report, appendedAt: appendedAt) else { return false }
        let groupsWithLaterTerm = evidence.ingest(credible, heard, lease: lease)
        dropTermsFromOutsiders(about: groupsWithLaterTerm, from: &evidence)
        let moment = heard.appended
        let earlier = evidence.unheeded.filter { moment - $0.heard <= lifetime(of: $0) }
        var newViews: [UnrecordedView] = []
        let entries = report.groups.span
        var next = 0
        for index in entries.indices where entries[index].isConfirmed {
            let group = entries[index].group
            let before = earlier.first {
                $0.observer == report.observer && $0.report.group == group
            }
            let isDeferred = isFact || before?.isDeferred == true
            let hasLaterTerm = groupsWithLaterTerm.contains(group)
            guard
                hasLaterTerm
                    || differsFromRecordedGroup(
                        entries[index], by: report.observer, isDeferred, &next),
                newViews.count < Self.unrecordedViewsPerNodeMax,
                !predatesHistoryReset(of: group, appendedAt)
            else { continue }
            // Date a new disagreement no earlier than the last decision. A manager that has just
            // started reads reports that are older than its state, and such a report may have been
            // right when it was sent.
            let since = before?.firstReportTime(ifContinuedBy: entries[index]) ?? max(moment, at)
            var view = UnrecordedView(
                observer: report.observer, report: entries[index], since: since)
            view.heard = moment
            view.isDeferred =
                isDeferred || introducesGroupWithoutAuthority(entries[index], by: report.observer)
            view.outrankedBy = hasLaterTerm ? evidence.groups[group]?.sourceOfLatestTerm : nil
            newViews.append(view)
        }
        if newViews.isEmpty && evidence.unheeded.isEmpty { return false }
        evidence.unheeded = Self.mergingUnrecordedViews(in: earlier, by: newViews, of: report)
        return !newViews.isEmpty
    }

    /// Adds a member's report that its group was deleted to the evidence, so that the rules can
    /// reconsider the report later if other members contradict it now.
    package func ingestGroupDeletion(
        of group: GroupID, _ incarnation: GroupIncarnation?, by member: NodeIdentity,
        _ heard: Evidence.Heard, into evidence: inout Evidence
    ) {
        let viewCount = evidence.unheeded.count { $0.observer.node == member.node }
        guard isMember(member, of: group), viewCount < Self.unrecordedViewsPerNodeMax else {
            return
        }
        evidence.unheeded.append(
            UnrecordedView(deletionOf: group, incarnation, by: member, at: heard.appended))
    }

    /// How long an unrecorded view stays in the evidence unless it is reported again. A reported
    /// deletion stays longer, until the other members' last reports about the group have expired.
    package func lifetime(of view: UnrecordedView) -> Duration {
        view.isDeletion ? lease + (policy ?? Policy()).observationAgeMax : lease
    }

    private static func mergingUnrecordedViews(
        in earlier: [UnrecordedView], by newViews: [UnrecordedView], of report: GroupsReport
    ) -> [UnrecordedView] {
        let others = earlier.filter { $0.observer.node != report.observer.node }
        let unmentioned = earlier.filter { view in
            view.observer == report.observer
                && !report.groups.contains { $0.group == view.report.group }
        }
        return others + (newViews + unmentioned).prefix(unrecordedViewsPerNodeMax)
    }

    /// Whether a confirmed view differs from the recorded group.
    ///
    /// - Parameter isDeferred: whether an agent published this view as a fact that may not have
    ///   been applied yet. Only then are disks and settings compared too.
    private func differsFromRecordedGroup(
        _ groupReport: borrowing GroupReport, by observer: NodeIdentity, _ isDeferred: Bool,
        _ next: inout Int
    ) -> Bool {
        guard let position = groups.place(holding: groupReport.group, next: &next) else {
            return introducesGroupWithoutAuthority(groupReport, by: observer)
        }
        return groups.look(at: position) { groupState in
            guard let view = groupReport.view, let old = groupState.configuration else {
                return introducesGroupWithoutAuthority(groupReport, by: observer)
            }
            if groupState.leader != observer.node || groupState.term != groupReport.term {
                return true
            }
            if view.version < old.version || !old.hasSameNodesAndRoles(as: view) { return true }
            return isDeferred
                && (!old.agrees(with: view.members.map(\.member)) || old.pending != view.pending
                    || groupReport.incarnation ?? groupState.incarnation != groupState.incarnation
                    || groupReport.replicas != groupState.ownReplicas)
        }
    }

    private func introducesGroupWithoutAuthority(
        _ groupReport: borrowing GroupReport, by observer: NodeIdentity
    ) -> Bool {
        groups.look(groupReport.group) { $0.configuration == nil } ?? true
            && !isMember(observer.node) && !reportSender(observer).mayIntroduceGroups
    }

    private func predatesHistoryReset(of group: GroupID, _ appendedAt: Timestamp?) -> Bool {
        guard let appendedAt else { return false }
        return breaks.contains { $0.group == group && appendedAt <= $0.at }
    }
}

extension GroupState.Configuration {
    /// Whether the view has the same nodes in the same roles as this configuration. This runs
    /// for every heartbeat, so it avoids allocations.
    fileprivate func hasSameNodesAndRoles(as view: borrowing LeaderView) -> Bool {
        view.members.count == members.count
            && view.members.allSatisfy { viewed in
                members.contains { $0.node == viewed.member.node && $0.role == viewed.member.role }
            }
    }
}

extension UnrecordedView {
    /// When this view was first reported, provided that `next` repeats it with the same term and
    /// members, and no older version. Nil if `next` is a different view.
    fileprivate func firstReportTime(ifContinuedBy next: borrowing GroupReport) -> Timestamp? {
        guard report.term == next.term, let old = report.view, let new = next.view,
            old.members.map(\.member) == new.members.map(\.member), old.version <= new.version
        else { return nil }
        return since
    }
}
