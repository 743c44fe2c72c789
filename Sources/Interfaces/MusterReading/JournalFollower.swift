package import MusterJournal
package import MusterLog
package import MusterModel

/// Keeps a projection up to date: reads the journal on from its end.
package final class JournalFollower {
    /// An accepted decision with the states before and after it. Those of a list are excerpts, with the nodes
    /// that the decision changes.
    @dynamicMemberLookup
    package struct Entry {
        package let entry: HistoryEntry
        package let before: ClusterState?
        package let after: ClusterState

        /// The members of the decision.
        package subscript<Value>(dynamicMember path: KeyPath<HistoryEntry, Value>) -> Value {
            entry[keyPath: path]
        }
    }

    package private(set) var projection: Projection
    private let reader: any LogReader

    /// - Parameters:
    ///   - reader: a new reader of the log.
    ///   - withEvents: whether `cause.event` is kept in the decisions.
    package init(_ projection: Projection, _ reader: any LogReader, withEvents: Bool = false) {
        self.projection = projection
        self.projection.reader.decoding.withEvents = withEvents
        self.reader = reader
        for (partition, offset) in projection.reader.positions.sorted(by: { $0.key < $1.key }) {
            reader.assign(TopicPartition(.journal, partition), from: offset)
        }
    }

    /// The state after the decisions that were read; nil for an unknown cluster.
    package func state(of cluster: ClusterID) -> ClusterState? {
        projection.reader.state(of: cluster)
    }

    /// The new decisions; empty if none arrived in time.
    package func next(waitingUpTo limit: Duration) async throws -> [HistoryEntry] {
        var entries: [HistoryEntry] = []
        try await read(waitingUpTo: limit) { entry, _ in entries.append(entry) }
        return entries
    }

    /// The same with their states.
    package func nextWithStates(waitingUpTo limit: Duration) async throws -> [Entry] {
        var entries: [Entry] = []
        var step: (decision: AnyDecision, before: ClusterState?)?
        try await read(waitingUpTo: limit) { cluster, decision, _ in
            // A cluster begins with its first decision.
            step = (
                decision, cluster.head.sequence.value > 0 ? cluster.excerpt(for: decision) : nil
            )
        } after: { entry, cluster in
            guard let (decision, before) = step.take() else { return }
            entries.append(
                Entry(entry: entry, before: before, after: cluster.excerpt(for: decision)))
        }
        return entries
    }

    /// Passes on the new decisions; none if none arrived in time.
    package func read(
        waitingUpTo limit: Duration, after: @escaping Projection.Review
    ) async throws {
        try await read(waitingUpTo: limit, before: nil, after: after)
    }

    /// The same, with a look at each cluster before its decision.
    package func read(
        waitingUpTo limit: Duration, before: Projection.Preview?,
        after: @escaping Projection.Review
    ) async throws {
        for batch in try await batches(waitingUpTo: limit) {
            try projection.read(batch, observer: Projection.Observer(before: before, after: after))
        }
    }

    /// A server that restarts ends no wait, as little as a broker does.
    private func batches(waitingUpTo limit: Duration) async throws -> [RecordBatch] {
        do {
            return try await reader.next(max: 1024, waitingUpTo: limit)
        } catch .unavailable {
            try await Task.sleep(for: min(limit, .milliseconds(500)))
            return []
        }
    }

    /// Leaves the reader without partitions, so that it can serve another purpose.
    package func releaseReader() {
        for partition in projection.reader.positions.keys {
            reader.unassign(TopicPartition(.journal, partition))
        }
    }

    /// Closes the reader.
    package func close() async { await reader.close() }
}
