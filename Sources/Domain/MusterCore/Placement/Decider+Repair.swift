import MusterModel

// Rules 8.2 to 8.5: groups that have lost a replica, lack one or have too many.

extension Decider {
    /// A move in each such group, the weakest first. Groups whose moves have failed come last, so that
    /// the fault of one group does not take all trials of a node.
    func repairs(atMost limit: Int, _ starter: Starter) -> Plan {
        let (doubtful, usual) = (groupsWithUnwantedMembers, cluster.replicas)
        let groups = groups
        func isDue(_ state: borrowing GroupState, _ index: Int) -> Bool {
            let wanted = state.ownReplicas == nil ? usual : cluster.replicas(of: state)
            if !doubtful[index] && state.hasVoters(wanted) { return false }
            return state.move == nil && !state.has(wanted, as: placement)
        }
        let suspects =
            areSizesRight ? doubtful.indices.filter { doubtful[$0] } : Array(doubtful.indices)
        let due = suspects.filter { index in groups.look(at: index) { isDue($0, index) } }
        let ranked = due.map { index in
            groups.look(at: index) {
                (tried(by: $0).isEmpty ? 0 : $0.repetition?.count ?? 0, spare(in: $0.voters), index)
            }
        }
        return plan(atMost: limit, in: ranked.sorted(by: <).map(\.2), starter) {
            group, state, placement in
            repair(of: state, placement, retries: starter == .person).map(Need.choice)
                ?? .wait(waitForTarget(in: group, placement))
        }
    }

    /// Whether the index shows that each group without a move has its number of voters, and no learner.
    private var areSizesRight: Bool {
        guard cluster.index.isKept, let policy else { return false }
        return cluster.index.sizes.keys.allSatisfy { size in
            let asked = size.ownReplicas.map { min($0, policy.votersMax) } ?? policy.replicas
            let dependsOnNodes = size.isAtMost && asked > policy.replicas
            return size.voters == asked && size.learners == 0 && !dependsOnNodes
        }
    }

    /// For each group, whether one of its members may not belong there. Few nodes can be the cause.
    private var groupsWithUnwantedMembers: [Bool] {
        var marks = Array(repeating: !cluster.index.isKept, count: groups.count)
        guard cluster.index.isKept else { return marks }
        for (node, host) in placement.hosts
        where !host.keeps || cluster.isOnOtherDisk(node, than: host.store) {
            for place in cluster.groups(of: node).compactMap(groups.place(holding:)) {
                marks[place] = true
            }
        }
        return marks
    }

    /// The nodes that could not take the group's replica in its present series of moves.
    private func tried(by state: borrowing GroupState) -> [NodeID] {
        state.repetition.flatMap { $0.isRecent(at: now, limits) ? $0.tried : nil } ?? []
    }

    /// The most useful repair of a group; nil if there is none. Learners that somebody else has added
    /// leave, but one of them can become the replica that the group lacks, if its disk has room.
    private func repair(of state: GroupState, _ placement: Placement, retries: Bool) -> Placement
        .Choice?
    {
        let learners = state.strangers(placement)
        let next = learners.first {
            placement.canVote($0) && placement.hosts[$0.node]?.hasRoom(for: state.bytes) == true
        }
        let repair = repairVoters(of: state, placement, with: next?.node, retries: retries)
        // A learner on a lost disk also leaves if its node gets the replica.
        if let other = learners.first(where: { $0 != next || $0.node != repair?.new }) {
            return .init(old: other.node, new: nil, why: .surplus)
        }
        return repair
    }

    /// The most useful repair of the group's voters. A node that has lost its disk gets its replica
    /// again on the new one. If it cannot take a replica now, another node does.
    ///
    /// - Parameters:
    ///   - learner: a node that has a part of the data already.
    ///   - retries: whether a node that has just failed is tried again at once.
    func repairVoters(
        of state: GroupState, _ placement: Placement, with learner: NodeID? = nil,
        retries: Bool = false
    ) -> Placement.Choice? {
        let onLostDisks = (state.configuration?.members ?? []).filter { member in
            member.role == .voter
                && placement.hosts.look(member.node) { $0.keeps && !member.isOn($0.store) } == true
        }
        let returning = onLostDisks.first(where: placement.canReturn)
        // Such a node may wait for a person for days. Only a hold says that it will be ready soon.
        let stranded = onLostDisks.first { !cluster.isHeld($0.node, at: now) }
        let mute = (state.configuration?.members ?? []).filter { !placement.votes($0) }.map(\.node)
        func choice(without failed: NodeID?) -> Placement.Choice? {
            var demand = Placement.Demand(bytes: state.bytes, failed: failed)
            demand.tried = tried(by: state)
            if let returning {
                return placement.repair(
                    state.voters, returning: returning.node, with: learner, demand)
            }
            if let stranded,
                let elsewhere = placement.repair(
                    state.voters, returning: stranded.node, with: learner, demand)
            {
                return elsewhere
            }
            return placement.repair(
                state.voters, to: cluster.replicas(of: state), with: learner, demand, mute: mute)
        }
        let failed = state.setback.flatMap { $0.isOfLeader || hasCome($0.until) ? nil : $0 }
        if let choice = choice(without: failed?.node) { return choice }
        // Rule 8.5: if no other node can take the replica, the same one is tried again soon.
        guard let failed, retries || hasCome(failed.again(limits)) else { return nil }
        return choice(without: nil)
    }

