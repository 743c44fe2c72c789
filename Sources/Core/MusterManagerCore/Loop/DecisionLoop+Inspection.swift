internal import MusterChain
import MusterFormat
package import MusterLog
package import MusterValues

// Read-only access for tests and the simulator.

extension DecisionLoop {
    /// Contradictions in the internal state, as sentences; empty if there are none.
    package var violations: [String] {
        LoopInvariants(
            clusters: reader.clusters, pipelines: pipelines, queuedInputCount: counts.queued,
            decisionTokenCount: pipelinesByDecisionToken.count
        ).violations
    }

    /// The clusters with decisions in flight, waiting inputs or a reset, as sentences.
    package var busyClusters: [String] {
        pipelines.indices.compactMap { index in
            pipelines[index].unfinishedWork.map { "\(reader.clusters[index].fold.id): \($0)" }
        }
    }

    /// What the loop still has to do, as sentences; empty if nothing is in flight, waiting or being
    /// published.
    package var unfinishedWork: [String] {
        var found = busyClusters
        if agenda.turnsLeftInRound > 0 {
            found.append("\(agenda.turnsLeftInRound) clusters were not looked at")
        }
        found += publisher.unfinishedWork + checkpointer.unfinishedWork
        if !found.isEmpty { found.append("it is \(now), the journal is at \(reader.positions)") }
        return found
    }

    /// The decisions of a cluster that were appended but not read back, oldest first.
    package func hashesOfDecisionsInFlight(of cluster: ClusterID) -> [Hash] {
        reader.index(of: cluster).map { pipelines[$0].window.inFlight.map(\.hash) } ?? []
    }

    /// Whether this manager publishes the results of a journal partition.
    package func publishes(_ partition: Int32) -> Bool { owned[partition]?.publishes ?? false }

    /// The commands that are not yet known to be in the log.
    package var unacknowledgedCommands: [NewRecord] {
        publisher.unacknowledged.compactMap { publication in
            if case .command(_, let record) = publication { record } else { nil }
        }
    }
}
