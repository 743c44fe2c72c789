internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rules 8.2 and 8.8: which optional moves would improve the cluster? In order of priority, they
/// free nearly full disks, start servers that protected groups wait for, spread replicas over zones
/// and nodes, and spread leaderships.
///
/// The replicas of a group with a failed member are not rebalanced, because that group cannot spare
/// a working member.
struct Rebalancing: ComponentWithAllocator {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// Plans the next rebalancing moves. Automation starts a new move whenever one ends, but an
    /// operator gets a new batch only after all moves have ended.
    func plan(atMost most: Int, for initiator: MovePlanning.Initiator) -> MovePlanning.Plan {
        let (moving, planning) = (cluster.movingGroups, MovePlanning(allocator, for: initiator))
        guard initiator == .automation || moving.isEmpty else { return MovePlanning.Plan() }
        let allowed = situation.hasPolicy ? Int(policy.movesMax) : 0
        // A move off a full disk can preempt a move that only balances the load. So count only the
        // more urgent moves against the limit here.
        let urgent = moving.count { ![.zones, .load, .leaders].contains(groups[$0]?.move?.why) }
        let movesOffFullDisks = planMovesOffFullDisks(atMost: min(allowed - urgent, most), planning)
        let limit = min(allowed - moving.count, most)
        if !movesOffFullDisks.moves.isEmpty || limit <= 0 { return movesOffFullDisks }
        if let firstReplica = planFirstReplica(planning) { return firstReplica }
        if waitBeforeRebalancing != nil { return movesOffFullDisks }
        let replicas = planBalancingMoves(atMost: limit, planning)
        let isCopying = moving.contains { groups[$0]?.move?.why != .leaders }
        if !replicas.moves.isEmpty || isCopying { return replicas }
        var leaders = planLeadershipTransfers(atMost: limit, planning)
        leaders.waits += replicas.waits + movesOffFullDisks.waits
        return leaders
    }

    /// Why rebalancing has to wait, such as a node that is down or a running repair; nil if it may
    /// start.
    var waitBeforeRebalancing: Wait? {
        var away: [(node: NodeID, since: Timestamp)] = []
        nodes.eachValue { nodeState in
            if nodeState.isAdmitted && !nodeState.agent.isHeard || nodeState.removal != nil {
                away.append((nodeState.identity.node, nodeState.livenessSince))
            }
        }
        if let first = away.first {
            let overdueAt = waitBuilder.overdueTime(first.since)
            return Wait(.away(away.map(\.node)), until: .evidence(overdueAt: overdueAt))
        }
        if let change = changes.values.first(where: { !$0.isStalled }) {
            return waitBuilder.waitForChange(of: change.node)?.wait
        }
        let unreported = cluster.groupsInUnusualState(where: { $0.configuration == nil })
        if !unreported.isEmpty {
            return Wait(
                .unreported(unreported),
                until: .evidence(overdueAt: waitBuilder.overdueTime(cluster.at)))
        }
        return Wait(
            forMovesOf: cluster.movingGroups.filter {
                ![.zones, .load, .leaders, .space].contains(groups[$0]?.move?.why)
            })
    }

    /// Plans moves that spread replicas over zones and nodes. If space is reported, the largest
    /// replicas go first, as far as they even out the use of the disks. The smallest replicas then
    /// even out the numbers.
    private func planBalancingMoves(atMost limit: Int, _ planning: MovePlanning)
        -> MovePlanning.Plan
    {
        if planning.placementForInitiator.isBalanced && !placement.hasSeveralZones {
            return MovePlanning.Plan()
        }
        func plan(in order: [Int]?, mustEvenOutDisks: Bool = false) -> MovePlanning.Plan {
            planning.plan(atMost: limit, in: order) { _, state, placement in
                guard canAllMembersVote(in: state, placement) else { return .nothing }
                return BalanceChooser(placement).balancingMove(
                    state.voters, of: cluster.replicas(of: state), targetRequirements(of: state),
                    mustEvenOutDisks: mustEvenOutDisks
                )
                .map(MovePlanning.GroupNeed.choice) ?? .nothing
            }
        }
        // A cluster at rest ends here, without sorting its groups.
        let byName = plan(in: nil)
        if byName.moves.isEmpty || !placement.hosts.hasValue({ $0.disk != nil }) { return byName }
        let order = groupsFromSmallest
        let sized = order.filter { index in groups.look(at: index) { $0.bytes > 0 } }
        let largestFirst = plan(in: sized.reversed(), mustEvenOutDisks: true)
        return largestFirst.moves.isEmpty ? plan(in: order) : largestFirst
    }

