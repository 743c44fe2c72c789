package import MusterModel

/// The result of a command, as reported by its executor.
package enum CommandOutcome: Hashable, Sendable {
    /// The command succeeded, or nothing had to be changed. After a copy, `index` is the last entry
    /// of the copied data.
    case succeeded(detail: String, index: LogIndex? = nil)
    /// The command failed without an effect.
    case failed(CommandFailure, detail: String)
    /// The command may or may not have had an effect.
    case unknown(detail: String)

    /// A failure without an effect.
    package static func failed(
        _ code: CommandFailure.Code, retryable: Bool = true, hint: NodeID? = nil, _ detail: String
    ) -> CommandOutcome {
        .failed(CommandFailure(code: code, retryable: retryable, leaderHint: hint), detail: detail)
    }

    /// The failure of a command that the engine's own check forbids; nil if the check allows the
    /// command.
    package static func veto(by check: EngineCheck, of command: Command) -> CommandOutcome? {
        guard let reason = check.veto(accepting: command.risks) else { return nil }
        var failure = CommandFailure(code: .preconditionFailed, retryable: true, leaderHint: nil)
        failure.harms = check.harms
        return .failed(failure, detail: "the engine's own check refuses: \(reason)")
    }

    /// The agent's description of the result.
    package var detail: String {
        switch self {
        case .succeeded(let detail, _), .failed(_, let detail), .unknown(let detail): detail
        }
    }

    /// The message that reports the result.
    package func fact(_ report: CommandReport) -> Fact {
        switch self {
        case .succeeded: .commandSucceeded(report)
        case .failed(let failure, _): .commandFailed(report, failure)
        case .unknown: .commandOutcomeUnknown(report)
        }
    }
}
