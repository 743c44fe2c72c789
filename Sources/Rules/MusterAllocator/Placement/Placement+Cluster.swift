package import MusterModel
internal import MusterState

// How the state of a cluster becomes the plain values of `Placement`.

extension Placement {
    /// The members of the cluster with their loads, as if all moves in progress had succeeded.
    package init(of cluster: ClusterState, at moment: Timestamp) {
        var hosts = SortedMap<NodeID, Host>()
        let policy = cluster.policy ?? Policy()
        for node in cluster.nodes.keys {
            if let host = Host(node, in: cluster, policy, at: moment) {
                _ = hosts.append(node, host)
            }
        }
        for node in cluster.changes.keys where cluster.nodes.place(holding: node) == nil {
            hosts[node] = Host(node, in: cluster, policy, at: moment)
        }
        self.init(hosts: hosts, copiesPerNode: policy.copiesPerNode)
        for seat in cluster.seats.all {
            guard let group = seat.group, cluster.isOpen(seat) else { continue }
            count(seat.node, cluster.gain(of: seat))
            if seat.want == .leader, let old = cluster.groups.look(group, { $0.leader }) ?? nil {
                moveLeader(from: old, to: seat.node)
            }
        }
        for group in cluster.movingGroups {
            guard let (move, bytes) = cluster.groups.look(group, { ($0.move, $0.bytes) }), let move
            else { continue }
            countData(from: cluster.nodeRelieved(by: move), to: move.newNode, bytes: bytes)
        }
        recomputeShares()
    }
}

extension Placement.Host {
    /// One node, without what moves bring and take; nil if it is no member.
    init?(_ node: NodeID, in cluster: ClusterState, _ policy: Policy, at moment: Timestamp) {
        let removal = cluster.changes[node].flatMap { $0.kind.isRemoval ? $0 : nil }
        guard let known = cluster.nodes[node] else {
            // A member that was never heard keeps its replicas, until somebody removes it.
            guard let removal else { return nil }
            self.init(store: removal.store, zone: "", keeps: false, takes: false, isUp: false)
            isGivenUp = removal.overrides.contains(.belowFloor)
            replicas = cluster.tally(of: node).votes
            return
        }
        guard cluster.isMember(node) else { return nil }
        let keeps = cluster.keepsReplicas(node, known)
        // A removed disk keeps no replica, but proofs count its vote for as long as it is a member.
        let isUp = known.liveness != .down && known.conflict == nil && known.regressed == nil
        let isAble =
            known.liveness == .up && !known.stopAnnounced && !known.isInTrouble
            && !known.missesLastCopies && cluster.refusalIfForeignData(known) == nil
            && !known.isHeld(at: moment) && !known.flaps.isDamped(at: moment)
        self.init(
            store: known.identity.store, zone: known.zone, keeps: keeps,
            takes: keeps && isUp && isAble, isUp: isUp)
        isGivenUp = removal?.overrides.contains(.belowFloor) ?? false
        keepsLearners = known.role != .voter && removal == nil && known.drained == nil
        let tally = cluster.tally(of: node)
        (replicas, leads) = (tally.votes, tally.leads)
        disk = known.space.map { Placement.Disk($0, policy) }
        trust = known.failedCopies?.trust(at: moment, policy) ?? .full
        trustToLead = known.failedLeads?.trust(at: moment, policy) ?? .full
    }

    /// The refusal if the group's replica would fill the disk beyond the limit.
    package func refusalIfDiskIsTooFull(on node: NodeID, for group: GroupID?, _ state: ClusterState)
        -> Refusal?
    {
        let bytes = group.flatMap { state.groups.look($0) { $0.bytes } } ?? 0
        guard let disk, let policy = state.policy, !hasRoom(for: bytes) else { return nil }
        return .noRoom(in: group, node, bytes, disk.room, policy.diskUseMax)
    }
}
