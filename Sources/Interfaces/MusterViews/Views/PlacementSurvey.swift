package import MusterAllocator
internal import MusterCommandLine
internal import MusterCore
package import MusterFindings
package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Where the replicas of a cluster are, and why some are not where they should be. `muster
/// placement` and the metrics both show it.
package struct PlacementSurvey {
    /// The replicas that are on their way to a node and from it.
    package struct Traffic {
        package var coming = 0
        package var going = 0
    }

    package let state: ClusterState
    package let placement: Placement
    package let moves: [(group: GroupID, move: Move)]
    package private(set) var traffic: [NodeID: Traffic] = [:]
    let now: Timestamp
    /// The cluster that suggested commands name; nil: none.
    let named: ClusterID?
    let zoneNames: [String]
    let verdicts: ClusterVerdicts
    let words: WaitWords
    /// The groups whose moves have not begun their copy.
    package private(set) var queued: Set<GroupID> = []

    /// - Parameters:
    ///   - evidence: only the obstacles of moves depend on it.
    ///   - named: the cluster that suggested commands name; nil: none.
    package init(
        _ state: ClusterState, _ evidence: Evidence? = nil, at now: Timestamp,
        named: ClusterID? = nil
    ) {
        verdicts = ClusterSnapshot(state, evidence, now: now).verdicts
        words = WaitWords(state, at: now, named: named)
        self.state = state
        self.now = now
        self.named = named
        placement = state.placement(at: now)
        moves = state.movesByGroup
        zoneNames = Set(placement.hosts.keys.compactMap { state.nodes.look($0) { $0.zone } })
            .sorted()
        for (group, move) in moves {
            if let node = move.newNode { traffic[node, default: Traffic()].coming += 1 }
            if let node = move.oldNode { traffic[node, default: Traffic()].going += 1 }
            if state.seats.isCopyWaiting(in: group) { queued.insert(group) }
        }
    }

    /// The nodes that get no replicas or no leaderships because of their failures.
    package var avoided: [AvoidedNode] { AvoidedNode.all(state, placement) }

    /// The zones by name; empty if no node has one.
    package var zones: [ZoneView] {
        if zoneNames.allSatisfy(\.isEmpty) { return [] }
        var crowded: [String: Int] = [:]
        for group in state.groups.values {
            if let zone = state.zoneCriticalForQuorum(of: group.voters) {
                crowded[zone, default: 0] += 1
            }
        }
        return zoneNames.filter { !$0.isEmpty }.map { zone in
            let hosts = placement.hosts.values.filter { $0.zone == zone }
            return ZoneView(
                zone: zone, nodes: hosts.count, replicas: hosts.reduce(0) { $0 + $1.replicas },
                leads: hosts.reduce(0) { $0 + $1.leaderCount }, crowded: crowded[zone] ?? 0)
        }
    }

    /// The current step of the group's move; nil if it has none.
    package func step(in group: GroupID) -> Step? {
        state.progress(of: .move(group))?.steps.values.first
    }

    /// What the move of the group waits for; nil if a command is in progress, or a manager acts on it.
    package func obstacle(in group: GroupID) -> String? {
        let waits = state.seats.of(.move(group)).compactMap(verdicts.wait(of:))
        // One seat of a replacement waits for the other one.
        guard let wait = waits.first(where: { !$0.isWaitingForSeat }) ?? waits.first else {
            return nil
        }
        if case .command = wait.reason { return nil }
        return explained(wait, words.sentenceWithCode(wait, in: group))
    }

    /// The reason of a wait of placement, with the request that ends it.
    func sentence(_ wait: Wait, in group: GroupID? = nil) -> String {
        explained(wait, words.sentence(wait, in: group))
    }

    private func explained(_ wait: Wait, _ reason: String) -> String {
        switch wait.refusal?.code {
        case .frozen, .blind: return "no move starts while removals are suspended: \(reason)"
        case .paused:
            return "\(reason); `\(CommandText("status", of: named))` shows how to end the pause"
        default: return reason
        }
    }

}

/// A failure domain with its replicas.
package struct ZoneView: ResultObject {
    package let zone: String
    package let nodes: Int
    package let replicas: Int
    package let leads: Int
    package let crowded: Int

    package static let form = ResultForm<ZoneView>([
        .init("zone", "the zone's name") { $0.zone },
        .init("nodes", "number of its nodes") { $0.nodes },
        .init("replicas", "number of wanted replicas on them") { $0.replicas },
        .init("leads", "number of groups that they lead") { $0.leads },
        .init("crowded", "number of groups of three or more voters that stop if the zone fails") {
            $0.crowded
        },
    ])
}
