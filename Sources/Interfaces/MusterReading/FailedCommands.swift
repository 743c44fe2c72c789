import MusterCore
import MusterJournal
import MusterLog
import MusterModel
import MusterViews
import MusterWire

/// Finds what agents said about failed commands.
enum FailedCommands {
    /// What an agent said of the last failed command for the node; nil if it said nothing.
    static func lastReason(
        of failing: FailingStep, _ state: ClusterState, _ log: any EventLog
    ) async throws -> String? {
        // A command is named after its decision.
        let decisions = Set(state.nodes[failing.node]?.trail.sequences ?? [])
        let inputs = InputReader()
        var reason: String?
        for number in try await log.partitions(of: .events) {
            try await log.read(TopicPartition(.events, number), since: failing.step.step.since) {
                // Unreadable inputs are in quarantine.
                guard let incoming = try? inputs.read($0), incoming.message.cluster == state.id,
                    case .fact(let fact) = incoming.message.content
                else { return }
                switch fact {
                case .commandFailed(let report, _), .commandOutcomeUnknown(let report):
                    if decisions.contains(report.command.sequence), !report.detail.isEmpty {
                        reason = report.detail
                    }
                default: break
                }
            }
        }
        return reason
    }
}