    /// Plans moves off nearly full disks. Unlike load balancing, this also runs while nodes are
    /// down.
    private func planMovesOffFullDisks(atMost limit: Int, _ planning: MovePlanning)
        -> MovePlanning.Plan
    {
        guard limit > 0, placement.hosts.hasValue({ $0.disk?.isNearlyFull == true }) else {
            return MovePlanning.Plan()
        }
        var sources = SortedMap<GroupID, NodeID>()
        var leaving: [ReliefChooser.Candidate] = []
        var waits: [(group: GroupID, wait: Wait)] = []
        for node in placement.hosts.keys {
            guard let excess = placement.disk(of: node)?.excessBytes, excess > 0 else { continue }
            // Try each group alone, so that a group that has to wait holds up no other.
            var candidates: [ReliefChooser.Candidate] = []
            for group in cluster.groups(of: node) where sources[group] == nil {
                guard let index = groups.place(holding: group) else { continue }
                let trial = planning.plan(atMost: 1, in: [index]) { needToLeave(node, $1, $2) }
                waits += trial.waits
                if trial.moves.isEmpty { continue }
                candidates.append((groups.look(at: index) { $0.bytes }, index))
            }
            for replica in ReliefChooser.select(from: candidates, toFree: excess) {
                sources[groups.keys[replica.index]] = node
                leaving.append(replica)
            }
        }
        var plan = planning.plan(atMost: limit, in: leaving.sorted(by: >).map(\.index)) {
            group, state, placement in
            guard let node = sources[group] else { return .nothing }
            return needToLeave(node, state, placement)
        }
        plan.waits += waits
        return plan
    }

    /// The move of the group's replica off a nearly full disk, if it is possible now.
    private func needToLeave(_ node: NodeID, _ state: borrowing GroupState, _ placement: Placement)
        -> MovePlanning.GroupNeed
    {
        guard canAllMembersVote(in: state, placement),
            state.voters.count == cluster.replicas(of: state),
            let move = ReliefChooser(placement).move(
                off: node, of: state.voters, targetRequirements(of: state)),
            move.target.flatMap(placement.disk)?.isInDoubt != true
        else { return .nothing }
        return .choice(move)
    }

    /// The indices of all groups, in the order of their sizes.
    private var groupsFromSmallest: [Int] {
        let sizes = (0..<groups.count).map { index in (groups.look(at: index) { $0.bytes }, index) }
        return sizes.sorted(by: <).map(\.1)
    }

    /// Plans a move that gives a node its first replica, if protected groups wait for that node's
    /// server: on a new disk, a server starts only when it gets a replica. Nil if no such move can
    /// start. Unlike load balancing, this also runs while nodes are down.
    ///
    /// Prefers the smallest group whose spread over zones does not get worse by the move. If there
    /// is none, takes the smallest group anyway. Later rebalancing restores its spread.
    private func planFirstReplica(_ planning: MovePlanning) -> MovePlanning.Plan? {
        let awaited = nodes.keys.filter(cluster.protectedGroupsAwaitServerStart(on:))
        if awaited.isEmpty { return nil }
        let order = groupsFromSmallest
        for keepsSpread in [true, false] {
            let plan = planning.plan(atMost: 1, in: order) { _, state, placement in
                guard canAllMembersVote(in: state, placement),
                    state.voters.count == cluster.replicas(of: state)
                else { return .nothing }
                return BalanceChooser(placement).moveOfFirstReplica(
                    state.voters, toOneOf: awaited, keepsSpread: keepsSpread,
                    targetRequirements(of: state)
                )
                .map(MovePlanning.GroupNeed.choice) ?? .nothing
            }
            if !plan.moves.isEmpty { return plan }
        }
        return nil
    }

    private func planLeadershipTransfers(atMost limit: Int, _ planning: MovePlanning)
        -> MovePlanning.Plan
    {
        if BalanceChooser(planning.placementForInitiator).areLeadersBalanced {
            return MovePlanning.Plan()
        }
        var plan = planning.plan(atMost: limit) { group, state, placement in
            guard let old = state.leader, targetRequirements(of: state).excludedNode == nil,
                let new = BalanceChooser(placement).lessLoadedLeader(
                    of: state.voters, insteadOf: old),
                situation.capabilities(of: group).transfer
            else { return .nothing }
            return .choice(.init(source: old, target: new, why: .leaders))
        }
        // Skip transfers to a node that already leads according to the newest report. Such a
        // transfer would start and end repeatedly until the journal records the new leader.
        plan.moves.removeAll { evidence.group($0.group).view?.leader.node == $0.change.node }
        return plan
    }

    /// Whether all members of the group are up with their disks. A member whose agent has never
    /// reported fails this check, because its zone and load are unknown.
    private func canAllMembersVote(in state: borrowing GroupState, _ placement: Placement) -> Bool {
        state.configuration?.members.allSatisfy(placement.canVote) == true
    }

    /// What a node needs to receive this group's replica. The target of the group's last failed
    /// move is excluded until its backoff ends.
    private func targetRequirements(of state: borrowing GroupState) -> Placement.TargetRequirements
    {
        let failed = state.setback.flatMap { situation.hasReached($0.until) ? nil : $0.node }
        return Placement.TargetRequirements(bytes: state.bytes, excludedNode: failed)
    }
}

extension Wait {
    /// A wait for the moves of these groups; nil if there are none.
    init?(forMovesOf groups: [GroupID]) {
        if groups.isEmpty { return nil }
        self.init(.moves, until: .others(groups.map(WorkItem.move)))
    }
}
