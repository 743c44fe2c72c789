package import MusterModel
internal import MusterSafety
package import MusterVerdicts

/// Rule 6.2: what is the next step from the observed group to the wanted one?
///
/// A *seat* is a wish about one node in one group: it should vote, be a learner, lead, or be out. The planner
/// does not know why a seat is wanted. It gets the seat and its `SeatTerms`, and nothing else of its owner.
///
/// ```
///  coming in:   clear ─► seed ─► start ─► learner ─► catchUp ─► promote
///  going out:   transfer ─► remove ─► stop
/// ```
///
/// `SeatPlan` finds the step from the present members, and `StepMachine` carries it out. Three things always hold:
///
/// - A step that changes the members needs a proof, and a group has only one such command at a time.
/// - The seats of a group are judged in a fixed order: what makes the group stronger comes first.
/// - A seat that cannot take its step says why, and keeps no other seat waiting.
///
/// For example, n4 replaces n3 while the dead n2 is removed. If n4 has caught up, its promotion is tried first.
/// If that is refused, the dead n2 leaves. The healthy n3 leaves last.
package struct Planner: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Gives the verdicts on these seats of one group, in their order.
    package func judge(_ wanted: [(seat: Seat, terms: SeatTerms)], _ listen: VerdictListener) {
        let ordered = wanted.map { SeatWork(situation, $0.seat, $0.terms) }.sorted(by: goesFirst)
        for work in ordered where !listen(Matter(work.seat), StepMachine(work).verdict) { return }
    }

    /// The verdict on one seat.
    package func verdict(on seat: Seat, _ terms: SeatTerms) -> Verdict {
        StepMachine(SeatWork(situation, seat, terms)).verdict
    }

    /// The events if the agent reports that the seat's command has failed without an effect.
    ///
    /// - Parameter said: the agent's own words.
    package func events(
        after failure: CommandFailure, of outstanding: Outstanding, on seat: Seat,
        _ terms: SeatTerms, said: String
    ) -> Events {
        CommandWatch(SeatWork(situation, seat, terms), outstanding).failed(failure, said: said)
    }

    // MARK: The order

    /// What makes the group stronger comes first, and what makes it weaker last.
    private enum Rank: Comparable {
        case commandInProgress
        /// The step needs no change of the group.
        case onNode
        case promotion
        /// A member leaves that the group does not rely on.
        case uselessMember
        case newLearner
        /// A voter leaves whose successor votes already. The group may be able to spare only one voter.
        case succeededVoter
        case healthyVoter
    }

    /// A decision stores the evidence that it reads, so the health of members is read only where it
    /// decides the order.
    private func goesFirst(_ one: SeatWork, _ other: SeatWork) -> Bool {
        if isUrgent(one) != isUrgent(other) { return isUrgent(one) }
        return (rank(one), one.terms.began, one.seat.node)
            < (rank(other), other.terms.began, other.seat.node)
    }

    private func isUrgent(_ work: SeatWork) -> Bool {
        let step = work.seat.step
        let weakens = step.name == .transfer || step.name == .remove || step.name == .demote
        return step.hasCommand || !weakens && rank(work) < .uselessMember
    }

    private func rank(_ work: SeatWork) -> Rank {
        if work.seat.step.hasCommand { return .commandInProgress }
        switch work.seat.step.name {
        case .clear, .seed, .start, .catchUp, .stop, .done: return .onNode
        case .promote: return .promotion
        case .takeBack: return .uselessMember
        case .learner: return .newLearner
        case .transfer, .remove, .demote:
            if !work.observed.healthyVoters.contains(work.seat.node) { return .uselessMember }
            return work.observed.isVoter(work.seat.instead) ? .succeededVoter : .healthyVoter
        }
    }
}
