package import MusterModel
internal import MusterState

// Builds a `Placement` from the state of a cluster.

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
        self.init(hosts: hosts, concurrentCopiesPerNodeMax: policy.copiesPerNode)
        for seat in cluster.seats.all {
            guard let group = seat.group, cluster.isInProgress(seat) else { continue }
            adjustReplicaCount(seat.node, cluster.changeInVoterCount(of: seat))
            if seat.want == .leader, let old = cluster.groups.look(group, { $0.leader }) ?? nil {
                countLeadershipTransfer(from: old, to: seat.node)
            }
        }
        for group in cluster.movingGroups {
            guard let (move, bytes) = cluster.groups.look(group, { ($0.move, $0.bytes) }), let move
            else { continue }
            countBytesInTransit(
                from: cluster.nodeThatGainsSpace(from: move), to: move.newNode, bytes: bytes)
        }
        recomputeFairShares()
    }
}

extension Placement.Host {
    /// Describes one node, ignoring moves in progress. Returns nil if the node is not a member.
    init?(_ node: NodeID, in cluster: ClusterState, _ policy: Policy, at moment: Timestamp) {
        let removal = cluster.changes[node].flatMap { $0.kind.isRemoval ? $0 : nil }
        guard let nodeState = cluster.nodes[node] else {
            // This node's agent has never reported. Placement leaves its replicas alone, unless the
            // node is being removed.
            guard let removal else { return nil }
            self.init(
                store: removal.store, zone: "", mayKeepReplicas: false, canReceiveReplicas: false,
                isUp: false)
            mayDropReplicasWithoutSuccessor = removal.overrides.contains(.belowFloor)
            replicas = cluster.roleCounts(of: node).votes
            return
        }
        guard cluster.isMember(node) else { return nil }
        let mayKeepReplicas = cluster.keepsReplicas(node, nodeState)
        // A node on a removed disk still counts as up, because it votes for as long as it is a
        // member.
        let isUp =
            nodeState.agent != .down && nodeState.conflict == nil
            && cluster.disk(of: nodeState).missingEntries == nil
        let isEligible =
            nodeState.agent == .works && !nodeState.reportsTrouble
            && !nodeState.missesLastCopies && cluster.refusalIfForeignData(nodeState) == nil
            && !nodeState.isHeld(at: moment) && !nodeState.flaps.isFlapping(at: moment)
        self.init(
            store: nodeState.identity.store, zone: nodeState.zone, mayKeepReplicas: mayKeepReplicas,
            canReceiveReplicas: mayKeepReplicas && isUp && isEligible, isUp: isUp)
        mayDropReplicasWithoutSuccessor = removal?.overrides.contains(.belowFloor) ?? false
        keepsLearners = nodeState.role != .voter && removal == nil && nodeState.drained == nil
        let tally = cluster.roleCounts(of: node)
        (replicas, leaderCount) = (tally.votes, tally.leads)
        disk = Placement.Disk(of: nodeState, policy, at: moment)
        trust = nodeState.failedCopies?.trust(at: moment, policy) ?? .full
        trustAsLeader = nodeState.failedLeads?.trust(at: moment, policy) ?? .full
    }

    /// The refusal if the group's replica would fill the disk beyond the limit.
    package func refusalIfDiskIsTooFull(on node: NodeID, for group: GroupID?, _ state: ClusterState)
        -> Refusal?
    {
        let bytes = group.flatMap { state.groups.look($0) { $0.bytes } } ?? 0
        guard let disk, let policy = state.policy, !hasDiskSpace(for: bytes) else { return nil }
        return .diskTooFull(in: group, node, bytes, disk.bytesAvailable, policy.diskUseMax)
    }
}
