package import MusterModel

// The way of a report into the evidence. Managers and all other readers of the log take it.

extension ClusterState {
    /// So many unheeded views of one node are kept. Its next reports bring the others.
    private static let unheededMax = 64

    /// Adds to the evidence what counts of a report.
    ///
    /// - Parameters:
    ///   - said: the append time, if the report may be from before a restore or a deletion; nil: now.
    ///   - isFact: whether it was published as a fact.
    /// - Returns: whether it has a view that the state does not reflect. Then `Subject.liveness` may
    ///   have events.
    @discardableResult
    package func hear(
        _ report: GroupsReport, _ heard: Evidence.Heard, said: Timestamp?, isFact: Bool,
        into evidence: inout Evidence
    ) -> Bool {
        guard let credible = credible(report, said: said) else { return false }
        let outranked = evidence.hear(credible, heard, lease: lease)
        dropHearsay(about: outranked, from: &evidence)
        let moment = heard.appended
        let earlier = evidence.unheeded.filter { moment - $0.heard <= lifetime(of: $0) }
        var news: [UnheededView] = []
        let entries = report.groups.span
        var next = 0
        for index in entries.indices where entries[index].isConfirmed {
            let group = entries[index].group
            let before = earlier.first {
                $0.observer == report.observer && $0.report.group == group
            }
            let isDeferred = isFact || before?.isDeferred == true
            let isOutranked = outranked.contains(group)
            guard isOutranked || differs(entries[index], by: report.observer, isDeferred, &next),
                news.count < Self.unheededMax, !predatesBreakInHistory(of: group, said)
            else { continue }
            // A new manager hears reports that are older than its state. They contradicted nothing in their time.
            let since = before?.beginning(ifContinuedBy: entries[index]) ?? max(moment, at)
            var view = UnheededView(observer: report.observer, report: entries[index], since: since)
            view.heard = moment
            view.isDeferred = isDeferred || isUnvouched(entries[index], by: report.observer)
            view.outrankedBy = isOutranked ? evidence.groups[group]?.sourceOfLatestTerm : nil
            news.append(view)
        }
        if news.isEmpty && evidence.unheeded.isEmpty { return false }
        evidence.unheeded = Self.replacing(in: earlier, by: news, of: report)
        return !news.isEmpty
    }

    /// Remembers that a member has reported the deletion of a known group, in case the others contradict it.
    package func hearDeletion(
        of group: GroupID, _ incarnation: GroupIncarnation?, by member: NodeIdentity,
        _ heard: Evidence.Heard, into evidence: inout Evidence
    ) {
        let known = evidence.unheeded.count { $0.observer.node == member.node }
        guard isMember(member, of: group), known < Self.unheededMax else { return }
        evidence.unheeded.append(
            UnheededView(deletionOf: group, incarnation, by: member, at: heard.appended))
    }

    /// How long it counts without another report. A deletion has to outlast the last reports about its group.
    package func lifetime(of view: UnheededView) -> Duration {
        view.isDeletion ? lease + (policy ?? Policy()).observationAgeMax : lease
    }

    private static func replacing(
        in earlier: [UnheededView], by news: [UnheededView], of report: GroupsReport
    ) -> [UnheededView] {
        let others = earlier.filter { $0.observer.node != report.observer.node }
        let unmentioned = earlier.filter { view in
            view.observer == report.observer
                && !report.groups.contains { $0.group == view.report.group }
        }
        return others + (news + unmentioned).prefix(unheededMax)
    }

    /// Whether a confirmed view differs from the recorded group.
    ///
    /// - Parameter isDeferred: whether disks and settings count, too. Otherwise their fact is on its way.
    private func differs(
        _ entry: borrowing GroupReport, by observer: NodeIdentity, _ isDeferred: Bool,
        _ next: inout Int
    ) -> Bool {
        guard let place = groups.place(holding: entry.group, next: &next) else {
            return isUnvouched(entry, by: observer)
        }
        return groups.look(at: place) { known in
            guard let view = entry.view, let old = known.configuration else {
                return isUnvouched(entry, by: observer)
            }
            if known.leader != observer.node || known.term != entry.term { return true }
            if view.version < old.version || !old.hasSameNodesAndRoles(as: view) { return true }
            return isDeferred
                && (!old.agrees(with: view.members.map(\.member)) || old.pending != view.pending
                    || entry.incarnation ?? known.incarnation != known.incarnation
                    || entry.replicas != known.ownReplicas)
        }
    }

    private func isUnvouched(_ entry: borrowing GroupReport, by observer: NodeIdentity) -> Bool {
        groups.look(entry.group) { $0.configuration == nil } ?? true
            && !isMember(observer.node) && !speaker(observer).mayBringGroups
    }

    private func predatesBreakInHistory(of group: GroupID, _ said: Timestamp?) -> Bool {
        guard let said else { return false }
        return breaks.contains { $0.group == group && said <= $0.at }
    }
}

extension GroupState.Configuration {
    /// Whether the view has the same nodes in the same roles. Every heartbeat asks this, so it makes no list.
    fileprivate func hasSameNodesAndRoles(as view: borrowing LeaderView) -> Bool {
        view.members.count == members.count
            && view.members.allSatisfy { seen in
                members.contains { $0.node == seen.member.node && $0.role == seen.member.role }
            }
    }
}

extension UnheededView {
    /// When this view began, if the next report continues it: with the same term and members, and no older version.
    /// Nil otherwise, so that a series of changes does not count as one lasting view.
    fileprivate func beginning(ifContinuedBy next: borrowing GroupReport) -> Timestamp? {
        guard report.term == next.term, let old = report.view, let new = next.view,
            old.members.map(\.member) == new.members.map(\.member), old.version <= new.version
        else { return nil }
        return since
    }
}
