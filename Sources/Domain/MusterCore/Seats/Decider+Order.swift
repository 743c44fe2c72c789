internal import MusterModel

// Rule 6.2: the planner. It judges the seats of a group in a fixed order, and the first one that can
// take a step takes it. A seat that cannot says why, and keeps no other one waiting.

extension Decider {
    /// Judges a group: its dispute, its move, and then its seats.
    ///
    /// - Parameter owner: the change whose seats count; nil: all.
    func judgeSeats(of group: GroupID, only owner: Seat.Owner? = nil, _ listen: Listener) {
        let move = groups.look(group) { $0.move.map { Intent.move($0, in: group) } } ?? nil
        guard listen(.dispute(group), verdict(onDisputeIn: group)),
            listen(.move(group), move.map { verdict(on: $0) } ?? .settled)
        else { return }
        var machines: [StepMachine] = []
        for seat in seats.of(group) where cluster.isWorking(seat) {
            let isMeant = owner == nil || seat.owner == owner
            if isMeant && (seat.owner != .move(group) || hasTurn(group)) {
                machines.append(StepMachine(self, seat))
            }
        }
        machines.sort { $0.precedes($1) }
        for machine in machines where !listen(Matter(machine.seat), machine.verdict) { return }
    }
}

extension StepMachine {
    /// What makes the group stronger comes first, and what makes it weaker last.
    fileprivate enum Rank: Comparable {
        case commandInProgress
        /// The step needs no change of the group.
        case onNode
        case promotion
        /// A member leaves that the group does not rely on.
        case uselessMember
        case newLearner
        /// The group may be able to spare only one voter, so it is the one whose successor votes.
        case succeededVoter
        case healthyVoter
    }

    /// A decision contains what it reads, so the health of members is read only where it decides the order.
    fileprivate func precedes(_ other: StepMachine) -> Bool {
        if isUrgent != other.isUrgent { return isUrgent }
        return (rank, change.began, node) < (other.rank, other.change.began, other.node)
    }

    private var isUrgent: Bool {
        let weakens = step.name == .transfer || step.name == .remove || step.name == .demote
        return step.hasCommand || !weakens && rank < .uselessMember
    }

    private var rank: Rank {
        if step.hasCommand { return .commandInProgress }
        switch step.name {
        case .clear, .seed, .start, .catchUp, .stop, .done: return .onNode
        case .promote: return .promotion
        case .takeBack: return .uselessMember
        case .learner: return .newLearner
        case .transfer, .remove, .demote:
            if !context.healthyVoters.contains(node) { return .uselessMember }
            return context.isVoter(seat.instead) ? .succeededVoter : .healthyVoter
        }
    }

    /// Rule 6.12: the other seat of a replacement, if it is its turn; nil otherwise.
    var precedingSeat: Seat? {
        guard let name = seat.instead, name != node, let other = decider.seats[name, group],
            other.owner == seat.owner, !other.isDone
        else { return nil }
        if seat.want == .out && other.step.hasFailed { return other }
        let (old, new) = seat.want == .out ? (seat, other) : (other, seat)
        guard old.want == .out, new.want.isEntry, context.isVoter(old.node) else { return nil }
        let first = successorGoesFirst(new, insteadOf: old) ? new : old
        return first == seat ? nil : other
    }

    /// The successor gets its vote first if it can, so that the group never has fewer voters.
    private func successorGoesFirst(_ new: Seat, insteadOf old: Seat) -> Bool {
        // The only voter cannot leave before, however unhealthy it is.
        if context.voters == [old.node] { return true }
        // Rule 6.15: no other change begins meanwhile, so the two would wait for each other.
        if context.isAddingItself(new) { return true }
        let capabilities = decider.capabilities(of: context.group, for: new.node)
        var isOldHealthy: Bool { context.healthyVoters.contains(old.node) }
        if context.view(of: new.node) == nil {
            let needsAllVoters = capabilities.addNeedsAllVoters && !isOldHealthy
            if needsAllVoters || decider.shareAddress(old.node, new.node) { return false }
        }
        // Somebody may have added a learner, although Muster adds none with this engine.
        let getsItsVoteNext =
            new.step.name == .promote || new.step.name == .learner && capabilities.learnersMax == 0
            || new.step.name == .start && capabilities.votesOnStart
        if !getsItsVoteNext { return true }
        // A silent member may return, and would then be one voter too many.
        if change.reason == .silence || !isOldHealthy { return false }
        let quorum = Quorum(voters: context.voters.count, healthy: context.healthyVoters.count)
        return quorum.canGrow && quorum.voters < Int(policy.votersMax)
    }
}
