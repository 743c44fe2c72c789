internal import MusterModel
internal import MusterTesting

/// The nodes of a schedule that are half broken until the faults stop.
package struct BadNodes: Sendable {
    /// How a node is half broken.
    package enum Defect: String, CaseIterable, Sendable {
        /// Every command that would give it a replica fails.
        case rejects
        /// Its learners get nothing.
        case stalls
        /// Its learners get entries more slowly than clients write them.
        case slow
        /// It loses each leadership after a moment.
        case shaky
        /// Its disk has no room for a replica.
        case full
        /// Its disk is so full that replicas have to leave.
        case overfull

        /// Whether only a failed copy shows it.
        var spoilsCopies: Bool { self == .rejects || self == .stalls || self == .slow }
    }

    /// By the index of the node.
    var defects = SortedMap<Int, Defect>()
    /// The death of a node, if it is the only fault. Then its repair has to end within a bound.
    var death: WorldFault?

    var told: String {
        "bad nodes " + defects.map { "n\($0.key + 1) \($0.value)" }.joined(separator: " ")
    }
}

extension ScheduleOptions {
    /// Adds bad nodes to a placed schedule. In half of them, the only other fault is the death of one node.
    ///
    /// - Parameter mayBeAlone: false if another mode adds faults or takes evidence away. No bound holds for a repair then.
    mutating func addBadNodes(_ seed: UInt64, mayBeAlone: Bool) {
        var dice = SeededGenerator(seed: seed ^ 0xBAD0_0DE5_0000_0040)
        var candidates = Array(0..<nodes)
        if dice.happens(perMille: 500), mayBeAlone {
            makeCalm()
            // Two bad nodes leave a good target for each group.
            rates += Array(repeating: 1000, count: max(0, 6 - nodes))
            (nodes, founders, replicas, groups, zonesChange) = (6, 3, 3, 3 + dice.pick(3), false)
            candidates = Array(0..<nodes)
            bad.death = WorldFault(
                kind: .nodeCrash, victim: candidates.remove(at: dice.pick(nodes)),
                after: dice.time(10_000, 20_000), length: .seconds(3600))
        }
        for _ in 0..<dice.one(of: [0, 1, 1, 2, 2, 2]) {
            bad.defects[candidates.remove(at: dice.pick(candidates.count))] = dice.one(
                of: BadNodes.Defect.allCases)
        }
        guard let death = bad.death else {
            calmAfter = max(calmAfter, dice.time(10_000, 45_000))
            faultInterval = max(faultInterval, .seconds(4))
            return
        }
        planned = [death]
        // The faults stop earlier when the repair is done.
        calmAfter = death.after + repairLimit
    }

    /// The node is down and its removal is due. Each place for a copy waits for each bad node once, and is
    /// then used for the groups in turn.
    private var repairLimit: Duration {
        let spoiling = bad.defects.values.count(where: \.spoilsCopies)
        return .seconds(10) + removalDelay + .seconds(25) * spoiling + .seconds(10) * groups
    }
}
