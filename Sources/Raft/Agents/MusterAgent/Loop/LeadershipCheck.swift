package import MusterModel
package import MusterWire

/// Does the manager know the groups that this node leads as they really are?
///
/// A late deletion or a late report of a former leader can displace this node's report. So the node
/// regularly compares each leadership that a majority has confirmed with the members view: leader,
/// term, incarnation and members.
///
/// Example: a group keeps differing. It is reported again after 2, 4, 8 and 16 comparisons. The
/// first mismatch never counts, because the members view may just be late. The pauses double,
/// because the manager may have a reason to reject the report.
package struct LeadershipCheck: Sendable {
    private var consecutiveMismatches = SortedMap<GroupID, Int>()
    private var nextComparisonAt: Duration = .zero

    package init() {}

    /// Compares the leaderships if that is due; returns no groups otherwise.
    package mutating func groupsToReportAgain(
        in observation: NodeObservation, ownRecord record: MemberRecord, _ view: MembersView,
        now: Duration
    ) -> [GroupID] {
        guard now >= nextComparisonAt else { return [] }
        nextComparisonAt = now + FactOutbox.appendDelayMax
        let known = Dictionary(record.groups.map { ($0.group, $0) }) { first, _ in first }
        let members = view.knownMembers(ofGroupsLedIn: observation)
        let earlier = consecutiveMismatches
        consecutiveMismatches = SortedMap()
        for entry in observation.groups
        where entry.state == .leader && entry.view?.confirmed == true {
            if known[entry.group]?.isLeadership(of: entry) == true,
                view.agrees(
                    entry.view?.members.map(\.member) ?? [], with: members[entry.group] ?? [])
            {
                continue
            }
            consecutiveMismatches[entry.group] = (earlier[entry.group] ?? 0) + 1
        }
        return consecutiveMismatches.filter { $0.value > 1 && $0.value.nonzeroBitCount == 1 }.map(
            \.key)
    }
}

extension MembersView {
    fileprivate func knownMembers(ofGroupsLedIn observation: NodeObservation) -> [GroupID: [Member]]
    {
        var members: [GroupID: [Member]] = [:]
        for entry in observation.groups where entry.state == .leader { members[entry.group] = [] }
        if members.isEmpty { return members }
        for (node, record) in records {
            for entry in record.groups {
                guard let role = entry.role else { continue }
                let store = entry.store ?? record.store
                members[entry.group]?.append(Member(node: node, store: store, role: role))
            }
        }
        return members
    }

    /// Compares two lists of members. A node that was never announced has no record, and is left
    /// out.
    fileprivate func agrees(_ observed: [Member], with known: [Member]) -> Bool {
        let announced = observed.filter { records[$0.node] != nil }
        return announced.count == known.count
            && announced.allSatisfy { member in
                known.contains {
                    $0.node == member.node && $0.role == member.role
                        && (member.store == nil || member.store == $0.store)
                }
            }
    }
}

extension MemberRecord.GroupEntry {
    /// Whether this entry shows the reported leadership. Managers of earlier releases publish no
    /// term.
    fileprivate func isLeadership(of report: GroupReport) -> Bool {
        guard let term else { return leader }
        return term == report.term && (report.incarnation ?? incarnation) == incarnation
    }
}
