package import MusterAgent
package import MusterCommandLine
import MusterJournal
import MusterLog
import MusterManager
import MusterRuntime

extension CommandError {
    /// The error for an operator if a log throws. Other errors stay as they are.
    package static func of(_ error: any Error) -> any Error {
        switch error {
        case let failure as ServiceFailure: of(failure.error)
        case let error as LogError: CommandError(error)
        case is ProjectionError: CommandError(.notFound, "\(error)")
        case ManagerError.log(let failure): CommandError(CommandError(failure).exitCode, "\(error)")
        case is JournalReader.Failure, is ManagerError: CommandError(.unreachable, "\(error)")
        default: error
        }
    }

    init(_ error: LogError) {
        let code: ExitCode =
            switch error {
            case .unavailable, .full, .missing, .notALog, .incompatible, .damaged, .unsafePlace,
                .topicMissing, .closed, .tooLarge, .offsetOutOfRange, .refused, .replaced:
                .unreachable
            case .permission: .notPermitted
            case .brokers(_, let fault): fault.cause == .login ? .notPermitted : .unreachable
            case .badURL, .badProperty, .unreadable: .usage
            case .topicDiffers, .topicUnsafe: .conflict
            case .badCopy: .altered
            case .readOnly: .failed
            }
        self.init(code, "\(error.description)")
    }
}

extension CommandError {
    /// The error of an agent that has ended by itself. The exit code is `conflict` only if a
    /// restart would not help. In all other cases, a service manager restarts the agent.
    package init(_ error: AgentError) {
        switch error {
        case .halted(let reason), .needsNewStart(let reason): self.init(.conflict, "\(reason)")
        case .log(let failure): self.init(failure)
        case .disk(let what, let problem): self.init(problem, what)
        }
    }

    /// The error for a problem with a file or folder of the node.
    package init(_ problem: LocalProblem, _ what: String) {
        let code: ExitCode =
            switch problem.kind {
            case .identity: .conflict
            case .permission: .notPermitted
            case .name: .usage
            case .fault: .failed
            }
        self.init(code, "\(what): \(problem.description)")
    }
}
