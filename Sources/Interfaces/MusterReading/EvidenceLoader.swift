import MusterJournal
package import MusterLog
import MusterManager
package import MusterModel
import MusterState
package import MusterWire

/// Reads the evidence that a manager would have at one moment: the recent heartbeats and
/// observations of clusters, and the `SilenceSummary` of older ones.
///
/// Dry runs and the counts of healthy voters are based on it.
package struct EvidenceLoader {
    private let log: any EventLog
    private let now: Timestamp
    private let summaries: [ClusterID: SilenceSummary]
    private let timeSinceNow: () -> Duration
    private let inputs = InputReader()

    /// - Parameters:
    ///   - now: the moment that the evidence is about, by the clock of the log.
    ///   - timeSinceNow: how long ago that moment is. Later records are left out, so that a slow
    ///     reader does not compare them with an older state.
    package init(
        log: any EventLog, now: Timestamp, checkpoints: [Checkpoint],
        timeSinceNow: @escaping () -> Duration = { .zero }
    ) {
        self.log = log
        self.now = now
        summaries = checkpoints.silenceSummaries
        self.timeSinceNow = timeSinceNow
    }

    /// The evidence about each cluster.
    ///
    /// Publishers choose their own partitions, so all are read, once for all clusters.
    package func load(
        _ states: [ClusterState], _ depth: HeardMessages.Depth = .whole
    ) async throws -> [ClusterID: Evidence] {
        var found: [ClusterID: HeardMessages] = [:]
        var starts: [ClusterID: Timestamp] = [:]
        for state in states {
            let begin = state.evidenceBegin(now, given: summaries[state.id])
            found[state.id] = HeardMessages(of: state, since: begin)
            starts[state.id] = begin - state.reportLookBack
        }
        // No fact is evidence in a list.
        let topics: [Topic] =
            states.allSatisfy(\.hasMemberList) ? [.heartbeats] : [.events, .heartbeats]
        for (message, heard) in try await messages(since: starts, in: topics) {
            found[message.cluster]?.messages.append((message, heard))
        }
        var evidence = found.compactMapValues { $0.messages.isEmpty ? nil : $0.evidence(depth) }
        for state in states {
            summaries[state.id]?.extend(
                &evidence[state.id, default: Evidence()], of: state)
        }
        return evidence
    }

    /// The facts and heartbeats of some clusters, in the order of their times.
    private func messages(
        since starts: [ClusterID: Timestamp], in topics: [Topic]
    ) async throws -> [(message: InputMessage, heard: Evidence.Heard)] {
        guard let moment = starts.values.min() else { return [] }
        var found: [(message: InputMessage, heard: Evidence.Heard)] = []
        let only = starts.count == 1 ? starts.keys.first?.text : nil
        for topic in topics {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                try await log.readInPlace(place, since: moment) { batch, index in
                    if let only, !batch[index].mayContain(only) { return }
                    // Unreadable inputs are in quarantine and are ignored here.
                    let message =
                        inputs.signOfLife(batch, index) ?? (try? inputs.read(batch, index))?.message
                    let position = Position(place, batch[index].offset)
                    let heard = Evidence.Heard(position: position, appended: batch[index].appended)
                    if let message, let start = starts[message.cluster], heard.appended >= start {
                        found.append((message, heard))
                    }
                }
            }
        }
        // As in a manager, one writer whose clock is far ahead must not make all others look
        // silent.
        let heartbeats = found.lazy.map(\.heard).filter {
            $0.position.partition.topic == .heartbeats
        }
        if let newest = heartbeats.map(\.appended).max() {
            let latest = max(newest, now) + LogClock.leapMin
            for index in found.indices where found[index].heard.appended > latest {
                found[index].heard.appended = newest
            }
        }
        if let newest = found.lazy.map(\.heard.appended).max() {
            // The log's clock may be ahead of this machine's, so also count back from its last record.
            // A summary that was written meanwhile counts only together with its last view.
            let summarized = starts.keys.compactMap { summaries[$0] }.flatMap(
                \.absences
            ).map(\.until).max()
            let end = max(now, newest - timeSinceNow(), summarized ?? now)
            found.removeAll { $0.heard.appended > end }
        }
        return found.sorted { $0.heard.appended < $1.heard.appended }
    }
}

extension ClusterState {
    /// From when a reader needs the heartbeats of this cluster.
    package func evidenceBegin(_ now: Timestamp, given summary: SilenceSummary?) -> Timestamp {
        let policy = policy ?? Policy()
        let recent = now - policy.lease * (Policy.downLeases + 1) - policy.stabilization
        return min(
            recent, startOfRemovalEvidence(given: summary) ?? recent)
    }
}
