import MusterCore
import MusterJournal
package import MusterLog
import MusterManager
package import MusterModel
import MusterWire

/// Reads the evidence that a manager would have: the recent heartbeats and observations of
/// clusters.
///
/// Dry runs and the counts of healthy voters are based on it.
package struct EvidenceLoader {
    let log: any EventLog
    /// The time of the log, from which the period to read is calculated.
    let now: Timestamp

    package init(log: any EventLog, now: Timestamp) {
        self.log = log
        self.now = now
    }

    /// The evidence about each cluster.
    ///
    /// - Parameter states: clusters with their partition of the journal. Their inputs lie in the
    ///   same partitions, so each of these is read once for all of them.
    package func load(
        _ states: [(state: ClusterState, partition: Int32)], _ depth: HeardMessages.Depth = .whole
    ) async throws -> [ClusterID: Evidence] {
        var evidence: [ClusterID: Evidence] = [:]
        let step = Int(try await log.partitionCounts()[.journal] ?? 1)
        for (partition, states) in Dictionary(grouping: states, by: \.partition) {
            var (found, first) = ([ClusterID: HeardMessages](), now)
            for (state, _) in states {
                let begin = state.evidenceBegin(now)
                found[state.id] = HeardMessages(of: state, since: begin)
                first = min(first, begin - state.reportLookBack)
            }
            for (message, heard) in try await messages(of: partition, step, since: first) {
                found[message.cluster]?.messages.append((message, heard))
            }
            for (cluster, heard) in found where !heard.messages.isEmpty {
                evidence[cluster] = heard.evidence(depth)
            }
        }
        return evidence
    }

    private let inputs = InputReader()

    /// The inputs that belong to a partition of the journal, in the order of their times.
    private func messages(
        of partition: Int32, _ step: Int, since moment: Timestamp
    ) async throws -> [(message: InputMessage, heard: Evidence.Heard)] {
        var found: [(message: InputMessage, heard: Evidence.Heard)] = []
        for topic in [Topic.events, .heartbeats] {
            let end = try await log.partitions(of: topic).upperBound
            for number in stride(from: partition, to: end, by: step) {
                let place = TopicPartition(topic, number)
                try await log.readInPlace(place, since: moment) { batch, index in
                    // Unreadable inputs are in quarantine and are ignored here.
                    let message =
                        inputs.signOfLife(batch, index) ?? (try? inputs.read(batch, index))?.message
                    let position = Position(place, batch[index].offset)
                    let heard = Evidence.Heard(position: position, appended: batch[index].appended)
                    if let message { found.append((message, heard)) }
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
        return found.sorted { $0.heard.appended < $1.heard.appended }
    }
}

extension ClusterState {
    /// From where a manager would start to read after a takeover: the start of the oldest running
    /// deadline.
    package func evidenceBegin(_ now: Timestamp) -> Timestamp {
        let policy = policy ?? Policy()
        let margin = policy.lease * (Policy.downLeases + 1)
        var from = now - margin - policy.stabilization
        for node in nodes.values {
            if let removal = node.removal { from = min(from, removal.since - margin) }
        }
        return from
    }

}
