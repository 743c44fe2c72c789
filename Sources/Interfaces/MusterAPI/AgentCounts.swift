package import MusterAgent
package import MusterHTTP
import MusterModel
import MusterViews
import Synchronization

/// Counts the work of an agent since its start, for metrics.
package final class AgentCounts: Sendable {
    private struct Key: Hashable {
        let action: String
        let outcome: String
    }

    private struct State {
        var commands: [Key: UInt64] = [:]
        /// Whether the last observation of the servers of the node succeeded; nil before the first
        /// one.
        var sees: Bool?
    }

    private let state = Mutex(State())

    package init() {}

    /// Adds the counts to the page.
    package func write(to page: inout MetricsPage) {
        let state = state.withLock { $0 }
        if let sees = state.sees {
            page.add(
                "muster_agent_server_visible", .gauge,
                "Whether the agent can observe the node's servers.", sees ? 1 : 0)
        }
        let commands = state.commands.sorted {
            ($0.key.action, $0.key.outcome) < ($1.key.action, $1.key.outcome)
        }
        page.add(
            "muster_agent_commands_total", .counter, "Executed commands, by outcome.",
            commands.map {
                .init(["action": $0.key.action, "outcome": $0.key.outcome], Double($0.value))
            })
    }
}

extension AgentCounts: AgentWitness {
    /// Notes whether the last observation succeeded.
    package func observed(_ isSeen: Bool) { state.withLock { $0.sees = isSeen } }

    /// Counts a command that has ended.
    package func ended(_ work: Work, _ outcome: CommandOutcome) {
        let word =
            switch outcome {
            case .succeeded: "succeeded"
            case .failed: "failed"
            case .unknown: "unknown"
            }
        let key = Key(action: "\(work.command.action.name)", outcome: word)
        state.withLock { $0.commands[key, default: 0] += 1 }
    }
}
