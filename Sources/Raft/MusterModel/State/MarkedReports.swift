/// The recent reports that their agents may repeat.
package struct MarkedReports: Hashable, Sendable {
    /// The oldest first.
    private var reports = SortedMap<NodeID, [Marked]>()

    /// When the reports of silent nodes were last dropped.
    private var swept = Timestamp.zero

    private struct Marked: Hashable, Sendable {
        let observer: NodeIdentity
        let mark: UInt64
        let appended: Timestamp
        let groups: [GroupReport]
    }

    /// How many reports of one node are kept.
    private static let countMax = 1024

    package init() {}

    /// Remembers a report from the topic `heartbeats` if it has a mark.
    package mutating func note(_ report: GroupsReport, at appended: Timestamp) {
        guard let mark = report.mark else { return }
        let (observer, oldest) = (report.observer, appended - RepeatedReport.period * 2)
        if swept < oldest {
            swept = appended
            for (node, known) in reports where known.allSatisfy({ $0.appended < oldest }) {
                reports[node] = nil
            }
        }
        reports.update(observer.node, default: []) { known in
            known.removeAll { $0.appended < oldest || $0.mark == mark && $0.observer == observer }
            if known.count == Self.countMax { known.removeFirst() }
            known.append(
                Marked(observer: observer, mark: mark, appended: appended, groups: report.groups))
        }
    }

    /// The same, and returns the report with the groups that it repeats, in order.
    package mutating func complete(_ report: GroupsReport, at appended: Timestamp) -> GroupsReport {
        note(report, at: appended)
        guard !report.repeated.isEmpty, let known = reports[report.observer.node] else {
            return report
        }
        var (whole, last): (GroupsReport, UInt64?) = (report, nil)
        for each in report.repeated where last.map({ $0 < each.mark }) ?? true {
            last = each.mark
            let earlier = known.last { $0.mark == each.mark && $0.observer == report.observer }
            if let earlier { each.expand(earlier.groups, into: &whole.groups) }
        }
        whole.repeated = []
        if !Self.isInOrder(whole.groups.span) {
            let groups = whole.groups
            let names = groups.map(\.group)
            whole.groups = names.indices.sorted { names[$0] < names[$1] }.map { groups[$0] }
        }
        return whole
    }

    private static func isInOrder(_ groups: Span<GroupReport>) -> Bool {
        for index in groups.indices.dropFirst() where groups[index].group < groups[index - 1].group
        {
            return false
        }
        return true
    }
}
