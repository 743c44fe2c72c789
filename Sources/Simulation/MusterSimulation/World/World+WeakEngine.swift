internal import MusterAgent
internal import MusterCore
internal import MusterFleet
internal import MusterModel
internal import MusterTesting
internal import MusterVerdicts
internal import MusterWire

// Engines that cannot tell everything, or whose servers vote as soon as they run.

extension ScheduleOptions {
    /// Each value is missing in some schedules.
    mutating func makeWeak(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0x3EA4_E461_0000_0029)
        missing.values = MissingEvidence.Value.allCases.filter {
            dice.happens(perMille: $0 == .progress ? 100 : 400)
        }
        judgesMembers = !missing[.progress] && missing[.commit] && dice.happens(perMille: 500)
        if dice.happens(perMille: 300) {
            capabilities = Capabilities(learnersMax: 0)
            capabilities.votesOnStart = dice.happens(perMille: 600)
        }
    }
}

extension World {
    /// The report as a hook of this engine prints it.
    func weakened(_ report: GroupReport) -> GroupReport {
        let missing = options.missing
        if missing.isEmpty { return report }
        let hasIndexes = !missing[.progress] && !options.judgesMembers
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
            if options.judgesMembers {
                member.seen.isCurrent = known.match.map { $0 >= whole.commit } ?? false
            }
            if missing[.match] || !hasIndexes { member.seen.match = nil }
            if missing[.contactAge] { member.seen.contactAge = nil }
            return member
        }
        stated.view = view
        return stated.report
    }

    /// Rule 2.9: makes one of the changes that `muster status` leaves to the tools of an engine that shows no progress.
    ///
    /// - Returns: false if there is none.
    mutating func changeWithOwnTools() -> Bool {
        guard options.missing[.progress] else { return false }
        let refusals = Verdicts(state, heard, at: logNow).concerns.compactMap(\.wait?.refusal)
        for refusal in refusals where refusal.code == .evidenceMissing {
            guard let group = refusal.group, let node = refusal.nodes.first,
                let model = groups[group],
                var member = model.members[node],
                refusal.text == MissingEvidence.Value.progress.rawValue
            else { continue }
            let isDemoted = state.seats[node, group]?.want == .demoted
            let leaves = member.role == .voter && !isDemoted
            member.role = isDemoted ? .learner : .voter
            let hasChanged = with(group) { changed, disks in
                guard model.leader == node else {
                    return changed.change(node, to: leaves ? nil : member, &disks)
                }
                return model.members.keys.contains { $0 != node && changed.transfer(to: $0, disks) }
            }
            guard hasChanged == true else { continue }
            drifted.insert(group)
            return note("uses the tools of an engine that shows no progress")
        }
        return false
    }

    /// Makes the new servers voters that have reached their leader.
    mutating func admitStarted(in group: GroupID) {
        guard options.capabilities.votesOnStart else { return }
        for (node, disk) in running(group) {
            guard let index = place(of: node), nodes[index].joining[group] == disk.store else {
                continue
            }
            if groups[group]?.members[node] != nil { nodes[index].joining[group] = nil }
            guard groups[group]?.members[node] == nil, groups[group]?.latest[node] == nil else {
                continue
            }
            let seat = SimulatedGroup.Seat(store: disk.store, role: .voter)
            _ = with(group) { $0.change(node, to: seat, &$1) }
        }
    }
}
