package import MusterModel

extension ClusterState {
    /// Whether each group has its replicas on some of the nodes. Otherwise every node is in every
    /// group.
    package var isPlaced: Bool { replicas > 0 }

    /// The wanted number of replicas of a group, in a cluster that places them.
    ///
    /// - Parameter leaving: a node that is about to give up its replicas.
    package func replicas(of group: borrowing GroupState, without leaving: NodeID? = nil) -> Int {
        guard let own = group.ownReplicas, let policy else { return replicas }
        let asked = Int(min(own, policy.votersMax))
        guard group.isAtMost, asked > replicas else { return asked }
        // A voter whose agent has not been heard yet keeps its replica.
        let unheard = group.voters.count { nodes.place(holding: $0) == nil }
        var able = unheard
        for (place, node) in nodes.keys.enumerated() where node != leaving {
            if able >= asked { break }
            if nodes.look(at: place, { keeps(node, $0) }) && isMember(node) { able += 1 }
        }
        return min(asked, max(replicas, able))
    }

    /// The same by the name of the group.
    package func replicas(of group: GroupID) -> Int {
        groups.look(group) { replicas(of: $0) } ?? replicas
    }

    /// The nodes with the replicas that their groups want, at a moment.
    package func placement(at moment: Timestamp) -> Placement {
        if hasOldSteps { return seated.placement(at: moment) }
        var hosts = SortedMap<NodeID, Placement.Host>()
        let policy = policy ?? Policy()
        for node in nodes.keys {
            if let host = host(node, policy, at: moment) { _ = hosts.append(node, host) }
        }
        for node in changes.keys where nodes.place(holding: node) == nil {
            hosts[node] = host(node, policy, at: moment)
        }
        var placement = Placement(hosts: hosts, copiesPerNode: policy.copiesPerNode)
        for seat in seats.all {
            guard let group = seat.group, isOpen(seat) else { continue }
            placement.count(seat.node, gain(of: seat))
            if seat.want == .leader, let old = groups.look(group, { $0.leader }) ?? nil {
                placement.moveLeader(from: old, to: seat.node)
            }
        }
        for group in movingGroups {
            guard let (move, bytes) = groups.look(group, { ($0.move, $0.bytes) }), let move else {
                continue
            }
            placement.countData(from: giver(in: move), to: move.newNode, bytes: bytes)
        }
        placement.settle()
        return placement
    }

    /// The node that gets space by the move; nil if none does, or if the replica was on a lost disk.
    func giver(in move: Move) -> NodeID? {
        guard let old = move.oldNode, old != move.newNode else { return nil }
        return nodes.look(old) { $0.identity.store } == move.change.store ? old : nil
    }

    /// One node, without what moves bring and take; nil if it is no member.
    func host(_ node: NodeID, _ policy: Policy, at moment: Timestamp) -> Placement.Host? {
        if let known = nodes[node] {
            return isMember(node) ? host(node, known, policy, at: moment) : nil
        }
        // A member that was never heard keeps its replicas, until somebody removes it.
        guard let change = changes[node], change.kind.isRemoval else { return nil }
        var host = Placement.Host(
            store: change.store, zone: "", keeps: false, takes: false, isUp: false)
        host.isGivenUp = change.overrides.contains(.belowFloor)
        host.replicas = tally(of: node).votes
        return host
    }

    private func host(_ node: NodeID, _ known: NodeState, _ policy: Policy, at moment: Timestamp)
        -> Placement.Host
    {
        let leaving = changes[node].flatMap { $0.kind.isRemoval ? $0 : nil }
        let keeps = keeps(node, known)
        // A removed disk keeps no replica, but proofs count its vote for as long as it is a member.
        let isUp = known.liveness != .down && known.conflict == nil && known.regressed == nil
        var host = Placement.Host(
            store: known.identity.store, zone: known.zone, keeps: keeps,
            takes: keeps && isUp && known.liveness == .up && !known.stopAnnounced
                && !known.isInTrouble && !known.missesLastCopies
                && known.isAdmissible(to: engine)
                && !known.isHeld(at: moment) && !known.flaps.isDamped(at: moment),
            isUp: isUp)
        host.isGivenUp = leaving?.overrides.contains(.belowFloor) ?? false
        host.keepsLearners = known.role != .voter && leaving == nil && known.drained == nil
        let tally = tally(of: node)
        (host.replicas, host.leads) = (tally.votes, tally.leads)
        host.disk = known.space.map { Placement.Disk($0, policy) }
        host.trust = known.failedCopies?.trust(at: moment, policy) ?? .full
        host.trustToLead = known.failedLeads?.trust(at: moment, policy) ?? .full
        return host
    }

    /// Whether a member keeps the replicas that it has.
    private func keeps(_ node: NodeID, _ known: NodeState) -> Bool {
        changes[node]?.kind.isRemoval != true && known.drained == nil && !known.leaving
            && known.regressed == nil && tombstones[known.identity.store] == nil
            && known.role == .voter
    }
}

extension Distrust {
    /// How far the node is trusted at a moment, without the copies that are on their way to it.
    func trust(at moment: Timestamp, _ policy: Policy) -> Placement.Trust {
        if let end = endOfTrial(policy) { return moment < end ? .onTrial : .full }
        return moment < until ? .paused : .trial
    }
}

extension NodeState {
    /// Whether it has data. A node that was announced as blank may have got some since.
    var hasData: Bool { !blank || groups.contains { $0.applied != nil } }

    /// Whether its agent says that its servers do not work. Without data, they may not run yet.
    var isInTrouble: Bool { problems.contains { $0.code.isTrouble } && hasData }

    /// Whether its data belongs to the cluster with that identity, or it has none.
    fileprivate func isAdmissible(to cluster: EngineIdentity?) -> Bool {
        blank || cluster == nil || engine == nil || engine == cluster
    }
}

extension Placement.Host {
    /// The refusal if the group's replica would fill the disk beyond the limit; nil otherwise.
    package func lackOfRoom(on node: NodeID, for group: GroupID?, _ state: ClusterState) -> Refusal?
    {
        let bytes = group.flatMap { state.groups.look($0) { $0.bytes } } ?? 0
        guard let disk, let policy = state.policy, !hasRoom(for: bytes) else { return nil }
        return .noRoom(in: group, node, bytes, disk.room, policy.diskUseMax)
    }
}
