internal import MusterJournal
package import MusterLog
package import MusterModel

// Read-only access for tests and the simulator.

extension ManagerLoop {
    /// Contradictions in the internal state, as sentences; empty if there are none.
    package var violations: [String] {
        var found: [String] = []
        for index in pipelines.indices {
            let name = reader.clusters.span[index].state.id.text
            for text in pipelineViolations(in: index) {
                found.append("\(name): \(text)")
            }
        }
        let queued = pipelines.reduce(0) { $0 + $1.ledger.queue.count }
        if queued != counts.queued {
            found.append("\(queued) are queued, counted \(counts.queued)")
        }
        let flying = pipelines.reduce(0) { $0 + $1.window.inFlight.count }
        if flying != pipelinesByDecisionToken.count {
            found.append("\(flying) fly, \(pipelinesByDecisionToken.count) are known")
        }
        return found
    }

    private func pipelineViolations(in index: Int) -> [String] {
        let (pipeline, state) = (pipelines[index], reader.clusters[index].state)
        var found = pipeline.window.violations(confirmed: state, ahead: ahead(index))
        if pipeline.window.isResetting && !pipeline.ledger.waiting.isEmpty {
            found.append("waits in a reset")
        }
        return found + pipeline.ledger.violations(coveredByJournal: state.next)
    }

    /// The clusters with decisions in flight, waiting inputs or a reset, as sentences.
    package var busyClusters: [String] {
        var found: [String] = []
        for index in pipelines.indices {
            let pipeline = pipelines[index]
            if pipeline.window.inFlight.isEmpty && pipeline.ledger.queue.isEmpty
                && !pipeline.window.isResetting
            {
                continue
            }
            let offsets = pipeline.window.inFlight.map { $0.offset.map { "\($0)" } ?? "?" }
            found.append(
                "\(reader.clusters.span[index].state.id): flying to \(offsets), \(pipeline.ledger.queue.count) "
                    + "queued, reset \(pipeline.window.reset), yielding \(pipeline.window.isYielding), not before "
                    + "\(pipeline.window.notBefore)")
        }
        return found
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

    /// What this manager has heard about the nodes of a cluster.
    package func evidence(of cluster: ClusterID) -> Evidence {
        reader.index(of: cluster).map { pipelines[$0].collector.evidence } ?? Evidence()
    }

    /// Whether this manager publishes the results of a journal partition.
    package func publishes(_ partition: Int32) -> Bool { owned[partition]?.publishes ?? false }

    /// The commands that are not yet known to be in the log.
    package var unacknowledgedCommands: [NewRecord] {
        publisher.unacknowledged.compactMap { publication in
            if case .command(let record) = publication { record } else { nil }
        }
    }
}
