package import MusterModel
internal import MusterPlanner
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Translates a change into seats: the roles that it wants nodes to have in one group.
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
        // A retried replacement still has to add its successor to the groups that the old member
        // has already left.
        let isRetry =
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
            if !isMember && !isRetry && memberOnLostDisk(of: change, in: group) == nil { return [] }
        }
        let wanted = seatsIncludingFinished(
            of: change, in: group, after: isRetry ? earlier?.step : nil, owner: owner)
        return isRetry || !wanted.allSatisfy(\.isDone) ? wanted : []
    }

    /// The seats of a change in a group, each with its first step, including seats that need no
    /// work.
    ///
    /// - Parameter earlier: the old member's step in an earlier attempt at this replacement, if
    ///   any.
    package func seatsIncludingFinished(
        of change: Change, in group: GroupID, after earlier: Step?, owner: Seat.Owner
    ) -> [Seat] {
        func seat(_ disk: Change.NodeOnDisk, _ want: Seat.Want, instead: NodeID? = nil) -> Seat {
            var step = Step(name: .done, since: now)
            step.added = seats[disk.node, group].map { $0.who == disk && $0.step.added } ?? false
            if disk.node == change.node, let earlier {
                (step.removed, step.voter) = (earlier.removed, earlier.voter)
            }
            let seat = Seat(disk, in: group, want, instead: instead, owner: owner, step: step)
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
        let (new, state) = (change.joiningNode, groups[group] ?? GroupState())
        // Rules 1.4 and 1.5: a node with unusable data first leaves the group. It rejoins after its
        // disk has been cleared.
        if change.rejoinsAfterClearingDisk {
            let member = memberOnLostDisk(of: change, in: group) ?? change.own
            return [seat(member, .out, instead: change.node)]
        }
        let lacksVoter = state.voters.count < Int(state.desired)
        // The successor must vote if the old member did, or if the group lacks a voter. A missing
        // voter does not promote an intended learner that rejoins with a new disk (rule 1.8).
        let votes =
            state.member(change.node)?.role == .voter || earlier?.voter == true
            || lacksVoter && (!change.isInPlace || change.role == .voter)
        var successor = seat(new, votes ? .voter : .voterOrLearner, instead: change.node)
        if change.isInPlace { return [successor] }
        let hasOldMemberGone = !state.has(change.node, on: change.store) && earlier?.name != .remove
        if hasOldMemberGone && !lacksVoter { successor.step.name = .done }
        return [seat(change.own, .out, instead: new.node), successor]
    }

    /// A seat that belongs to no group, and stops the node's servers or clears its disk.
    ///
    /// - Parameter change: the owner of the seat; nil if the work should continue after the change
    ///   has ended.
    package func seat(forWholeNode disk: Change.NodeOnDisk, _ want: Seat.Want, of change: Change?)
        -> Seat
    {
        let step = Step(name: want == .blank ? .clear : .stop, since: now)
        return Seat(disk, in: nil, want, owner: change.map { .change($0.node) }, step: step)
    }

    /// Rule 6.6: the seats that undo a failed change, by removing the members that it added and
    /// that are not yet working voters.
    package func seatsUndoingAdditions(_ ownedSeats: [Seat]) -> [Seat] {
        let hasOldMemberLeft = ownedSeats.contains { $0.want == .out && $0.hasLeft }
        return ownedSeats.compactMap { seat in
            guard seat.want.isEntry, let group = seat.group else { return nil }
            let member = groups[group]?.member(seat.node)
            let isLearner = member?.role == .learner && member?.isOn(seat.store) == true
            // If the old member is gone and the successor has lost its disk, remove the successor's
            // learner even if Muster did not add it. The successor could not rejoin otherwise.
            let isLost = hasOldMemberLeft && nodes[seat.node]?.identity.store != seat.store
            let votesWithoutData =
                seat.step.name == .catchUp
                && ObservedGroup(situation, group, askedBy: seat.node)
                    .isSurplusVoterWithoutData(
                        seat)
            guard isLearner || votesWithoutData || seat.step.hasCommand, seat.step.added || isLost
            else { return nil }
            var rollback = seat
            rollback.want = .givenUp
            rollback.step = Step(name: .takeBack, since: now)
            (rollback.step.added, rollback.step.removed) = (seat.step.added, seat.step.removed)
            rollback.step.voter = seat.step.voter
            return rollback
        }
    }

    /// Rule 6.15: whether Muster has started a server for this seat that may add itself as a voter
    /// at any moment. The change must not end then, because only its seat tells the safety checks
    /// about that server.
    package func mayBecomeVoterByItself(_ seat: Seat) -> Bool {
        guard let group = seat.group, seat.step.name == .learner || seat.step.hasCommand else {
            return false
        }
        return situation.capabilities(of: group, for: seat.node).votesOnStart
            && nodes.look(seat.node) { $0.agent.isHeard && $0.identity.store == seat.store }
                == true
            && ObservedGroup(situation, group).mayAddItselfAsVoter(seat)
    }

    /// The proof that is needed to start replacing a voter. Normally it proves the removal of the
    /// old member. If that member is the only voter, it proves the successor's first step instead.
    package func proveReplacement(
        _ change: Change, in group: GroupID, overrides: [Request.Override]
    ) -> Proof {
        var (operation, subject) = (Proof.Change.replaceVoter, change.node)
        if policy.votersMax > 1, groups[group]?.voters == [change.node], !change.isInPlace,
            let step = seats(for: change, in: group, owner: .change(change.node)).last?.step.name,
            step.isEntry
        {
            subject = change.joiningNode.node
            let hasLearners = situation.capabilities(of: group, for: subject).learnersMax > 0
            operation = step != .learner ? .start : hasLearners ? .addLearner : .addVoter
        }
        return QuorumProver(situation)
            .prove(operation, of: subject, in: group, askedBy: change.node, overrides: overrides)
    }

    /// Returns the seat with its first step, which follows from the group's members and from the
    /// node's previous seat in the group.
    private func withFirstStep(_ new: Seat, in group: GroupID, isPromotion: Bool) -> Seat {
        var seat = new
        let previousStep = seats[seat.node, group]?.step
        seat.step.name =
            SeatPlan(seat, ObservedGroup(situation, group, askedBy: seat.node)).nextStep
        // A requested promotion skips the earlier steps, because the learner is already running.
        if isPromotion && !seat.isDone { seat.step.name = .promote }
        // If an earlier attempt added this voter but it has not caught up, continue with `catchUp`.
        if seat.isDone, seat.want == .voter, seat.step.added, cluster.isVoter(seat.node, in: group),
            previousStep?.name == .catchUp
        {
            seat.step.name = .catchUp
        }
        // Keep a step whose command is in progress, because the command's outcome still has to be
        // tracked.
        if let previousStep, previousStep.hasCommand { seat.step = previousStep }
        return seat
    }

    /// For a node that rejoins with a new disk: the member that the group still lists with the
    /// former disk; nil if there is none.
    private func memberOnLostDisk(of change: Change, in group: GroupID) -> Change.NodeOnDisk? {
        guard change.isInPlace, let store = groups[group]?.member(change.node)?.store,
            store != change.joiningNode.store
        else { return nil }
        return Change.NodeOnDisk(node: change.node, store: store)
    }
}
