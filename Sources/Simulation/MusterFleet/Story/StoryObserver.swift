internal import MusterAgent
internal import MusterJournal
package import MusterLog
package import MusterModel
internal import MusterWire
internal import Synchronization

/// Follows the story's cluster in the log. Its lines come from the journal and from heartbeats, not
/// from the script of the story.
package final class StoryObserver: Sendable {
    private let name: String
    private let cluster: ClusterID
    private let log: any EventLog
    private let partition: Int32
    private let tellsFacts: Bool
    private let seen = Mutex(Seen())
    let tell: @Sendable (StoryLine) -> Void

    /// An event with the time of its decision.
    package struct Moment: Sendable {
        package let at: Timestamp
        package let event: Event
    }

    private struct Seen: Sendable {
        var state: ClusterState?
        var events: [Moment] = []
        /// The reported progress of each copy, in quarters.
        var quarters: [String: UInt64] = [:]
    }

    /// - Parameters:
    ///   - name: the name of the demonstration command, which is the principal of its requests.
    ///   - partitions: the number of partitions of each topic.
    ///   - tellsFacts: whether a decision is preceded by the published fact that caused it.
    package init(
        _ name: String, of cluster: ClusterID, in log: any EventLog, partitions: UInt32,
        tellsFacts: Bool = false, tell: @escaping @Sendable (StoryLine) -> Void
    ) {
        self.name = name
        self.cluster = cluster
        self.log = log
        self.tellsFacts = tellsFacts
        self.tell = tell
        partition = Partitioner.partition(of: cluster, count: partitions)
    }

    var state: ClusterState? { seen.withLock { $0.state } }

    /// The events since the last call of `forget`.
    package var events: [Moment] { seen.withLock { $0.events } }

    /// Begins a new list of events.
    package func forget() { seen.withLock { $0.events = [] } }

    func request(_ action: Request.Action) async throws -> RequestID {
        let now = FleetService.now
        let request = Request(
            id: RequestID(unchecked: "\(name)-\(now.milliseconds)"),
            principal: Principal(unchecked: name), reason: "the demonstration of muster \(name)",
            validFor: Request.validityDefault, onlyAt: nil, overrides: [], action: action)
        let origin = EventOrigin(id: request.id.text, source: "/muster/\(name)", time: now)
        let message = InputMessage(cluster, .request(request))
        _ = try await log.append(NewRecord(message.outgoing(origin), partition))
        return request.id
    }

    /// Reads until the task is cancelled.
    package func run() async throws {
        let reader = try await log.makeReader()
        let journal = TopicPartition(.journal, partition)
        let heartbeats = TopicPartition(.heartbeats, partition)
        reader.assign(journal, from: try await log.range(of: journal).lowerBound)
        reader.assign(heartbeats, from: try await log.range(of: heartbeats).upperBound)
        var fold = JournalReader()
        fold.decoding.withEvents = tellsFacts
        let inputs = InputReader()
        while !Task.isCancelled {
            for batch in try await reader.next(max: 512, waitingUpTo: .milliseconds(500)) {
                for index in batch.indices {
                    let record = batch.record(at: index)
                    if batch.partition.topic == .journal {
                        try follow(record, &fold, inputs)
                    } else {
                        ingest(record, inputs)
                    }
                }
            }
        }
        await reader.close()
    }

    private func follow(_ record: LogRecord, _ fold: inout JournalReader, _ inputs: InputReader)
        throws
    {
        guard
            case .accepted(let accepted) = try fold.read(
                record.value, at: record.position.offset, of: partition),
            fold.clusters[accepted.index].state.id == cluster
        else { return }
        let state = fold.clusters[accepted.index].state
        let decisions = accepted.decisions.map { $0.decision.described }
        for decision in decisions { describe(decision, at: record.appended, state, inputs) }
        // The story sees the state last, so that its next chapter begins after these lines.
        seen.withLock { seen in
            seen.state = state
            for decision in decisions {
                seen.events += decision.events.map { Moment(at: decision.at, event: $0) }
            }
        }
    }

    private func describe(
        _ decision: Decision, at moment: Timestamp, _ state: ClusterState, _ inputs: InputReader
    ) {
        // A cause that cannot be read has no line. The decision is told nevertheless.
        if tellsFacts, case .input(let position, let appended, let event) = decision.cause,
            let cause = try? inputs.read(position.partition.topic, causeEvent: event),
            let line = StoryLine(published: cause.message, at: appended)
        {
            tell(line)
        }
        for event in decision.events {
            if let line = StoryLine(event, at: moment, state) { tell(line) }
        }
    }

    private func ingest(_ record: LogRecord, _ inputs: InputReader) {
        // The manager puts unreadable records into quarantine. They are not part of the story.
        guard
            let incoming = try? inputs.read(
                .heartbeats, key: record.key, headers: record.headers, value: record.value),
            incoming.message.cluster == cluster,
            case .heartbeat(let heartbeat) = incoming.message.content
        else { return }
        for copy in heartbeat.copies {
            guard let total = copy.bytesTotal, total > 0 else { continue }
            let node = heartbeat.identity.node
            let quarters = copy.bytes * 4 / total
            let isNews = seen.withLock { seen in
                let key = "\(node)/\(copy.group)/\(total)"
                if quarters == 0 || seen.quarters[key] == quarters { return false }
                seen.quarters[key] = quarters
                return true
            }
            if isNews {
                let (done, all) = (copy.bytes / 1_000_000, total / 1_000_000)
                tell(
                    StoryLine(
                        at: record.appended, subject: node.text,
                        text: "copies \(copy.group): \(done) of \(all) MB"))
            }
        }
    }
}
