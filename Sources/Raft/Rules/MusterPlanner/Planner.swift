package import MusterModel
internal import MusterSafety
package import MusterVerdicts

/// Rule 6.2: what is the next step from the observed group to the wanted one?
///
/// A *seat* says what is wanted of one node in one group: the node should vote, be a learner, lead,
/// or be out. The planner does not know why a seat is wanted. It gets the seat and its
/// `SeatOptions`, and nothing else of the change that owns the seat.
///
/// ```
///  coming in:   clear ─► seed ─► start ─► learner ─► catchUp ─► promote
///  going out:   transfer ─► remove ─► stop
/// ```
///
/// `SeatPlan` finds the step from the present members, and `StepMachine` carries it out. Three
/// things always hold:
///
/// - A step that changes the members needs a proof, and a group has only one such command at a
///   time.
/// - The seats of a group are evaluated in a fixed order: what makes the group stronger comes
///   first.
/// - A seat that cannot take its step says why, and the seats after it are still evaluated.
///
/// For example, n4 replaces n3 while the dead n2 is removed. If n4 has caught up, its promotion is
/// tried first. If that is refused, the dead n2 leaves. The healthy n3 leaves last.
package struct Planner: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Evaluates the seats of one group in order of priority, and passes each verdict to
    /// `listener`. Stops when `listener` returns false.
    package func evaluate(
        _ wanted: [(seat: Seat, options: SeatOptions)], _ listener: VerdictListener
    ) {
        let ordered = wanted.map { SeatContext(situation, $0.seat, $0.options) }.sorted(
            by: hasHigherPriority)
        for context in ordered where !listener(WorkItem(context.seat), StepMachine(context).verdict)
        {
            return
        }
    }

    /// The verdict on one seat.
    package func verdict(on seat: Seat, _ options: SeatOptions) -> Verdict {
        StepMachine(SeatContext(situation, seat, options)).verdict
    }

    /// The events if the agent reports that the seat's command has failed without an effect.
    ///
    /// - Parameter agentMessage: the agent's description of the failure.
    package func events(
        after failure: CommandFailure, of issuedCommand: IssuedCommand, on seat: Seat,
        _ options: SeatOptions, agentMessage: String
    ) -> NonEmptyEvents {
        let context = SeatContext(situation, seat, options)
        let lastCopies = SecondMemberCopies(context)?.events(
            after: failure, of: issuedCommand.command)
        return PendingCommand(context, issuedCommand)
            .eventsAfterFailure(failure, agentMessage: agentMessage).appending(lastCopies ?? [])
    }

    // MARK: The order of seats

    /// The order in which steps are tried. Steps that strengthen the group come first, and steps
    /// that weaken it come last.
    private enum StepPriority: Comparable {
        case commandInProgress
        /// The step changes no members, for example the start of a server.
        case localToNode
        case promotion
        /// The removal of a member that does not count towards the healthy majority.
        case removalOfUnhealthyMember
        case newLearner
        /// The removal of a voter whose successor already votes. It precedes the removal of other
        /// healthy voters, because the group may be able to spare only one.
        case removalOfReplacedVoter
        case removalOfHealthyVoter
    }

    /// Orders two seats. The health of members is read only if the order depends on it, because a
    /// decision has to store all evidence that it reads.
    private func hasHigherPriority(_ one: SeatContext, _ other: SeatContext) -> Bool {
        if outranksAllRemovals(one) != outranksAllRemovals(other) {
            return outranksAllRemovals(one)
        }
        return (priority(one), one.options.changeStartTime, one.seat.node)
            < (priority(other), other.options.changeStartTime, other.seat.node)
    }

    private func outranksAllRemovals(_ context: SeatContext) -> Bool {
        let step = context.seat.step
        let weakens = step.name == .transfer || step.name == .remove || step.name == .demote
        return step.hasCommand || !weakens && priority(context) < .removalOfUnhealthyMember
    }

    private func priority(_ context: SeatContext) -> StepPriority {
        if context.seat.step.hasCommand { return .commandInProgress }
        switch context.seat.step.name {
        case .clear, .seed, .start, .catchUp, .stop, .done: return .localToNode
        case .promote: return .promotion
        case .takeBack: return .removalOfUnhealthyMember
        case .learner: return .newLearner
        case .transfer, .remove, .demote:
            if !context.observedGroup.healthyVoters.contains(context.seat.node) {
                return .removalOfUnhealthyMember
            }
            return context.observedGroup.isVoter(context.seat.instead)
                ? .removalOfReplacedVoter : .removalOfHealthyVoter
        }
    }
}
