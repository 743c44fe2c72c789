internal import MusterModel
internal import MusterTesting

extension ScheduleOptions {
    /// Plans servers that stop beside their agents, and with them either stray clusters or groups that
    /// are created again. They have their own random numbers.
    mutating func planHistories(_ seed: UInt64, perMille: Int, isRough: Bool) {
        var dice = SeededGenerator(seed: seed ^ 0x4157_0215_0000_0060)
        // Whoever accepts the identity of another cluster makes Muster believe the next view.
        guard dice.happens(perMille: perMille),
            !planned.contains(where: { $0.kind == .otherCluster })
        else { return }
        calmAfter = max(calmAfter, .seconds(12))
        let last = calmAfter.milliseconds
        func plan(_ kind: WorldFault.Kind, from first: Int64) -> [WorldFault] {
            (0...dice.pick(3)).map { _ in
                WorldFault(
                    kind: kind, victim: dice.pick(60), after: dice.time(first, last),
                    length: dice.time(1000, 9000))
            }
        }
        planned += plan(.serverStop, from: 1500)
        let isStray = dice.happens(perMille: 500)
        var others = plan(isStray ? .strayCluster : .groupRecreated, from: isStray ? 6000 : 4000)
        for index in others.indices where isStray {
            // Its agent needs some time to start and to report.
            others[index].length += .seconds(5)
            calmAfter = max(calmAfter, others[index].after + .seconds(8))
        }
        statesIncarnations = !isStray && (dice.happens(perMille: 600) || isRough)
        if !isStray && !statesIncarnations { keepReportsInOrder() }
        planned += others
    }

    /// Without incarnations, nobody can tell a late report about a deleted group from one about its
    /// successor. So these schedules have no faults that delay or repeat reports.
    private mutating func keepReportsInOrder() {
        let harmless: [WorldFault.Kind] = [
            .managerCrash, .managerPause, .managerCut, .journalLag, .ownershipOverlap,
            .producerReplaced, .nodeCrash, .nodeCut, .partition, .agentCrash, .drift, .serverStop,
        ]
        faults.removeAll { !harmless.contains($0) }
        planned.removeAll { !harmless.contains($0.kind) }
        (appendFaults, outage) = (0, nil)
        // People and faults always need a group to choose.
        groups = max(groups, 2)
    }
}
