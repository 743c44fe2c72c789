import MusterCore
import MusterJournal
package import MusterLog
import MusterManager
package import MusterModel
package import MusterWire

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
    package func load(_ states: [(state: ClusterState, partition: Int32)]) async throws
        -> [ClusterID: Evidence]
    {
        var found: [ClusterID: Evidence] = [:]
        let step = Int(try await log.partitionCounts()[.journal] ?? 1)
        for (partition, states) in Dictionary(grouping: states, by: \.partition) {
            let known = Dictionary(uniqueKeysWithValues: states.map { ($0.state.id, $0.state) })
            let begins = known.mapValues { $0.evidenceBegin(now) }
            guard let first = begins.values.min() else { continue }
            for record in try await records(of: partition, step, since: first) {
                // Unreadable inputs are in quarantine and are ignored here.
                guard let incoming = try? inputs.read(record),
                    case let cluster = incoming.message.cluster,
                    let state = known[cluster], let begin = begins[cluster],
                    record.appended >= begin
                else { continue }
                let heard = Evidence.Heard(position: record.position, appended: record.appended)
                state.hear(incoming.message, heard, &found[cluster, default: Evidence()])
            }
        }
        return found
    }

    private let inputs = InputReader()

    /// The inputs that belong to a partition of the journal, in the order of their times.
    private func records(
        of partition: Int32, _ step: Int, since moment: Timestamp
    ) async throws -> [LogRecord] {
        var records: [LogRecord] = []
        for topic in [Topic.events, .heartbeats] {
            let end = try await log.partitions(of: topic).upperBound
            for number in stride(from: partition, to: end, by: step) {
                let place = TopicPartition(topic, number)
                try await log.read(place, since: moment) { records.append($0) }
            }
        }
        // As in a manager, one writer whose clock is far ahead must not make all others look
        // silent.
        let heartbeats = records.lazy.filter { $0.position.partition.topic == .heartbeats }
        if let newest = heartbeats.map(\.appended).max() {
            for index in records.indices
            where records[index].appended - newest > LogClock.leapMin {
                records[index].appended = newest
            }
        }
        return records.sorted { $0.appended < $1.appended }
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

    /// Adds a heartbeat, a report or a start to the evidence.
    package func hear(_ message: InputMessage, _ heard: Evidence.Heard, _ evidence: inout Evidence)
    {
        let lease = policy?.lease ?? Policy().lease
        evidence.apply(breaks)
        switch message.content {
        case .heartbeat(let heartbeat):
            let isCurrent = nodes.isCurrent(heartbeat.identity)
            evidence.hear(heartbeat, heard, lease: lease, isCurrent: isCurrent)
        case .report(let report), .fact(.groupObserved(let report)):
            if let credible = credible(report, said: heard.appended) {
                evidence.hear(credible, heard, lease: lease)
            }
        case .fact(.nodeUp(let up)):
            let isCurrent = nodes.isCurrent(up.identity)
            evidence.hear(up, heard, lease: lease, isCurrent: isCurrent)
        case .fact, .request: break
        }
    }
}
