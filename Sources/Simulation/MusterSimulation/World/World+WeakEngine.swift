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

    /// Makes the new servers voters that have reached their leader.
    mutating func admitStarted(in group: GroupID) {
        guard options.capabilities.votesOnStart else { return }
        for (node, disk) in running(group) {
            guard let index = machineIndex(of: node), nodes[index].joining[group] == disk.store
            else {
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
