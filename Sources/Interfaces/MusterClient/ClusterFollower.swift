internal import MusterJournal
internal import MusterLog
internal import MusterModel

/// Follows the journal of one cluster. Used by one task at a time.
final class ClusterFollower: MembershipFollower {
    private let id: ClusterID
    private let pool: ReaderPool
    private let reader: any LogReader
    private let partition: TopicPartition
    private var projection: Projection

    /// Reads up to the current end of the journal.
    init(_ id: ClusterID, _ log: any EventLog, _ pool: ReaderPool) async throws {
        self.id = id
        self.pool = pool
        var loader = ProjectionLoader()
        loader.cluster = id
        projection = try await loader.load(log)
        let number = projection.reader.partition(of: id) ?? 0
        partition = TopicPartition(.journal, number)
        reader = try await pool.take()
        reader.assign(partition, from: projection.reader.positions[number] ?? .zero)
        try check()
    }

    deinit {
        reader.unassign(partition)
        pool.put(reader)
    }

    /// Nil if the log contains nothing about the cluster.
    var state: ClusterState? {
        projection.reader.state(of: id).flatMap { $0.head.sequence.value > 0 ? $0 : nil }
    }

    var membership: Membership { Membership(state, id) }

    func readOn() async throws {
        do {
            _ = try await next(waitingUpTo: .seconds(10))
        } catch {
            throw ClientError.translated(ifOfJournal: error)
        }
    }

    /// The new decisions; empty at the time limit, and while the log does not answer.
    func next(waitingUpTo limit: Duration) async throws -> [HistoryEntry] {
        var entries: [HistoryEntry] = []
        do {
            for batch in try await reader.next(max: 1024, waitingUpTo: limit) {
                try projection.read(batch) { [id] entry, _ in
                    if entry.cluster == id { entries.append(entry) }
                }
            }
        } catch let error as LogError where error.isTransient {
            try await Task.sleep(for: min(limit, .milliseconds(200)))
        }
        try Task.checkCancellation()
        try check()
        return entries
    }

    /// Unreadable decisions are never skipped, because the state after them is unknown.
    private func check() throws(ClientError) {
        guard let index = projection.reader.index(of: id),
            let reason = projection.reader.clusters[index].stopped
        else { return }
        throw .unusable("the journal of \(id) cannot be read on by this version: \(reason)")
    }
}
