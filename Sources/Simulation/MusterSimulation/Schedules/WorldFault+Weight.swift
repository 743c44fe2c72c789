internal import MusterModel

// Faults are chosen with weights, so that rare combinations occur more often: a kind of fault that
// was rarely applied in the current situation is preferred, more schedules may contain it, and
// faults follow each other faster in rare situations. The weights are constants that were derived
// from 1,500 ordinary and 300 rough schedules without weights, so a schedule depends only on its
// seed.

extension WorldFault.Kind {
    func weight(_ situations: [WorldSituation]) -> Int {
        let digits = Array(weights.utf8)
        let all = WorldSituation.allCases
        return situations.compactMap { situation in
            all.firstIndex(of: situation).map { Int(digits[$0]) - 48 }
        }.max() ?? 1
    }

    /// In how many of a thousand schedules with weighted kinds it may occur: from 100 for kinds
    /// that were applied in nearly every situation to 600 for those that hardly were, 340 on
    /// average.
    var rarity: Int { 25 * (weights.utf8.reduce(0) { $0 + Int($1) - 48 } - 15) }

    /// One digit for each situation, in order: 1 if the fault was applied there at least 60 times,
    /// 2 from 25 times, 4 from 10 times, and 8 otherwise.
    private var weights: String {
        switch self {
        case .managerCrash: "11122448221"
        case .managerPause: "11121828421"
        case .managerCut: "11122428421"
        case .journalLag: "11121444221"
        case .ownershipOverlap: "11122818222"
        case .producerReplaced: "11121488412"
        case .nodeCrash: "11111424211"
        case .nodePause: "11121428822"
        case .nodeCut: "11122484221"
        case .partition: "11121824221"
        case .diskLost: "11121814411"
        case .agentCrash: "11121848421"
        case .agentCut: "11111244211"
        case .oldIncarnation: "11222848821"
        case .logAway: "11111428212"
        case .massOutage: "11122888221"
        case .drift: "11122428421"
        case .hostileBytes: "11121448411"
        case .staleObservation: "11122428822"
        case .duplicatedInput: "11222484222"
        case .clockLeap, .logShortened, .clockBack, .wrongServer, .otherCluster, .lateFollowers,
            .serverStop, .strayCluster, .groupRecreated, .diskCopied, .diskSwapped:
            "00000000000"
        }
    }
}

extension WorldSituation {
    /// Whether few schedules reach the situation.
    var isRare: Bool {
        switch self {
        case .removing, .replacing, .transferring, .inDoubt, .removalDue: true
        case .quiet, .joining, .copying, .catchingUp, .promoting, .takingOver: false
        }
    }
}
