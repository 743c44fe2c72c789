import MusterJournal
import MusterLog
import MusterModel
import MusterState
import MusterViews
import MusterWire

/// Finds what agents said about failed commands.
enum FailedCommands {
    /// What an agent said of the last failed command; nil if it said nothing.
    static func lastReason(
        of failing: Problem.Failing, _ state: ClusterState, _ log: any EventLog
    ) async throws -> String? {
        switch failing {
        case .step(let node, let since):
            return try await lastReason(state.nodes[node]?.trail, since: since, state, log)
        case .moves(let group):
            guard let known = state.groups[group], let series = known.repetition else { return nil }
            let policy = state.policy ?? Policy()
            let since = max(series.since, series.last - series.pause(policy) - policy.stallRetry)
            return try await lastReason(known.trail, since: since, state, log)
        }
    }

    private static func lastReason(
        _ trail: Trail?, since: Timestamp, _ state: ClusterState, _ log: any EventLog
    ) async throws -> String? {
        // A command is named after its decision.
        let decisions = Set(trail?.sequences ?? [])
        let inputs = InputReader()
        var reason: String?
        for number in try await log.partitions(of: .events) {
            try await log.read(TopicPartition(.events, number), since: since) {
                // Unreadable inputs are in quarantine.
                guard let incoming = try? inputs.read($0), incoming.message.cluster == state.id,
                    case .fact(let fact) = incoming.message.content
                else { return }
                switch fact {
                case .commandFailed(let report, _), .commandOutcomeUnknown(let report):
                    if decisions.contains(report.command.sequence), !report.detail.isEmpty {
                        reason = report.detail.split(whereSeparator: \.isNewline).joined(
                            separator: "; ")
                    }
                default: break
                }
            }
        }
        return reason
    }
}
