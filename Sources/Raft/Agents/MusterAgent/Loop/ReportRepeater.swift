package import MusterModel
internal import MusterWire

/// Shortens the reports of a node with many groups.
///
/// Each full report gets a number, its *mark*. Once the log has acknowledged that report, later
/// reports about its unchanged groups state only the mark and the differences of their numbers.
package struct ReportRepeater: Sendable {
    /// Identifies the manager's current ownership of the cluster; nil if the manager reads only
    /// full reports.
    package private(set) var listener: UInt64?
    /// The reports that were sent, by their marks.
    private var fullReports = SortedMap<UInt64, FullReport>()
    /// Where each group stands in the newest acknowledged report about it.
    private var newestEntries: [GroupID: (mark: UInt64, index: Int)] = [:]
    private var lastMark: UInt64

    private struct FullReport: Sendable {
        let observer: NodeIdentity
        let groups: [GroupReport]
        let sent: Duration
    }

    /// - Parameter boot: keeps the marks of two processes on copies of one disk apart.
    package init(boot: BootID) { lastMark = (boot.high ^ boot.low) % (1 << 40) }

    /// Forgets all reports when the listener changes, because a manager knows none of them after a
    /// takeover.
    package mutating func follow(_ listener: UInt64?) {
        if listener == self.listener { return }
        (self.listener, fullReports, newestEntries) = (listener, SortedMap(), [:])
    }

    /// The log has the report with this mark.
    package mutating func acknowledge(_ mark: UInt64) {
        for (index, entry) in (fullReports[mark]?.groups ?? []).enumerated()
        where newestEntries[entry.group].map({ $0.mark < mark }) ?? true {
            newestEntries[entry.group] = (mark, index)
        }
    }

    /// Encodes the groups as full reports and as differences. Each returned report fits into an
    /// input.
    package mutating func reports(
        about groups: [GroupReport], by observer: NodeIdentity, now: Duration
    ) -> [GroupsReport] {
        guard listener != nil else { return GroupsReport.parts(of: groups, by: observer) }
        forget { $0.observer != observer || now - $0.sent >= RepeatedReport.period }
        var differences = SortedMap<UInt64, [[Int64]?]>()
        let reportedInFull = groups.filter { entry in
            guard let (mark, index) = newestEntries[entry.group], let base = fullReports[mark],
                let found = entry.differences(from: base.groups[index])
            else { return true }
            differences.update(mark, default: base.groups.map { _ in nil }) { $0[index] = found }
            return false
        }
        var reports = GroupsReport.parts(of: reportedInFull, by: observer)
        for index in reports.indices {
            lastMark += 1
            reports[index].mark = lastMark
            fullReports[lastMark] = FullReport(
                observer: observer, groups: reports[index].groups, sent: now)
        }
        let repeated = differences.map { RepeatedReport(mark: $0.key, $0.value) }
        return reports
            + repeated.splitToFitInputs(size: { $0.changes.utf8.count + 64 }).map { part in
                var report = GroupsReport(observer: observer, groups: [])
                report.repeated = part
                return report
            }
    }

    private mutating func forget(where isExpired: (FullReport) -> Bool) {
        let expired = fullReports.filter { isExpired($0.value) }.map(\.key)
        if expired.isEmpty { return }
        for mark in expired { fullReports[mark] = nil }
        newestEntries = newestEntries.filter { [fullReports] in
            fullReports.place(holding: $0.value.mark) != nil
        }
    }
}

extension GroupsReport {
    /// Reports about the groups, in order, that fit into an input each.
    static func parts(of groups: [GroupReport], by observer: NodeIdentity) -> [GroupsReport] {
        groups.splitToFitInputs(size: \.bytesMax).map {
            GroupsReport(observer: observer, groups: $0)
        }
    }
}

extension Array {
    fileprivate func splitToFitInputs(size: (Element) -> Int) -> [[Element]] {
        var parts: [[Element]] = []
        var bytesLeft = 0
        for element in self {
            if size(element) > bytesLeft {
                parts.append([])
                bytesLeft = CloudEvent.inputBytesMax - 4096
            }
            parts[parts.count - 1].append(element)
            bytesLeft -= size(element)
        }
        return parts
    }
}

extension GroupReport {
    /// An upper bound of the report's size as JSON, in which each character of a name may be
    /// escaped.
    fileprivate var bytesMax: Int {
        func size(_ name: some Name) -> Int { 2 * name.text.utf8.count }
        let own = 400 + size(group) + (leader.map(size) ?? 0) + (incarnation.map(size) ?? 0)
        return (view?.members ?? []).reduce(own) { $0 + 160 + size($1.member.node) }
    }
}
