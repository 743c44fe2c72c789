package import MusterModel
internal import MusterPlanner
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Which seats does a change want in one group? This is all that the kinds of change differ in for a group.
///
/// | change | seats |
/// |---|---|
/// | join, promotion | the node votes, or is a learner if that is its role |
/// | demotion | the node is a learner |
/// | transfer | the node leads |
/// | removal, leave | the node is out |
/// | replacement | the old member is out, and the successor has its role |
package struct WantedSeats: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The seats that a change wants in one group; empty if it has nothing to do there.
    package func seats(for change: Change, in group: GroupID, owner: Seat.Owner) -> [Seat] {
        let earlier = seats[change.node, group]
        // A replacement that is tried again still has to fill the places that it has emptied.
        let isAgain =
            change.kind == .replace && owner == .change(change.node)
            && changes[change.node]?.began == change.began
            && earlier?.owner == owner && earlier?.hasLeft == true
        let isMember = groups.look(group) { $0.has(change.node, on: change.store) } ?? false
        let hasCommand = earlier?.step.outstanding != nil
        switch change.kind {
        case .join, .transfer: break
        case .remove, .leave: if !isMember && !hasCommand { return [] }
        case .promote, .demote: if groups[group]?.has(change.node) != true { return [] }
        case .replace:
            if !isMember && !isAgain && memberOnLostDisk(of: change, in: group) == nil { return [] }
        }
        let wanted = allSeats(
            of: change, in: group, after: isAgain ? earlier?.step : nil, owner: owner)
        return isAgain || !wanted.allSatisfy(\.isDone) ? wanted : []
    }

    /// The seats of a change in a group, each with its first step, also if they are reality already.
    ///
    /// - Parameter earlier: a step with which the old member of a replacement may have left.
    package func allSeats(
        of change: Change, in group: GroupID, after earlier: Step?, owner: Seat.Owner
    ) -> [Seat] {
        func seat(_ who: Change.Newcomer, _ want: Seat.Want, instead: NodeID? = nil) -> Seat {
            var step = Step(name: .done, since: now)
            step.added = seats[who.node, group].map { $0.who == who && $0.step.added } ?? false
            if who.node == change.node, let earlier {
                (step.removed, step.voter) = (earlier.removed, earlier.voter)
            }
            let seat = Seat(who, in: group, want, instead: instead, owner: owner, step: step)
            return withFirstStep(seat, in: group, isPromotion: change.kind == .promote)
        }
        switch change.kind {
        case .join: return [seat(change.own, change.role == .voter ? .voter : .voterOrLearner)]
        case .remove, .leave: return [seat(change.own, .out)]
        case .promote: return [seat(change.own, .voter)]
        case .demote: return [seat(change.own, .demoted)]
        case .transfer: return [seat(change.own, .leader)]
        case .replace: break
        }
        let (new, state) = (change.joiner, groups[group] ?? GroupState())
        // Rules 1.4 and 1.5: a node with useless data leaves. It comes in again when its disk is cleared.
        if change.isOnOldStore {
            let member = memberOnLostDisk(of: change, in: group) ?? change.own
            return [seat(member, .out, instead: change.node)]
        }
        let lacksVoter = state.voters.count < Int(state.desired)
        // Rule 1.8: a replica that replaces its own disk stays a learner.
        let votes =
            state.member(change.node)?.role == .voter || earlier?.voter == true
            || lacksVoter && (!change.isInPlace || change.role == .voter)
        var successor = seat(new, votes ? .voter : .voterOrLearner, instead: change.node)
        if change.isInPlace { return [successor] }
        let hasOldMemberGone = !state.has(change.node, on: change.store) && earlier?.name != .remove
        if hasOldMemberGone && !lacksVoter { successor.step.name = .done }
        return [seat(change.own, .out, instead: new.node), successor]
    }

    /// A seat that is about the whole node: its servers are to be stopped, or its disk is to be blank.
    ///
    /// - Parameter change: nil if the seat outlives its change.
    package func seat(forWholeNode who: Change.Newcomer, _ want: Seat.Want, of change: Change?)
        -> Seat
    {
        let step = Step(name: want == .blank ? .clear : .stop, since: now)
        return Seat(who, in: nil, want, owner: change.map { .change($0.node) }, step: step)
    }

    /// Rule 6.6: the seats that take the members without data out again which were added for these seats.
    package func seatsThatTakeBack(_ own: [Seat]) -> [Seat] {
        let hasOldMemberLeft = own.contains { $0.want == .out && $0.hasLeft }
        return own.compactMap { seat in
            guard seat.want.isEntry, let group = seat.group else { return nil }
            let member = groups[group]?.member(seat.node)
            let isLearner = member?.role == .learner && member?.isOn(seat.store) == true
            // If the group needs a successor and its disk is lost, the useless learner has to make room for
            // the new disk, whoever has added it.
            let isLost = hasOldMemberLeft && nodes[seat.node]?.identity.store != seat.store
            let isUseless =
                seat.step.name == .catchUp
                && ObservedGroup(situation, group, askedBy: seat.node).isUselessVoter(seat)
            guard isLearner || isUseless || seat.step.hasCommand, seat.step.added || isLost else {
                return nil
            }
            var given = seat
            given.want = .givenUp
            given.step = Step(name: .takeBack, since: now)
            (given.step.added, given.step.removed) = (seat.step.added, seat.step.removed)
            given.step.voter = seat.step.voter
            return given
        }
    }

    /// Rule 6.15: whether the seat has started a server that may become a voter at any moment. Other changes
    /// and permits learn that only from the seat, so its intent may not end.
    package func awaitsVote(_ seat: Seat) -> Bool {
        guard let group = seat.group, seat.step.name == .learner || seat.step.hasCommand else {
            return false
        }
        return situation.capabilities(of: group, for: seat.node).votesOnStart
            && nodes.look(seat.node) { $0.liveness == .up && $0.identity.store == seat.store }
                == true
            && ObservedGroup(situation, group).isAddingItself(seat)
    }

    /// The proof with which the replacement of a voter begins in a group. The only voter of a group
    /// leaves when its successor votes. So the successor's first step is proved instead of the removal.
    package func proveReplacement(
        _ change: Change, in group: GroupID, overrides: [Request.Override]
    )
        -> Proof
    {
        var (operation, subject) = (Proof.Change.replaceVoter, change.node)
        if policy.votersMax > 1, groups[group]?.voters == [change.node], !change.isInPlace,
            let step = seats(for: change, in: group, owner: .change(change.node)).last?.step.name,
            step.isEntry
        {
            subject = change.joiner.node
            let hasLearners = situation.capabilities(of: group, for: subject).learnersMax > 0
            operation = step != .learner ? .start : hasLearners ? .addLearner : .addVoter
        }
        return QuorumProver(situation)
            .prove(operation, of: subject, in: group, askedBy: change.node, overrides: overrides)
    }

    private func withFirstStep(_ new: Seat, in group: GroupID, isPromotion: Bool) -> Seat {
        var seat = new
        let before = seats[seat.node, group]?.step
        seat.step.name = SeatPlan(seat, ObservedGroup(situation, group, askedBy: seat.node)).next
        // A learner that is promoted by request runs already.
        if isPromotion && !seat.isDone { seat.step.name = .promote }
        // A new voter that has not caught up in time is waited for again.
        if seat.isDone, seat.want == .voter, seat.step.added, cluster.isVoter(seat.node, in: group),
            before?.name == .catchUp
        {
            seat.step.name = .catchUp
        }
        // A command in progress stays with the seat, whatever is wanted now.
        if let before, before.hasCommand { seat.step = before }
        return seat
    }

    /// For a replacement in place: the node's member on another disk than its present one; nil if the group
    /// has no such member.
    private func memberOnLostDisk(of change: Change, in group: GroupID) -> Change.Newcomer? {
        guard change.isInPlace, let store = groups[group]?.member(change.node)?.store,
            store != change.joiner.store
        else { return nil }
        return Change.Newcomer(node: change.node, store: store)
    }
}
