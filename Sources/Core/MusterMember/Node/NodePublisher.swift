internal import MusterFormat
internal import MusterListMessages
internal import MusterLog
internal import MusterRuntime
internal import MusterValues

/// Publishes the events of a node in their order, and its heartbeats. The node never waits for the log.
///
/// An event keeps its id until the log has it, so a repeated append has no second effect.
struct NodePublisher: Sendable {
    private let feed: MemberFeed
    private let unsent = Watched<[OutgoingRecord]>([])
    /// Nil while the node is not announced.
    let heartbeat = Watched<ShortHeartbeat?>(nil)

    init(_ feed: MemberFeed) { self.feed = feed }

    func say(_ event: LifecycleEvent) {
        let record = record(.event(event))
        unsent.update { $0.append(record) }
    }

    /// Returns when the log has all events, or at the time limit.
    func flush(within limit: Duration) async {
        if await unsent.first(until: .now + limit, where: \.isEmpty) == nil {
            feed.logger.warning("the node stops, and the log has not taken its last events")
        }
    }

    /// Works until the task is cancelled.
    func sendEvents(to partition: Int32) async throws {
        while let record = await unsent.first(where: { !$0.isEmpty })?.first {
            _ = try await LogError.waitingOut {
                try await feed.log.append(NewRecord(record, partition))
            }
            unsent.update { _ = $0.removeFirst() }
        }
    }

    /// Works until the task is cancelled. A heartbeat that the log does not take is dropped.
    func sendHeartbeats(to partition: Int32, every interval: Duration) async throws {
        var isFailing = false
        while case let beat?? = await heartbeat.first(where: { $0 != nil }) {
            let next = ContinuousClock.now + interval
            do {
                _ = try await feed.log.append(NewRecord(record(.heartbeat(beat)), partition))
                isFailing = false
            } catch {
                guard error.isTransient else { throw error }
                if !isFailing { feed.logger.warning("the log takes no heartbeats: \(error)") }
                isFailing = true
            }
            try await Task.sleep(until: next)
        }
    }

    private func record(_ content: NodeMessage.Content) -> OutgoingRecord {
        NodeMessage(content, in: feed.id).outgoing(
            id: "\(Identifier.fresh())", source: "/muster/client",
            time: RFC3339.text(milliseconds: SystemClock.wallMilliseconds()))
    }
}
