internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// The inputs that all parts of the planner share: one seat, its options and its group.
final class SeatContext {
    let situation: Situation
    let seat: Seat
    let options: SeatOptions
    /// The group of the seat. If the seat stops or clears the whole node, this is an empty
    /// placeholder.
    let observedGroup: ObservedGroup

    init(_ situation: Situation, _ seat: Seat, _ options: SeatOptions) {
        self.situation = situation
        self.seat = seat
        self.options = options
        observedGroup = ObservedGroup(
            situation, seat.group ?? GroupID(unchecked: ""), askedBy: seat.node)
    }
}

/// A part of the planner. The protocol provides shorthands for the seat and its step, and common
/// verdicts.
protocol PlannerComponent: RuleComponent {
    /// The seat that is being planned, with its options and its group.
    var context: SeatContext { get }
}

extension PlannerComponent {
    var situation: Situation { context.situation }
    var seat: Seat { _read { yield context.seat } }
    var step: Step { _read { yield context.seat.step } }
    var options: SeatOptions { _read { yield context.options } }
    var observedGroup: ObservedGroup { context.observedGroup }
    var node: NodeID { context.seat.node }
    /// The group of the seat; nil if the step stops the node's servers or clears its disk.
    var group: GroupID? { context.seat.group }
    var capabilities: Capabilities { observedGroup.capabilities(for: node) }

    /// The disk that the current step acts on. While a rejoining node's old member is being
    /// removed, that is the former disk.
    var store: StoreID {
        let memberOnFormerDisk =
            seat.want.isEntry && step.name == .remove
            ? observedGroup.recordedState.member(node) : nil
        return step.outstanding?.command.store ?? memberOnFormerDisk?.store ?? seat.store
    }

    /// When the step stops waiting for a restart. After this time it starts the node's server
    /// again, and no longer waits for a third voter that has restarted during the step.
    var restartDeadline: Timestamp { step.since + policy.catchUpTimeout }

    /// When the learner last reduced its lag or received snapshot data; the start of the step if it
    /// has done neither since.
    var lastProgressTime: Timestamp {
        max(observedGroup.reports.member(node)?.progressed ?? step.since, step.since)
    }

    /// The leader's newest report, if a majority has confirmed it and it agrees with the journal.
    ///
    /// - Parameter moment: reports up to this time do not count; nil: a report of any age does.
    func confirmedView(after moment: Timestamp?) -> GroupEvidence.Observation? {
        guard let leaderReport = observedGroup.latestLeaderReport, leaderReport.view.confirmed,
            leaderReport.term >= observedGroup.term,
            observedGroup.refusalIfViewDiffersFromJournal == nil
        else { return nil }
        if let moment, leaderReport.heard.appended <= moment { return nil }
        return leaderReport
    }

    /// Begins another step in place of the current one.
    func verdictSwitchingToStep(_ name: Step.Name) -> Verdict {
        .act(NonEmptyEvents(.step(.started(node, group, name))))
    }

    /// The events that mark the current step as failed.
    func eventsFailingStep(_ refusal: Refusal) -> NonEmptyEvents {
        NonEmptyEvents(.step(.failed(node, group, step.name, refusal)))
    }

    /// Waits for the leader's next report about the group.
    var waitForLeaderReport: Verdict {
        .wait(
            Wait(
                .view(observedGroup.id),
                until: .evidence(overdueAt: waitBuilder.overdueTime(step.since))))
    }
}
