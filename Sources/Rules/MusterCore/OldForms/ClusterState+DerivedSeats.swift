internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

// Releases without seats keep the steps of a change in its record. A manager derives the seats with
// its first decision, so the rules never see an old step.

extension ClusterState {
    /// The state with seats instead of old steps.
    var withDerivedSeats: ClusterState {
        hasOldSteps ? decider(Evidence(), at: at).cluster : self
    }

    /// A decider for the state with derived seats.
    @inline(never)
    func deciderWithDerivedSeats(_ evidence: Evidence, at moment: Timestamp) -> Decider {
        var bare = self
        bare.apply(OldEvent.seatsDerived([]))
        let wanted = WantedSeats(bare.decider(Evidence(), at: at).situation)
        // A running change may have taken the newcomer of a stalled one. The later seat counts.
        let ordered = changes.values.filter(\.isStalled) + changes.values.filter { !$0.isStalled }
        let seats =
            ordered.flatMap { wanted.derivedSeats($0, .change($0.node)) }
            + movesByGroup.flatMap { wanted.derivedSeats($1.change, .move($0)) }
        let event = OldEvent.seatsDerived(Seats(seats).all)
        bare.apply(event)
        return Decider(Situation(bare, evidence: evidence, at: moment), unrecorded: .old(event))
    }
}

extension WantedSeats {
    /// The seats that the change wants now. The one that its step is about continues that step.
    fileprivate func derivedSeats(_ change: Change, _ owner: Seat.Owner) -> [Seat] {
        var result: [Seat] = []
        if let step = change.oldSteps.whole {
            let want: Seat.Want =
                step.name == .clear || change.kind == .join && change.oldFailure == nil
                ? .blank : .stopped
            result.append(Seat(change.subject(of: .stop), in: nil, want, owner: owner, step: step))
        }
        for (group, step) in change.oldSteps.byGroup {
            for var seat in allSeats(of: change, in: group, after: step, owner: owner) {
                if seat.node == change.subject(of: step.name).node || step.name == .done {
                    seat.step = step
                }
                seat.step.added = step.added && seat.node == change.joiner.node
                seat.step.removed = step.removed && seat.node == change.node
                result.append(seat)
            }
        }
        return result
    }
}

extension Change {
    /// The node of a step. In a replacement that is the newcomer, except for steps that remove the
    /// old member.
    fileprivate func subject(of step: Step.Name) -> Newcomer {
        switch step {
        case .transfer, .remove: own
        case .stop: oldFailure == nil ? own : joiner
        case .clear, .seed, .start, .learner, .catchUp, .promote, .demote, .takeBack, .done: joiner
        }
    }
}
