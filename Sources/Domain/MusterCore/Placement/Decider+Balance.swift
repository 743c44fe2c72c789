import MusterModel

// Rules 8.2 and 8.8: moves that no group needs. They relieve full disks, and make the nodes even.

extension Decider {
    /// The next such moves. Automation fills each place as it becomes free; a person sees whole rounds.
    func improvements(atMost most: Int, _ starter: Starter) -> Plan {
        let moving = cluster.movingGroups
        guard starter == .automation || moving.isEmpty else { return Plan() }
        let places = Int(policy?.movesMax ?? 0)
        // A relief displaces a move for balance.
        let urgent = moving.count { ![.zones, .load, .leaders].contains(groups[$0]?.move?.why) }
        let relief = relief(atMost: min(places - urgent, most), starter)
        let limit = min(places - moving.count, most)
        if !relief.moves.isEmpty || limit <= 0 || balanceObstacle != nil { return relief }
        let isEven = placement(for: starter).isEven && !placement.hasZones
        let replicas = plan(atMost: isEven ? 0 : limit, starter) { _, state, placement in
            // The zone and the load of a member that was never heard are not known.
            // A group that has lost a member cannot spare one that works.
            guard state.configuration?.members.allSatisfy(placement.votes) == true else {
                return .nothing
            }
            return placement.balance(
                state.voters, of: cluster.replicas(of: state), demand(of: state)
            )
            .map(Need.choice) ?? .nothing
        }
        let isCopying = moving.contains { groups[$0]?.move?.why != .leaders }
        if !replicas.moves.isEmpty || isCopying { return replicas }
        var leaders = leaders(atMost: limit, starter)
        leaders.waits += replicas.waits + relief.waits
        return leaders
    }

    /// The largest replicas leave first, so that few move. This does not wait for other nodes.
    private func relief(atMost limit: Int, _ starter: Starter) -> Plan {
        guard limit > 0, placement.hosts.hasValue({ $0.disk?.isNearlyFull == true }) else {
            return Plan()
        }
        let sizes = (0..<groups.count).map { index in (~groups.look(at: index) { $0.bytes }, index)
        }
        return plan(atMost: limit, in: sizes.sorted(by: <).map(\.1), starter) {
            _, state, placement in
            guard state.configuration?.members.allSatisfy(placement.votes) == true else {
                return .nothing
            }
            return placement.relief(
                state.voters, of: cluster.replicas(of: state), demand(of: state)
            )
            .map(Need.choice) ?? .nothing
        }
    }

    private func leaders(atMost limit: Int, _ starter: Starter) -> Plan {
        if placement(for: starter).areLeadersEven { return Plan() }
        var leaders = plan(atMost: limit, starter) { group, state, placement in
            guard let old = state.leader, demand(of: state).failed == nil,
                let new = placement.leader(of: state.voters, insteadOf: old),
                capabilities(of: group).transfer
            else { return .nothing }
            return .choice(.init(old: old, new: new, why: .leaders))
        }
        // The journal may not know a new leader yet. Its move would end and begin until then.
        leaders.moves.removeAll { evidence.group($0).view?.leader.node == $1.change.node }
        return leaders
    }

    /// It leaves out the node that failed in the group's last move, until that is to be tried again.
    private func demand(of state: borrowing GroupState) -> Placement.Demand {
        Placement.Demand(
            bytes: state.bytes, failed: state.setback.flatMap { hasCome($0.until) ? nil : $0.node })
    }

    /// What has to be repaired in the cluster before it is balanced; nil if nothing has.
    var balanceObstacle: Wait? {
        var away: [(node: NodeID, since: Timestamp)] = []
        nodes.eachValue { known in
            if known.isAdmitted && known.liveness != .up || known.removal != nil {
                away.append((known.identity.node, known.livenessSince))
            }
        }
        if let first = away.first {
            return Wait(.away(away.map(\.node)), until: .evidence(overdueAt: overdue(first.since)))
        }
        if let change = changes.values.first(where: { !$0.isStalled }) {
            return waitForChange(of: change.node)?.wait
        }
        if case let names = cluster.unusualGroups(where: { $0.configuration == nil }),
            !names.isEmpty
        {
            return Wait(.unreported(names), until: .evidence(overdueAt: overdue(cluster.at)))
        }
        return waitForMoves(
            cluster.movingGroups.filter {
                ![.zones, .load, .leaders, .space].contains(groups[$0]?.move?.why)
            })
    }

    /// A wait for the moves of these groups; nil if there are none.
    func waitForMoves(_ moving: [GroupID]) -> Wait? {
        moving.isEmpty ? nil : Wait(.moves, until: .others(moving.map(Matter.move)))
    }
}
