package import MusterModel
internal import MusterState

extension Placement {
    /// A replica that should move because that spreads the zones of the group, or makes the nodes more
    /// even; nil if there is none.
    package func balance(_ replicaNodes: [NodeID], of replicas: Int, _ demand: Demand = Demand())
        -> Choice?
    {
        if replicaNodes.count != replicas || isEven && isSpread(replicaNodes) { return nil }
        var best: (choice: Choice, spread: Int, even: Int)?
        for node in replicaNodes {
            let rest = replicaNodes.filter { $0 != node }
            let new = newcomer(beside: rest, to: replicaNodes, demand) {
                isOpenForBalance($1) ? 0 : nil
            }
            guard let new else { continue }
            let spread = spread(from: node, to: new, beside: rest)
            let even = excess(of: node) - excess(of: new)
            guard spread > 0 || spread == 0 && even > slack * Self.loadOfOneReplica else {
                continue
            }
            if let best, (best.spread, best.even) >= (spread, even) { continue }
            let why: Move.Why = spread > 0 ? .zones : .load
            best = (Choice(old: node, new: new, why: why), spread, even)
        }
        return best?.choice
    }

    /// A replica that should leave a nearly full disk; nil if there is none. No zone gets more crowded
    /// for that.
    func relief(_ replicaNodes: [NodeID], of replicas: Int, _ demand: Demand) -> Choice? {
        guard replicaNodes.count == replicas, demand.bytes > 0 else { return nil }
        for node in replicaNodes where hosts.look(node, { $0.disk?.isNearlyFull }) == true {
            let rest = replicaNodes.filter { $0 != node }
            let new = newcomer(beside: rest, to: replicaNodes, demand) { _, _ in 0 }
            if let new, spread(from: node, to: new, beside: rest) >= 0 {
                return Choice(old: node, new: new, why: .space)
            }
        }
        return nil
    }

    /// How many fewer of the other replicas share the zone of a replica after its move.
    private func spread(from old: NodeID, to new: NodeID, beside rest: [NodeID]) -> Int {
        let (zones, from, to) = (rest.map(zone), zone(of: old), zone(of: new))
        return zones.count { $0 == from } - zones.count { $0 == to }
    }

    /// Whether every replica of the group has a zone of its own.
    private func isSpread(_ replicaNodes: [NodeID]) -> Bool {
        if !hasZones { return true }
        let zones = replicaNodes.map(zone)
        return zones.indices.allSatisfy { !zones[..<$0].contains(zones[$0]) }
    }

    /// Whether no leadership should move, whichever nodes share groups.
    var areLeadersEven: Bool {
        let most = hosts.values.map(\.leads).max() ?? 0
        return !hosts.hasValue { [slack] in $0.takes && most - $0.leads > max(1, slack) }
    }

    /// The voter that should lead the group instead; nil if there is none. It leads fewer groups than
    /// the leader, even after it has taken over this one.
    package func leader(of replicaNodes: [NodeID], insteadOf leader: NodeID) -> NodeID? {
        let ledByLeader = hosts.look(leader) { $0.leads } ?? 0
        let able = replicaNodes.filter { node in
            node != leader && hosts.look(node) { $0.takes && $0.trustToLead.allowsAttempt } ?? false
        }
        func leads(_ node: NodeID) -> Int { hosts.look(node) { $0.leads } ?? 0 }
        guard let best = able.min(by: { (leads($0), $0) < (leads($1), $1) }) else { return nil }
        return ledByLeader - leads(best) > max(1, slack) ? best : nil
    }
}
