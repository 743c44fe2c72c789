package import MusterModel
internal import MusterWire

/// Which observed groups have changed, so that their report must be a fact?
///
/// A manager records leaders and members from facts. So a group is reported as a fact if its
/// `ReportedGroupState` differs from the last fact. Otherwise the report is only evidence.
///
/// Invariant: the last fact about a group in the log eventually shows the present state.
///
/// Example: the append of "term 4" times out, and "term 5" is acknowledged. The first append may
/// still reach the log after the second. So all groups are reported as facts again, once
/// `FactOutbox.appendDelayMax` has passed.
package struct GroupReporter: Sendable {
    /// The last acknowledged fact about each group.
    private var acknowledged = SortedMap<GroupID, ReportedGroupState>()
    /// When all groups are reported as facts again; nil if there is no reason.
    private var reportAllAgainAt: Duration?

    package init() {}

    /// Adds facts about the changed groups to the outbox.
    ///
    /// - Returns: the reports about the unchanged groups.
    package mutating func reportChanges(
        in groups: [GroupReport], by identity: NodeIdentity, now: Duration,
        _ outbox: inout FactOutbox
    ) -> [GroupReport] {
        if let due = reportAllAgainAt, due <= now, !outbox.entries.contains(where: \.isGroupReport)
        {
            reportAllAgainAt = nil
            acknowledged = SortedMap()
        }
        var known = lastReported(including: outbox)
        // The contacts in a report that has waited for the log would look new when it arrives.
        let hasUnsent = outbox.entries.contains { $0.isGroupReport && $0.token == nil }
        if hasUnsent || groups.contains(where: { known[$0.group] != ReportedGroupState($0) }) {
            // The unsent reports are outdated. A failed attempt to send them may still have reached
            // the log, so their groups are reported in any case.
            var uncertain: [GroupID] = []
            for entry in outbox.entries where entry.token == nil {
                if case .groupReport(let state) = entry.kind { uncertain += state.keys }
            }
            outbox.removeUnsent(where: \.isGroupReport)
            known = lastReported(including: outbox)
            for group in uncertain { known[group] = nil }
        }
        let isChanged = groups.map { known[$0.group] != ReportedGroupState($0) }
        // The journal stores the whole input of a decision, so a fact contains only changed groups.
        let changed = zip(groups, isChanged).filter(\.1).map(\.0)
        for report in GroupsReport.parts(of: changed, by: identity) {
            var state = SortedMap<GroupID, ReportedGroupState>()
            for entry in report.groups { state[entry.group] = ReportedGroupState(entry) }
            outbox.add(.groupObserved(report), .groupReport(state))
        }
        return zip(groups, isChanged).filter { !$0.1 }.map(\.0)
    }

    /// Acknowledgements may arrive out of order, so older reports about these groups count no
    /// longer.
    ///
    /// - Parameter index: where the acknowledged report stood in the outbox.
    package mutating func acknowledge(
        _ state: SortedMap<GroupID, ReportedGroupState>, at index: Int, now: Duration,
        _ outbox: inout FactOutbox
    ) {
        for (group, entry) in state { acknowledged[group] = entry }
        if outbox.supersedeReports(about: Set(state.keys), before: index) {
            expectLateReport(now: now)
        }
    }

    /// Notes that an outdated report may still reach the log.
    package mutating func expectLateReport(now: Duration) {
        reportAllAgainAt = now + FactOutbox.appendDelayMax
    }

    /// Plans to report all groups again if the node's record lacks a reported leadership. A manager
    /// forgets all leaders when it accepts the data of another engine cluster. The repetition
    /// waits, because the manager may just not have read the report yet.
    mutating func compareLeaderships(with record: MemberRecord, now: Duration) {
        let known = record.groups.count { $0.leader && acknowledged[$0.group]?.state == .leader }
        if known < acknowledged.values.count(where: { $0.state == .leader }) {
            reportAllAgainAt = reportAllAgainAt ?? now + FactOutbox.appendDelayMax
        }
    }

    /// Rule 1.11: a manager forgets a deleted group, so nothing counts as reported for a new group
    /// of that name.
    mutating func forgetEndedGroups(
        _ ended: Set<GroupID>, now: Duration, _ outbox: inout FactOutbox
    ) {
        if ended.isEmpty { return }
        for group in ended { acknowledged[group] = nil }
        if outbox.supersedeReports(about: ended, before: outbox.entries.count) {
            expectLateReport(now: now)
        }
    }

    /// Makes the next report about the group a fact.
    mutating func forgetReport(about group: GroupID) { acknowledged[group] = nil }

    mutating func forgetAllReports() { acknowledged = SortedMap() }

    private func lastReported(including outbox: FactOutbox) -> SortedMap<
        GroupID, ReportedGroupState
    > {
        var last = acknowledged
        for case .groupReport(let state) in outbox.entries.map(\.kind) {
            for (group, entry) in state { last[group] = entry }
        }
        return last
    }
}

/// The parts of a group's report whose change must be published as a fact.
package struct ReportedGroupState: Hashable, Sendable {
    var state: ServerState
    var leader: NodeID?
    var term: Term
    var members: [Member]
    var pending: Bool
    var replicas: UInt32?
    var isAtMost: Bool
    var incarnation: GroupIncarnation?
    /// A manager accepts a new incarnation of a group only from a view that a majority has
    /// confirmed.
    var provesIncarnation: Bool

    fileprivate init(_ report: GroupReport) {
        state = report.state
        leader = report.leader
        term = report.term
        members = report.view?.members.map(\.member) ?? []
        pending = report.view?.pending ?? false
        replicas = report.replicas
        isAtMost = report.isAtMost
        incarnation = report.incarnation
        provesIncarnation = report.incarnation != nil && report.view?.confirmed == true
    }
}
