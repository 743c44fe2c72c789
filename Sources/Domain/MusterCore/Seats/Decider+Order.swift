internal import MusterModel

// Rule 6.2: the planner. It tries the seats of a group in a fixed order, and the first one that can
// make a move makes it. A seat that cannot says why, and keeps no other one waiting.

extension Decider {
    /// The next events of a group: the end of a dispute, the end of its move, or a step of a seat.
    ///
    /// - Parameter owner: the change whose seats count; nil: all.
    func decideSeats(of group: GroupID, only owner: Seat.Owner? = nil) -> [Event] {
        let newer = endOfDispute(in: group)
        let end = newer.isEmpty ? endOfMove(in: group) : newer
        if !end.isEmpty { return end }
        var machines = seats.of(group)
            .filter { cluster.isWorking($0) && (owner == nil || $0.owner == owner) }
            .filter { $0.owner != .move(group) || hasTurn(group) }
            .map { StepMachine(self, $0) }
        machines.sort { ($0.rank, $0.saga.began, $0.node) < ($1.rank, $1.saga.began, $1.node) }
        for machine in machines {
            let events = machine.move()
            if !events.isEmpty { return events }
        }
        return []
    }
}

extension StepMachine {
    /// What makes the group stronger comes first, and what makes it weaker last.
    fileprivate var rank: Int {
        if step.outstanding != nil { return 0 }
        switch step.name {
        case .clear, .seed, .start, .catchUp, .stop, .done: return 1
        case .promote: return 2
        case .takeBack: return 3
        case .learner: return 4
        case .transfer, .remove, .demote:
            if !context.healthyVoters.contains(node) { return 3 }
            // The group can spare a voter whose successor votes, and perhaps no other one.
            return context.isVoter(seat.instead) ? 5 : 6
        }
    }

    /// Rule 6.12: whether it is the turn of the other seat of a replacement. The successor gets its
    /// vote first if it can, so that the group never has fewer voters.
    var waitsForOtherSeat: Bool {
        guard let name = seat.instead, name != node, let other = decider.seats[name, group],
            other.owner == seat.owner, !other.isDone
        else { return false }
        if seat.want == .out && other.step.failure != nil { return true }
        let (old, new) = seat.want == .out ? (seat, other) : (other, seat)
        guard old.want == .out, new.want.isEntry, context.isVoter(old.node) else { return false }
        let capabilities = decider.capabilities(of: context.group, for: new.node)
        let isHealthy = context.healthyVoters.contains(old.node)
        // The engine may add nobody while the old voter is away.
        if capabilities.addNeedsAllVoters && !isHealthy && context.view(of: new.node) == nil {
            return seat == new
        }
        guard new.step.name == (capabilities.learnersMax == 0 ? .learner : .promote) else {
            return seat == old
        }
        // A silent member may return, and would then be one voter too many.
        let quorum = Quorum(voters: context.voters.count, healthy: context.healthyVoters.count)
        let isRoom =
            saga.reason != .silence && isHealthy && quorum.canGrow
            && quorum.voters < Int(policy.votersMax)
        return isRoom == (seat == old)
    }
}
