import MusterJournal
package import MusterLog
import MusterManager
package import MusterModel
import MusterState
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
    /// Publishers choose their own partitions, so all are read, once for all clusters.
    package func load(
        _ states: [ClusterState], _ depth: HeardMessages.Depth = .whole
    ) async throws -> [ClusterID: Evidence] {
        if states.isEmpty { return [:] }
        var (found, first) = ([ClusterID: HeardMessages](), now)
        for state in states {
            let begin = state.evidenceBegin(now)
            found[state.id] = HeardMessages(of: state, since: begin)
            first = min(first, begin - state.reportLookBack)
        }
        for (message, heard) in try await messages(of: Set(found.keys), since: first) {
            found[message.cluster]?.messages.append((message, heard))
        }
        return found.compactMapValues { $0.messages.isEmpty ? nil : $0.evidence(depth) }
    }

    private let inputs = InputReader()

    /// The facts and heartbeats of some clusters, in the order of their times.
    private func messages(
        of clusters: Set<ClusterID>, since moment: Timestamp
    ) async throws -> [(message: InputMessage, heard: Evidence.Heard)] {
        var found: [(message: InputMessage, heard: Evidence.Heard)] = []
        for topic in [Topic.events, .heartbeats] {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                try await log.readInPlace(place, since: moment) { batch, index in
                    // Unreadable inputs are in quarantine and are ignored here.
                    let message =
                        inputs.signOfLife(batch, index) ?? (try? inputs.read(batch, index))?.message
                    let position = Position(place, batch[index].offset)
                    let heard = Evidence.Heard(position: position, appended: batch[index].appended)
                    if let message, clusters.contains(message.cluster) {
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
