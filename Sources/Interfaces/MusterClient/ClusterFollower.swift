internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterReading
internal import MusterWire

/// Follows the journal of one cluster. Used by one task at a time.
final class ClusterFollower: MembershipFollower {
    private let id: ClusterID
    private let pool: ReaderPool
    private let reader: any LogReader
    private let journal: JournalFollower
    /// The nodes of the last membership.
    private var nodes = SortedMap<NodeID, Membership.Node>()
    /// The nodes that have changed since; nil: any may have.
    private var changed: Set<NodeID>?

    /// Reads up to the current end of the journal.
    init(_ id: ClusterID, _ log: any EventLog, _ pool: ReaderPool) async throws {
        self.id = id
        self.pool = pool
        var loader = ProjectionLoader()
        loader.cluster = id
        let projection = try await loader.load(log)
        reader = try await pool.take()
        journal = JournalFollower(projection, reader)
        try check()
    }

    deinit {
        journal.releaseReader()
        pool.put(reader)
    }

    /// Nil if the log contains nothing about the cluster.
    var state: ClusterState? {
        journal.state(of: id).flatMap { $0.head.sequence.value > 0 ? $0 : nil }
    }

    var membership: Membership {
        guard let state else { return Membership(nil, [], id) }
        if changed == nil { nodes = SortedMap() }
        var changes: [NodeID: Membership.Node?] = [:]
        for name in changed.map(Array.init) ?? state.nodes.keys {
            changes[name] = .some(MemberRecord(state, name).map { Membership.Node($0) })
        }
        nodes.apply(changes)
        changed = []
        return Membership(state, nodes.values, id)
    }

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
            try await journal.read(waitingUpTo: limit, before: noteChange) { [id] entry, _ in
                if entry.cluster == id { entries.append(entry) }
            }
        } catch let error as LogError where error.isTransient {
            try await Task.sleep(for: min(limit, .milliseconds(200)))
        }
        try Task.checkCancellation()
        try check()
        return entries
    }

    private func noteChange(_ cluster: AnyCluster, _ decision: AnyDecision, _: Offset) {
        guard cluster.id == id else { return }
        if let names = cluster.nodesChanged(by: decision) {
            changed?.formUnion(names)
        } else {
            changed = nil
        }
    }

    /// Unreadable decisions are never skipped, because the state after them is unknown.
    private func check() throws(ClientError) {
        let chains = journal.projection.reader
        guard let index = chains.index(of: id), let reason = chains.clusters[index].stopped else {
            return
        }
        throw .unusable("the journal of \(id) cannot be read on by this version: \(reason)")
    }
}
