internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// An engine that cannot report everything that Raft knows.
struct WeakEngine {
    let missing: MissingEvidence
    /// Whether it says of each member only that it is current or not, without indexes.
    let judgesMembers: Bool

    /// The report as a hook of this engine prints it.
    func weakened(_ report: GroupReport) -> GroupReport {
        if missing.isEmpty { return report }
        let hasIndexes = !missing[.progress] && !judgesMembers
        var stated = StatedReport.zero
        (stated.plain, stated.term) = (report, missing[.term] ? nil : report.term)
        (stated.plain.view, stated.plain.applied) = (nil, hasIndexes ? report.applied : nil)
        guard let whole = report.view else { return stated.report }
        var view = StatedReport.View.zero
        (view.confirmed, view.pending, view.firstIndex) = (
            whole.confirmed, whole.pending, whole.firstIndex
        )
        if !missing[.changePermitted] { view.changePermitted = whole.changePermitted }
        if !missing[.version] { view.version = whole.version }
        if !missing[.commit], hasIndexes { view.commit = whole.commit }
        view.members = whole.members.map { known in
            var member = StatedMember.zero
            member.seen = known
            if judgesMembers {
                member.seen.isCurrent = known.match.map { $0 >= whole.commit } ?? false
            }
            if missing[.match] || !hasIndexes { member.seen.match = nil }
            if missing[.contactAge] { member.seen.contactAge = nil }
            return member
        }
        stated.view = view
        return stated.report
    }

}
