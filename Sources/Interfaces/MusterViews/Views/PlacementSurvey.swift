internal import MusterCommandLine
package import MusterCore
package import MusterModel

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
    /// The number of moves that count against `--moves-max`.
    private var copying = 0
    /// The groups whose moves have not begun their copy.
    package private(set) var queued: Set<GroupID> = []

    /// - Parameter named: the cluster that suggested commands name; nil: none.
    package init(_ state: ClusterState, at now: Timestamp, named: ClusterID? = nil) {
        self.state = state
        self.now = now
        self.named = named
        placement = state.placement(at: now)
        moves = state.movesByGroup
        zoneNames = Set(placement.hosts.values.map(\.zone)).sorted()
        for (group, move) in moves {
            if let node = move.newNode { traffic[node, default: Traffic()].coming += 1 }
            if let node = move.oldNode { traffic[node, default: Traffic()].going += 1 }
            if state.seats.isCopyWaiting(in: group) {
                queued.insert(group)
            } else if state.seats.of(.move(group)).contains(where: \.step.name.isEntry) {
                copying += 1
            }
        }
    }

    /// The zones by name; empty if no node has one.
    package var zones: [ZoneView] {
        var crowded: [String: Int] = [:]
        for group in state.groups.values {
            if let zone = state.indispensableZone(of: group.voters) {
                crowded[zone, default: 0] += 1
            }
        }
        return zoneNames.filter { !$0.isEmpty }.map { zone in
            let hosts = placement.hosts.values.filter { $0.zone == zone }
            return ZoneView(
                zone: zone, nodes: hosts.count, replicas: hosts.reduce(0) { $0 + $1.replicas },
                leads: hosts.reduce(0) { $0 + $1.leads }, crowded: crowded[zone] ?? 0)
        }
    }

    /// The current step of the group's move; nil if it has none.
    package func step(in group: GroupID) -> Step? {
        state.progress(of: .move(group))?.steps.values.first
    }

    /// What a step of the group's move waits for; nil if it works.
    package func obstacle(of step: Step?, in group: GroupID) -> String? {
        let most = Int(state.policy?.movesMax ?? 0)
        if queued.contains(group), copying >= most {
            return "its turn: \(copying) of \(most) allowed copies are in progress (--moves-max)"
        }
        if let blocked = step?.blocked { return Messages.sentence(blocked) }
        if let step, step.attempt > 1, step.outstanding == nil, now < step.notBefore {
            return "attempt \(step.attempt) at \(Messages.moment(step.notBefore))"
        }
        return queued.contains(group) ? "the next decision of a manager" : nil
    }

    /// Why automation starts no moves; nil if it does.
    var standstill: String? {
        if let guarded = state.guarded {
            return "no move starts while removals are suspended: \(Messages.sentence(guarded))"
        }
        if let pause = state.pause, now < pause.until {
            return "automation is paused until \(Messages.moment(pause.until)); "
                + "`\(CommandText(.resume, of: named))` ends the pause"
        }
        let place = "`\(CommandText(.place, of: named))` starts the moves"
        switch state.policy?.placement {
        case .act, nil: return nil
        case .observe: return "the mode of placement is observe; \(place)"
        case .propose:
            let open = state.proposals.first { $0.rule == .placement && $0.withheld == nil }
            guard let open else { return "the mode of placement is propose; \(place)" }
            return "the moves wait for an approval; "
                + "`\(CommandText(.approve(open.id), of: named))` starts them"
        }
    }

    /// Why a node gets no replicas now, as a sentence; nil if it can get some, or was removed.
    func unavailability(of node: NodeID) -> String? {
        if placement.hosts[node] == nil {
            return state.membership(of: node) == .removed ? nil : "\(node.text) is no member yet"
        }
        guard let host = placement.hosts[node], !host.takes, let known = state.nodes[node] else {
            return nil
        }
        let why =
            if known.drained != nil {
                "is drained"
            } else if known.liveness != .up {
                "is \(known.liveness.rawValue)"
            } else if known.role != .voter {
                "has the role \(known.role.rawValue)"
            } else if known.regressed != nil {
                "has lost entries"
            } else if !host.keeps {
                "is leaving"
            } else if state.isHeld(node, at: now) {
                "is held"
            } else if state.isDamped(node, at: now) {
                "has lost contact too often"
            } else if known.stopAnnounced {
                "has announced its stop"
            } else if known.conflict != nil {
                "runs twice"
            } else if known.problems.contains(where: \.code.isTrouble) {
                "reports a problem"
            } else {
                "has the data of another cluster"
            }
        return "\(node.text) \(why)"
    }

    /// The first three items, and the number of the others.
    static func brief(_ items: [String]) -> String {
        items.prefix(3).joined(separator: ", ")
            + (items.count > 3 ? ", and \(items.count - 3) more" : "")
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