    /// What a group waits for if no node can take its replica now.
    func waitForTarget(in group: GroupID, _ placement: Placement) -> Wait {
        let (state, policy) = (groups[group] ?? GroupState(), limits)
        let staying = (state.configuration?.members ?? []).filter(placement.keeps).map(\.node)
        let others = placement.hosts.filter { node, host in
            // Copies that are on their way count twice, so there may be room when they have arrived.
            host.keeps && !staying.contains(node)
                && (host.hasRoom(for: state.bytes) || host.coming > 0)
        }
        if let wait = waitForTrust(in: others.filter(\.value.takes)) { return wait }
        if let setback = state.setback, !setback.isOfLeader, now < setback.again(policy),
            placement.hosts[setback.node]?.takes == true
        {
            return Wait(.setback(setback), until: .time(setback.again(policy)))
        }
        // A node that is away or held may take it later. So may one whose disk has to be replaced.
        let later = others.compactMap { node, host -> Timestamp? in
            guard let known = nodes[node] else { return nil }
            if known.liveness == .up && known.stopAnnounced || !host.hasRoom(for: state.bytes) {
                return now
            }
            let ends = [
                known.hold?.until, known.flaps.calm(after: now), known.problems.first?.since,
            ]
            return ends.compactMap { $0 }.reduce(known.livenessSince, max)
        }
        if let since = later.max() {
            return Wait(.noTarget(group), until: .evidence(overdueAt: overdue(since)))
        }
        let hasToLeave = state.voters.contains { !staying.contains($0) }
        let lacksRoom = placement.hosts.contains { node, host in
            host.keeps && !staying.contains(node) && !host.hasRoom(for: state.bytes)
        }
        return Wait(.noTarget(group), until: hasToLeave || lacksRoom ? .person : .request)
    }

    /// The wait for the first of these nodes whose pause or trial ends; nil if none has one.
    private func waitForTrust(in hosts: [(key: NodeID, value: Placement.Host)]) -> Wait? {
        let distrusted = hosts.compactMap { node, host in
            host.trust.allowsAttempt ? nil : nodes[node]?.failedCopies.map { (node: node, why: $0) }
        }
        guard let (node, why) = distrusted.min(by: { $0.why.until < $1.why.until }) else {
            return nil
        }
        if !hasCome(why.until) { return Wait(.distrust(node, why), until: .time(why.until)) }
        let trials = seats.all.filter {
            $0.node == node && $0.want.isEntry && $0.owner == $0.group.map(Seat.Owner.move)
        }
        // Without a seat, the trial begins with this decision.
        let matters =
            trials.isEmpty ? [.placement] : trials.compactMap { $0.group.map(Matter.move) }
        return Wait(.distrust(node, why), until: .others(matters))
    }
}

extension GroupState {
    /// Learners that somebody else has added. They occupy the places of newcomers.
    func strangers(_ placement: Placement) -> [Member] {
        (configuration?.members ?? []).filter { member in
            member.role == .learner && member.node != move?.newNode && !placement.isWanted(member)
        }
    }

    /// Whether it has so many voters, and no learner.
    fileprivate borrowing func hasVoters(_ count: Int) -> Bool {
        guard let members = configuration?.members else { return false }
        return members.count == count && members.allSatisfy { $0.role == .voter }
    }

    /// Whether it has the wanted number of replicas, all on nodes that keep them.
    fileprivate borrowing func has(_ replicas: Int, as placement: Placement) -> Bool {
        var voters = 0
        for member in configuration?.members ?? [] {
            if !placement.isWanted(member) { return false }
            if member.role == .voter { voters += 1 }
        }
        return voters == replicas
    }
}
