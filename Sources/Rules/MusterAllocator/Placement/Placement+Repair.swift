package import MusterModel
internal import MusterState

extension Placement {
    /// The most useful change of a group that lacks a replica, has a lost one or too many; nil if there
    /// is none.
    ///
    /// - Parameters:
    ///   - replicaNodes: the nodes that have its replicas, in order.
    ///   - replicas: how many it should have.
    ///   - learner: a node that has a part of the data already, and gets the next replica.
    ///   - unableToVote: the members that cannot vote.
    package func repair(
        _ replicaNodes: [NodeID], to replicas: Int, with learner: NodeID? = nil,
        _ demand: Demand = Demand(), unableToVote: [NodeID] = []
    ) -> Choice? {
        func canVote(_ node: NodeID) -> Bool {
            hosts[node]?.isUp != false && !unableToVote.contains(node)
        }
        // Members that cannot vote leave first.
        let lost =
            replicaNodes.first { !keeps($0) && !canVote($0) } ?? replicaNodes.first { !keeps($0) }
        let kept = replicaNodes.count { keeps($0) }
        if kept < replicas {
            // A member that can still vote leaves when the group has enough others.
            let isNeeded = replicaNodes.count < replicas && lost.map(canVote) ?? false
            let old = isNeeded ? nil : lost
            let rest = replicaNodes.filter { $0 != old }
            let new = learner ?? target(beside: rest, to: replicaNodes, demand)
            if let new {
                return Choice(old: old, new: new, why: lost == nil ? .missing : .lost)
            }
            // A lost replica stays a member if no node can take its place: its node may return.
            guard let lost, hosts[lost]?.isGivenUp ?? false, replicaNodes.count > 1 else {
                return nil
            }
            return Choice(old: lost, new: nil, why: .lost)
        }
        if let lost { return Choice(old: lost, new: nil, why: .lost) }
        guard replicaNodes.count > replicas, let worst = replicaToRemove(replicaNodes) else {
            return nil
        }
        return Choice(old: worst, new: nil, why: .surplus)
    }

    /// The change for a member whose node has a new disk. It gets its replica again, unless that has
    /// failed or the disk is too small. Nil if no node can take it now.
    func repair(
        _ replicaNodes: [NodeID], returning node: NodeID, with learner: NodeID?, _ demand: Demand
    )
        -> Choice?
    {
        let others = replicaNodes.filter { $0 != node }
        let isAble = hosts.look(node) { $0.accepts(bytes: demand.bytes) } ?? false
        let new =
            isAble && !demand.tried.contains(node)
            ? node : target(beside: others, to: others, demand)
        return (new ?? learner).map { Choice(old: node, new: $0, why: .lost) }
    }

    /// The target of a repair. It prefers trusted nodes, then nodes that are due a trial, and then nodes that have
    /// failed for this group.
    private func target(beside rest: [NodeID], to replicaNodes: [NodeID], _ demand: Demand)
        -> NodeID?
    {
        newcomer(beside: rest, to: replicaNodes, demand) { node, host in
            demand.tried.firstIndex(of: node).map { $0 + 2 } ?? (host.trust == .full ? 0 : 1)
        }
    }

    /// The replica that the group should lose. A node that cannot vote goes first, then one that takes no replicas,
    /// then one in a crowded zone.
    private func replicaToRemove(_ replicaNodes: [NodeID]) -> NodeID? {
        let zones = replicaNodes.map(zone)
        func rank(_ node: NodeID) -> (Int, Int, Int, NodeID) {
            let zone = zone(of: node)
            let doubt = hosts.look(node) { $0.takes ? 0 : $0.isUp ? 1 : 2 } ?? 2
            return (doubt, zones.count { $0 == zone }, excess(of: node), node)
        }
        return replicaNodes.max { rank($0) < rank($1) }
    }
}
