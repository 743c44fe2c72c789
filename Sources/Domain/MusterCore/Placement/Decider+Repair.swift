import MusterModel

// Rules 8.2 to 8.5: groups that have lost a replica, lack one or have too many.

extension Decider {
    /// A move in each such group, the weakest first.
    func repairs(atMost limit: Int, _ starter: Starter) -> Plan {
        let due = (0..<groups.count).compactMap { index in
            groups.look(at: index) {
                $0.move != nil || $0.has(cluster.replicas(of: $0), as: placement)
                    ? nil : (spare(in: $0.voters), index)
            }
        }
        return plan(atMost: limit, in: due.sorted(by: <).map(\.1), starter) {
            group, state, placement in
            repair(of: state, placement, retries: starter == .person).map(Need.choice)
                ?? .wait(waitForTarget(in: group))
        }
    }

    /// The most useful repair of a group; nil if there is none. Learners that somebody else has added
    /// leave, but one of them can become the replica that the group lacks.
    private func repair(of state: GroupState, _ placement: Placement, retries: Bool) -> Placement
        .Choice?
    {
        let learners = state.strangers(placement)
        let next = learners.first(where: placement.canVote)
        let repair = repairVoters(of: state, placement, with: next?.node, retries: retries)
        // A learner on a lost disk also leaves if its node gets the replica.
        if let other = learners.first(where: { $0 != next || $0.node != repair?.new }) {
            return .init(old: other.node, new: nil, why: .surplus)
        }
        return repair
    }

    /// The most useful repair of the group's voters. A node that has lost its disk gets its replica
    /// again on the new one.
    ///
    /// - Parameters:
    ///   - learner: a node that has a part of the data already.
    ///   - retries: whether a node that has just failed is tried again at once.
    func repairVoters(
        of state: GroupState, _ placement: Placement, with learner: NodeID? = nil,
        retries: Bool = false
    ) -> Placement.Choice? {
        let returning = state.configuration?.members.first {
            $0.role == .voter && placement.canReturn($0)
        }
        if let node = returning?.node { return .init(old: node, new: node, why: .lost) }
        let failed = state.setback.flatMap { $0.isOfLeader || hasCome($0.until) ? nil : $0 }
        let replicas = cluster.replicas(of: state)
        let mute = (state.configuration?.members ?? []).filter { !placement.votes($0) }.map(\.node)
        let choice = placement.repair(
            state.voters, to: replicas, with: learner, without: failed?.node, mute: mute)
        // Rule 8.5: if no other node can take the replica, the same one is tried again soon.
        guard choice == nil, let failed, retries || hasCome(failed.again(policy ?? Policy())) else {
            return choice
        }
        return placement.repair(state.voters, to: replicas, with: learner, mute: mute)
    }

    /// What a group waits for if no node can take its replica now.
    func waitForTarget(in group: GroupID) -> Wait {
        let (state, policy) = (groups[group] ?? GroupState(), policy ?? Policy())
        if let setback = state.setback, !setback.isOfLeader, now < setback.again(policy),
            placement.hosts[setback.node]?.takes == true
        {
            return Wait(.setback(setback), until: .time(setback.again(policy)))
        }
        // A node that is away or held may take it later. So may one whose disk has to be replaced.
        let staying = (state.configuration?.members ?? []).filter(placement.keeps).map(\.node)
        let later = placement.hosts.compactMap { node, host -> Timestamp? in
            guard host.keeps, !staying.contains(node), let known = nodes[node] else { return nil }
            if known.liveness == .up && known.stopAnnounced { return now }
            let ends = [
                known.hold?.until, known.flaps.calm(after: now), known.problems.first?.since,
            ]
            return ends.compactMap { $0 }.reduce(known.livenessSince, max)
        }
        if let since = later.max() {
            return Wait(.noTarget(group), until: .evidence(overdueAt: overdue(since)))
        }
        let hasToLeave = state.voters.contains { !staying.contains($0) }
        return Wait(.noTarget(group), until: hasToLeave ? .person : .request)
    }
}

extension GroupState {
    /// Learners that somebody else has added. They occupy the places of newcomers.
    func strangers(_ placement: Placement) -> [Member] {
        (configuration?.members ?? []).filter { member in
            member.role == .learner && member.node != move?.newNode && !placement.isWanted(member)
        }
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
