package import MusterModel
internal import MusterWire

/// Shortens the reports of a node with many groups. A group without news is repeated from a report that the
/// log has acknowledged.
package struct ReportRepeater: Sendable {
    /// What the members view says of the manager; nil if that does not read repetitions.
    package private(set) var listener: UInt64?
    /// The reports that were sent, by their marks.
    private var bases = SortedMap<UInt64, Base>()
    /// Where each group stands in the newest acknowledged report about it.
    private var places: [GroupID: (mark: UInt64, index: Int)] = [:]
    private var lastMark: UInt64

    private struct Base: Sendable {
        let observer: NodeIdentity
        let groups: [GroupReport]
        let sent: Duration
    }

    /// - Parameter boot: keeps the marks of two processes on copies of one disk apart.
    package init(boot: BootID) { lastMark = (boot.high ^ boot.low) % (1 << 40) }

    /// Takes note of the manager. Another one knows no earlier report.
    package mutating func follow(_ listener: UInt64?) {
        if listener == self.listener { return }
        (self.listener, bases, places) = (listener, SortedMap(), [:])
    }

    /// The log has the report with this mark.
    package mutating func acknowledge(_ mark: UInt64) {
        for (index, entry) in (bases[mark]?.groups ?? []).enumerated()
        where places[entry.group].map({ $0.mark < mark }) ?? true {
            places[entry.group] = (mark, index)
        }
    }

    /// The reports that say all this about the groups. Each fits into an input.
    package mutating func reports(
        about groups: [GroupReport], by observer: NodeIdentity, now: Duration
    ) -> [GroupsReport] {
        guard listener != nil else { return GroupsReport.parts(of: groups, by: observer) }
        forget { $0.observer != observer || now - $0.sent >= RepeatedReport.period }
        var differences = SortedMap<UInt64, [[Int64]?]>()
        let news = groups.filter { entry in
            guard let (mark, index) = places[entry.group], let base = bases[mark],
                let found = entry.differences(from: base.groups[index])
            else { return true }
            differences.update(mark, default: base.groups.map { _ in nil }) { $0[index] = found }
            return false
        }
        var reports = GroupsReport.parts(of: news, by: observer)
        for index in reports.indices {
            lastMark += 1
            reports[index].mark = lastMark
            bases[lastMark] = Base(observer: observer, groups: reports[index].groups, sent: now)
        }
        let repeated = differences.map { RepeatedReport(mark: $0.key, $0.value) }
        return reports
            + repeated.inputParts(size: { $0.changes.utf8.count + 64 }).map { part in
                var report = GroupsReport(observer: observer, groups: [])
                report.repeated = part
                return report
            }
    }

    private mutating func forget(where isOver: (Base) -> Bool) {
        let over = bases.filter { isOver($0.value) }.map(\.key)
        if over.isEmpty { return }
        for mark in over { bases[mark] = nil }
        places = places.filter { [bases] in bases.place(holding: $0.value.mark) != nil }
    }
}

extension GroupsReport {
    /// Reports about the groups, in order, that fit into an input each.
    static func parts(of groups: [GroupReport], by observer: NodeIdentity) -> [GroupsReport] {
        groups.inputParts(size: \.bytesMax).map { GroupsReport(observer: observer, groups: $0) }
    }
}

extension Array {
    fileprivate func inputParts(size: (Element) -> Int) -> [[Element]] {
        var parts: [[Element]] = []
        var room = 0
        for element in self {
            if size(element) > room {
                parts.append([])
                room = CloudEvent.inputBytesMax - 4096
            }
            parts[parts.count - 1].append(element)
            room -= size(element)
        }
        return parts
    }
}

extension GroupReport {
    /// At least the size of its JSON form, in which each character of a name may be escaped.
    fileprivate var bytesMax: Int {
        func size(_ name: some Name) -> Int { 2 * name.text.utf8.count }
        let own = 400 + size(group) + (leader.map(size) ?? 0) + (incarnation.map(size) ?? 0)
        return (view?.members ?? []).reduce(own) { $0 + 160 + size($1.member.node) }
    }
}
