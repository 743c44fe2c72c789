internal import MusterFleet
internal import MusterModel

/// What really runs in a world at one moment. Muster's own beliefs play no part in it.
struct Machines {
    let nodes: [SimulatedMachine]
    let groups: SortedMap<GroupID, SimulatedGroup>
    let now: Timestamp

    func machineIndex(of node: NodeID) -> Int? { nodes.firstIndex { $0.identity.node == node } }

    /// In a network partition, these are the servers where the group continues.
    func running(_ group: GroupID) -> SimulatedGroup.Disks {
        var result = SimulatedGroup.Disks()
        let sides = mainSides(of: group)
        for node in nodes where node.isUp && node.pausedUntil <= now && !isCut(node, sides) {
            if let server = node.servers[group], server.isRunning {
                result[node.identity.node] = SimulatedGroup.Disk(
                    store: node.identity.store, last: server.log ?? 0, term: server.term)
            }
        }
        return result
    }

    func isCut(_ node: SimulatedMachine, _ sides: UInt8) -> Bool {
        node.peerCutUntil > now || node.sides & sides == 0
    }

    /// The sides of a network partition on which the group continues: those of its leader if a
    /// majority of the voters runs there, otherwise those of the voter that reaches the most
    /// others.
    func mainSides(of group: GroupID) -> UInt8 {
        guard nodes.contains(where: { $0.sides != 1 }), let model = groups[group] else { return 1 }
        let voters = nodes.filter { node in
            node.isUp && node.servers[group]?.isRunning == true
                && model.latest[node.identity.node]?.role == .voter
        }
        func reached(_ sides: UInt8) -> Int { voters.count { $0.sides & sides != 0 } }
        let leader = voters.first { $0.identity.node == model.leader }
        if let leader, reached(leader.sides) >= model.quorum { return leader.sides }
        var best: UInt8 = 1
        for sides: UInt8 in 2...4 where voters.contains(where: { $0.sides == sides }) {
            if reached(sides) > reached(best) { best = sides }
        }
        return best
    }

}
