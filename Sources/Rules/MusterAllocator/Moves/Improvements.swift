internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rules 8.2 and 8.8: the moves that no group needs. In this order, they relieve nearly full disks, spread the
/// replicas over zones and nodes, and spread the leaderships.
///
/// A group that has lost a member is never improved, because it cannot spare one that works.
struct Improvements: AllocatingComponent {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// The next such moves. Automation starts a move whenever one has ended. A person sees whole rounds.
    func plan(atMost most: Int, for starter: MovePlanning.Starter) -> MovePlanning.Plan {
        let (moving, planning) = (cluster.movingGroups, MovePlanning(allocator, for: starter))
        guard starter == .automation || moving.isEmpty else { return MovePlanning.Plan() }
        let allowed = situation.isManaged ? Int(policy.movesMax) : 0
        // Moves for balance do not count against a relief, which displaces them.
        let urgent = moving.count { ![.zones, .load, .leaders].contains(groups[$0]?.move?.why) }
        let relief = relief(atMost: min(allowed - urgent, most), planning)
        let limit = min(allowed - moving.count, most)
        if !relief.moves.isEmpty || limit <= 0 || waitBeforeBalance != nil { return relief }
        let isEven = planning.placementForStarter.isEven && !placement.hasZones
        let replicas = planning.plan(atMost: isEven ? 0 : limit) { _, state, placement in
            guard canAllVote(in: state, placement) else { return .nothing }
            return placement.balance(
                state.voters, of: cluster.replicas(of: state), demand(of: state)
            )
            .map(MovePlanning.Need.choice) ?? .nothing
        }
        let isCopying = moving.contains { groups[$0]?.move?.why != .leaders }
        if !replicas.moves.isEmpty || isCopying { return replicas }
        var leaders = leaderships(atMost: limit, planning)
        leaders.waits += replicas.waits + relief.waits
        return leaders
    }

    /// What has to be repaired in the cluster before it is balanced; nil if nothing has.
    var waitBeforeBalance: Wait? {
        var away: [(node: NodeID, since: Timestamp)] = []
        nodes.eachValue { known in
            if known.isAdmitted && known.liveness != .up || known.removal != nil {
                away.append((known.identity.node, known.livenessSince))
            }
        }
        if let first = away.first {
            let overdueAt = waits.overdue(first.since)
            return Wait(.away(away.map(\.node)), until: .evidence(overdueAt: overdueAt))
        }
        if let change = changes.values.first(where: { !$0.isStalled }) {
            return waits.forChange(of: change.node)?.wait
        }
        let unreported = cluster.unusualGroups(where: { $0.configuration == nil })
        if !unreported.isEmpty {
            return Wait(
                .unreported(unreported), until: .evidence(overdueAt: waits.overdue(cluster.at)))
        }
        return Wait(
            forMovesOf: cluster.movingGroups.filter {
                ![.zones, .load, .leaders, .space].contains(groups[$0]?.move?.why)
            })
    }

    /// The largest replicas leave first, so that few have to move. This does not wait for nodes that are away.
    private func relief(atMost limit: Int, _ planning: MovePlanning) -> MovePlanning.Plan {
        guard limit > 0, placement.hosts.hasValue({ $0.disk?.isNearlyFull == true }) else {
            return MovePlanning.Plan()
        }
        let sizes = (0..<groups.count).map { index in (~groups.look(at: index) { $0.bytes }, index)
        }
        return planning.plan(atMost: limit, in: sizes.sorted(by: <).map(\.1)) {
            _, state, placement in
            guard canAllVote(in: state, placement) else { return .nothing }
            return placement.relief(
                state.voters, of: cluster.replicas(of: state), demand(of: state)
            )
            .map(MovePlanning.Need.choice) ?? .nothing
        }
    }

    private func leaderships(atMost limit: Int, _ planning: MovePlanning) -> MovePlanning.Plan {
        if planning.placementForStarter.areLeadersEven { return MovePlanning.Plan() }
        var plan = planning.plan(atMost: limit) { group, state, placement in
            guard let old = state.leader, demand(of: state).failed == nil,
                let new = placement.leader(of: state.voters, insteadOf: old),
                situation.capabilities(of: group).transfer
            else { return .nothing }
            return .choice(.init(old: old, new: new, why: .leaders))
        }
        // The chosen node may lead already, before the journal knows it. Its move would begin and end until then.
        plan.moves.removeAll { evidence.group($0.group).view?.leader.node == $0.change.node }
        return plan
    }

    /// A member that was never heard does not count as able to vote. Its zone and its load are not known.
    private func canAllVote(in state: borrowing GroupState, _ placement: Placement) -> Bool {
        state.configuration?.members.allSatisfy(placement.votes) == true
    }

    /// The demand leaves out the node that failed in the group's last move, until that node is to be tried again.
    private func demand(of state: borrowing GroupState) -> Placement.Demand {
        let failed = state.setback.flatMap { situation.hasCome($0.until) ? nil : $0.node }
        return Placement.Demand(bytes: state.bytes, failed: failed)
    }
}

extension Wait {
    /// A wait for the moves of these groups; nil if there are none.
    init?(forMovesOf groups: [GroupID]) {
        if groups.isEmpty { return nil }
        self.init(.moves, until: .others(groups.map(Matter.move)))
    }
}
