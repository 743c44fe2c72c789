internal import MusterChanges
internal import MusterIntents
internal import MusterModel
internal import MusterPlanner
internal import MusterSafety
internal import MusterVerdicts

/// Rule 5.5: what follows from an agent's report about a command?
///
/// Only the first report of the process that got the command counts. A success is only noted here:
/// the step ends when its effect is observed.
struct CommandOutcomes: RuleComponent {
    let situation: Situation

    init(_ situation: Situation) { self.situation = situation }

    /// The outcome of a command, as its agent reports it.
    enum Outcome {
        case succeeded
        case failed(CommandFailure)
        /// The agent has restarted during the command, or got no answer from its server.
        case unknown

        /// The failure to record; nil for a success. An unknown outcome becomes a retryable
        /// failure, which callers use only for commands that are safe to repeat.
        fileprivate var failure: CommandFailure? {
            switch self {
            case .succeeded: nil
            case .failed(let failure): failure
            case .unknown: CommandFailure(code: .failed, retryable: true, leaderHint: nil)
            }
        }
    }

    func events(for report: CommandReport, _ outcome: Outcome) -> [Event] {
        if let nodeState = nodes[report.executor.node], nodeState.addressCorrection != nil,
            let events = AddressRepair(situation, nodeState)
                .events(after: report, hasFailed: outcome.failure != nil)
        {
            return events
        }
        guard let seat = seats.all.first(where: { $0.step.outstanding?.id == report.command }),
            let outstanding = seat.step.outstanding, outstanding.succeeded == nil,
            outstanding.command.executor == report.executor
        else { return [] }
        let reported = Event.command(.reported(report.command, seat.node, seat.group))
        // The command's outcome is already in doubt, for example after a timeout. Only record that
        // the agent has reported: the leader's next view decides whether the command took effect.
        if case .inDoubt = seat.step.phase { return [reported] }
        if case .unknown = outcome, outstanding.command.require != nil {
            return [.command(.inDoubt(report.command, seat.node, seat.group)), reported]
        }
        guard let failure = outcome.failure else { return [reported] }
        let lastCopies = LastCopyGuard(situation, of: seat.node)?
            .events(after: failure, of: outstanding.command)
        let attempt = Planner(situation).events(
            after: failure, of: outstanding, on: seat, SeatOptions(of: seat, in: cluster),
            agentMessage: report.detail)
        return (lastCopies ?? []) + attempt.all
    }
}
