internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rules 8.2 to 8.5: which groups have lost a replica, lack one or have too many, and what mends each?
struct Repairs: AllocatingComponent {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// A move in each such group, the weakest group first. Groups whose moves have failed come last, so that
    /// the fault of one group does not use up all trials of a node.
    func plan(atMost limit: Int, for starter: MovePlanning.Starter) -> MovePlanning.Plan {
        let (doubtful, usual) = (groupsWithDoubtfulMembers, cluster.replicas)
        let groups = groups
        func isDue(_ state: borrowing GroupState, _ index: Int) -> Bool {
            let wanted = state.ownReplicas == nil ? usual : cluster.replicas(of: state)
            if !doubtful[index] && state.hasExactly(voters: wanted) { return false }
            return state.move == nil && !state.isComplete(with: wanted, placement)
        }
        let suspects =
            areAllSizesRight ? doubtful.indices.filter { doubtful[$0] } : Array(doubtful.indices)
        let due = suspects.filter { index in groups.look(at: index) { isDue($0, index) } }
        let ranked = due.map { index in
            groups.look(at: index) {
                let failures = failedTargets(of: $0).isEmpty ? 0 : $0.repetition?.count ?? 0
                return (failures, cluster.spareVoters(among: $0.voters), index)
            }
        }
        let planning = MovePlanning(allocator, for: starter)
        return planning.plan(atMost: limit, in: ranked.sorted(by: <).map(\.2)) {
            group, state, placement in
            repair(of: state, placement, retries: starter == .person).map(MovePlanning.Need.choice)
                ?? .wait(planning.waitForTarget(in: group, placement))
        }
    }

    /// The most useful repair of the group's voters. A node that has lost its disk gets its replica
    /// again on the new disk. If it cannot take a replica now, another node does.
    ///
    /// - Parameters:
    ///   - learner: a node that has a part of the data already.
    ///   - retries: whether a node that has just failed is tried again at once.
    func repairOfVoters(
        of state: GroupState, _ placement: Placement, with learner: NodeID? = nil,
        retries: Bool = false
    ) -> Placement.Choice? {
        let members = state.configuration?.members ?? []
        let onLostDisks = members.filter { member in
            member.role == .voter
                && placement.hosts.look(member.node) { $0.keeps && !member.isOn($0.store) } == true
        }
        let returning = onLostDisks.first(where: placement.canReturn)
        // A node that cannot take its replica back may wait for a person for days. Only a hold says that it
        // will be ready soon.
        let stranded = onLostDisks.first { !cluster.isHeld($0.node, at: now) }
        let unableToVote = members.filter { !placement.votes($0) }.map(\.node)
        func choice(without failed: NodeID?) -> Placement.Choice? {
            var demand = Placement.Demand(bytes: state.bytes, failed: failed)
            demand.tried = failedTargets(of: state)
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
                state.voters, to: cluster.replicas(of: state), with: learner, demand,
                unableToVote: unableToVote)
        }
        let failed = state.setback.flatMap {
            $0.isOfLeader || situation.hasCome($0.until) ? nil : $0
        }
        if let choice = choice(without: failed?.node) { return choice }
        // Rule 8.5: if no other node can take the replica, the same one is tried again soon.
        guard let failed, retries || situation.hasCome(failed.again(policy)) else { return nil }
        return choice(without: nil)
    }

    /// The most useful repair of a group; nil if there is none. Learners that somebody else has added
    /// leave, but one of them can become the replica that the group lacks, if its disk has room.
    private func repair(of state: GroupState, _ placement: Placement, retries: Bool)
        -> Placement.Choice?
    {
        let learners = state.foreignLearners(placement)
        let next = learners.first {
            placement.canBecomeReplica($0)
                && placement.hosts[$0.node]?.hasRoom(for: state.bytes) == true
        }
        let repair = repairOfVoters(of: state, placement, with: next?.node, retries: retries)
        // A learner on a lost disk also leaves if its node gets the replica.
        if let other = learners.first(where: { $0 != next || $0.node != repair?.new }) {
            return .init(old: other.node, new: nil, why: .surplus)
        }
        return repair
    }

    /// Whether the index shows that each group without a move has its number of voters, and no learner.
    private var areAllSizesRight: Bool {
        guard cluster.index.isKept, situation.isManaged else { return false }
        return cluster.index.sizes.keys.allSatisfy { size in
            let asked = size.ownReplicas.map { min($0, policy.votersMax) } ?? policy.replicas
            let dependsOnNodes = size.isAtMost && asked > policy.replicas
            return size.voters == asked && size.learners == 0 && !dependsOnNodes
        }
    }

    /// For each group, whether one of its members may not belong there. It is cheaper to begin with the few
    /// nodes that can be the cause than with all groups.
    private var groupsWithDoubtfulMembers: [Bool] {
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
    private func failedTargets(of state: borrowing GroupState) -> [NodeID] {
        state.repetition.flatMap { $0.isRecent(at: now, policy) ? $0.tried : nil } ?? []
    }
}

extension GroupState {
    /// Learners that somebody else has added. They occupy the learner slots that newcomers need.
    func foreignLearners(_ placement: Placement) -> [Member] {
        (configuration?.members ?? []).filter { member in
            member.role == .learner && member.node != move?.newNode && !placement.isWanted(member)
        }
    }

    /// Whether it has so many voters, and no learner.
    fileprivate borrowing func hasExactly(voters count: Int) -> Bool {
        guard let members = configuration?.members else { return false }
        return members.count == count && members.allSatisfy { $0.role == .voter }
    }

    /// Whether it has the wanted number of replicas, all on nodes that keep them.
    fileprivate borrowing func isComplete(with replicas: Int, _ placement: Placement) -> Bool {
        var voters = 0
        for member in configuration?.members ?? [] {
            if !placement.isWanted(member) { return false }
            if member.role == .voter { voters += 1 }
        }
        return voters == replicas
    }
}
