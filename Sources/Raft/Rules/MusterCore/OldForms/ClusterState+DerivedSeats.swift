internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

// Old releases stored steps inside a change, and not in seats. A manager migrates them with its
// first decision, so the rules see only seats.

extension ClusterState {
    /// This state, with the steps of old releases converted to seats.
    var withLegacyStepsMigrated: ClusterState {
        hasLegacySteps ? decider(Evidence(), at: at).cluster : self
    }

    /// A decider that works on the migrated state, and records the migration with its first
    /// decision.
    @inline(never)
    func deciderMigratingLegacySteps(_ evidence: Evidence, at moment: Timestamp) -> Decider {
        var migrated = self
        migrated.apply(OldEvent.seatsDerived([]))
        let wanted = WantedSeats(migrated.decider(Evidence(), at: at).situation)
        // A stalled and a running change may have the same successor. Put running changes last, so
        // that their seats win.
        let ordered = changes.values.filter(\.isStalled) + changes.values.filter { !$0.isStalled }
        let seats =
            ordered.flatMap { wanted.seatsForLegacySteps($0, .change($0.node)) }
            + movesByGroup.flatMap { wanted.seatsForLegacySteps($1.change, .move($0)) }
        let event = OldEvent.seatsDerived(Seats(seats).all)
        migrated.apply(event)
        return Decider(
            Situation(migrated, evidence: evidence, at: moment), migrationEvent: .old(event))
    }
}

extension WantedSeats {
    /// Converts the steps that an old release stored in a change to seats. Each step continues in
    /// the seat of the node that it affects.
    fileprivate func seatsForLegacySteps(_ change: Change, _ owner: Seat.Owner) -> [Seat] {
        var result: [Seat] = []
        if let step = change.oldSteps.whole {
            let want: Seat.Want =
                step.name == .clear || change.kind == .join && change.oldFailure == nil
                ? .blank : .stopped
            result.append(
                Seat(change.affectedNode(of: .stop), in: nil, want, owner: owner, step: step))
        }
        for (group, step) in change.oldSteps.byGroup {
            for var seat in seatsIncludingFinished(of: change, in: group, after: step, owner: owner)
            {
                if seat.node == change.affectedNode(of: step.name).node || step.name == .done {
                    seat.step = step
                }
                seat.step.added = step.added && seat.node == change.joiningNode.node
                seat.step.removed = step.removed && seat.node == change.node
                result.append(seat)
            }
        }
        return result
    }
}

extension Change {
    /// The node that a step acts on. In a replacement that is the successor, except for the steps
    /// that remove the old member.
    fileprivate func affectedNode(of step: Step.Name) -> NodeOnDisk {
        switch step {
        case .transfer, .remove: own
        case .stop: oldFailure == nil ? own : joiningNode
        case .clear, .seed, .start, .learner, .catchUp, .promote, .demote, .takeBack, .done:
            joiningNode
        }
    }
}
