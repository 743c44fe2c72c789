internal import MusterFormat
internal import MusterListMessages
internal import MusterLog
internal import MusterRuntime
internal import MusterValues

/// Publishes the events of a node in their order, and its heartbeats. The node never waits for the log.
///
/// An event keeps its id until the log has it, so a repeated append has no second effect.
struct NodePublisher: Sendable {
    private let cluster: ClusterID
    private let logger: Logger
    private let unsent = Watched<[(record: OutgoingRecord, isReadiness: Bool)]>([])
    /// Nil while the node is not announced.
    let heartbeat = Watched<ShortHeartbeat?>(nil)

    private static let reasonBytesMax = 1000

    init(in cluster: ClusterID, logger: Logger) { (self.cluster, self.logger) = (cluster, logger) }

    func say(_ event: LifecycleEvent) {
        var event = event
        // A manager reads no event of unlimited size.
        event.reason = event.reason.cut(toBytes: Self.reasonBytesMax)
        let record = record(.event(event))
        let isReadiness = event.kind == .nodeReady || event.kind == .nodeUnready
        unsent.update { unsent in
            // After an outage, only the newest readiness is true. The first event may be on its way.
            if isReadiness, unsent.count > 1, unsent.last?.isReadiness == true {
                unsent.removeLast()
            }
            unsent.append((record, isReadiness))
        }
    }

    /// Returns when the log has all events, or at the time limit.
    func flush(within limit: Duration) async {
        if await unsent.first(until: .now + limit, where: \.isEmpty) == nil {
            logger.warning("the node stops, and the log has not taken its last events")
        }
    }

    /// Works until the task is cancelled.
    func sendEvents(to log: any EventLog, _ partition: Int32) async throws {
        while let record = await unsent.first(where: { !$0.isEmpty })?.first?.record {
            _ = try await LogError.waitingOut {
                try await log.append(NewRecord(record, partition))
            }
            unsent.update { _ = $0.removeFirst() }
        }
    }

    /// Works until the task is cancelled. A heartbeat that the log does not take is dropped.
    func sendHeartbeats(to log: any EventLog, _ partition: Int32, every interval: Duration)
        async throws
    {
        var isFailing = false
        while case let beat?? = await heartbeat.first(where: { $0 != nil }) {
            let next = ContinuousClock.now + interval
            do {
                _ = try await log.append(NewRecord(record(.heartbeat(beat)), partition))
                isFailing = false
            } catch {
                guard error.isTransient else { throw error }
                if !isFailing { logger.warning("the log takes no heartbeats: \(error)") }
                isFailing = true
            }
            try await Task.sleep(until: next)
        }
    }

    private func record(_ content: NodeMessage.Content) -> OutgoingRecord {
        NodeMessage(content, in: cluster).outgoing(
            id: "\(Identifier.fresh())", source: "/muster/client",
            time: RFC3339.text(milliseconds: SystemClock.wallMilliseconds()))
    }
}
