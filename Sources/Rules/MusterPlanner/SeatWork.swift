internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// A seat with its terms and its group: what all parts of the planner look at.
final class SeatWork {
    let situation: Situation
    let seat: Seat
    let terms: SeatTerms
    /// The seat's group. For a seat about the whole node, it is a group without members.
    let observed: ObservedGroup

    init(_ situation: Situation, _ seat: Seat, _ terms: SeatTerms) {
        self.situation = situation
        self.seat = seat
        self.terms = terms
        observed = ObservedGroup(
            situation, seat.group ?? GroupID(unchecked: ""), askedBy: seat.node)
    }
}

/// A part of the planner. The protocol gives short names to the seat and its step, and the verdicts that
/// all parts share.
protocol StepRule: RuleComponent {
    /// The seat that it judges.
    var work: SeatWork { get }
}

extension StepRule {
    var situation: Situation { work.situation }
    var seat: Seat { _read { yield work.seat } }
    var step: Step { _read { yield work.seat.step } }
    var terms: SeatTerms { _read { yield work.terms } }
    var observed: ObservedGroup { work.observed }
    var node: NodeID { work.seat.node }
    /// Nil if the step is for the whole node.
    var group: GroupID? { work.seat.group }
    var capabilities: Capabilities { observed.capabilities(for: node) }

    /// The disk that the step is about. A member on a lost disk leaves before the seat's own disk comes in.
    var store: StoreID {
        let lost = seat.want.isEntry && step.name == .remove ? observed.recorded.member(node) : nil
        return step.outstanding?.command.store ?? lost?.store ?? seat.store
    }

    /// Until when a node that restarts is waited for.
    var restartDeadline: Timestamp { step.since + policy.catchUpTimeout }

    /// When the learner last came closer to the leader or got bytes of a snapshot, or else when the step began.
    var lastProgress: Timestamp {
        max(observed.reports.member(node)?.progressed ?? step.since, step.since)
    }

    /// Begins another step in place of the current one.
    func begin(_ name: Step.Name) -> Verdict { .act(Events(.step(.started(node, group, name)))) }

    /// Ends the step, because it cannot succeed any more.
    func fail(_ refusal: Refusal) -> Events {
        Events(.step(.failed(node, group, step.name, refusal)))
    }

    /// A wait for the next view of the group.
    var waitForView: Verdict {
        .wait(Wait(.view(observed.id), until: .evidence(overdueAt: waits.overdue(step.since))))
    }
}
