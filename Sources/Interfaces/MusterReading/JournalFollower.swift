import MusterCore
import MusterJournal
import MusterLog
import MusterModel

/// Keeps a projection up to date: reads the journal on from its end.
final class JournalFollower {
    /// An accepted decision with the states before and after it.
    @dynamicMemberLookup
    struct Entry {
        let entry: HistoryEntry
        let before: ClusterState?
        let after: ClusterState

        subscript<Value>(dynamicMember path: KeyPath<HistoryEntry, Value>) -> Value {
            entry[keyPath: path]
        }
    }

    private(set) var projection: Projection
    private let reader: any LogReader

    /// - Parameters:
    ///   - reader: a new reader of the log.
    ///   - withEvents: whether `cause.event` is kept in the decisions.
    init(_ projection: Projection, _ reader: any LogReader, withEvents: Bool = false) {
        self.projection = projection
        self.projection.reader.withEvents = withEvents
        self.reader = reader
        for (partition, offset) in projection.reader.positions.sorted(by: { $0.key < $1.key }) {
            reader.assign(TopicPartition(.journal, partition), from: offset)
        }
    }

    func state(of cluster: ClusterID) -> ClusterState? { projection.reader.state(of: cluster) }

    /// The new decisions; empty if none arrived in time.
    func next(waitingUpTo limit: Duration) async throws -> [Entry] {
        var entries: [Entry] = []
        for batch in try await reader.next(max: 1024, waitingUpTo: limit) {
            var before: ClusterState?
            try projection.read(batch) { state, _ in
                // A cluster begins with its first decision.
                before = state.head.sequence.value > 0 ? state : nil
            } onAccepted: { entry, after in
                entries.append(Entry(entry: entry, before: before, after: after))
            }
        }
        return entries
    }

    func close() async { await reader.close() }
}

extension Query {
    /// Follows the journal from the end of the query, as long as `body` runs.
    func follow<Result>(
        withEvents: Bool = false, _ body: (JournalFollower) async throws -> Result
    ) async throws -> Result {
        try await log.withReader {
            try await body(JournalFollower(projection, $0, withEvents: withEvents))
        }
    }
}
