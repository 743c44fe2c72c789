import MusterCommandLine
import MusterJournal
import MusterLog
package import MusterModel
import MusterState
package import MusterViews
import MusterWire

extension Query {
    /// A state with its present evidence.
    package func snapshot(of state: ClusterState) async throws -> ClusterSnapshot {
        ClusterSnapshot(state, try await evidence(of: state), now: now)
    }

    /// The evidence that a manager would have now.
    package func evidence(of state: ClusterState, _ depth: HeardMessages.Depth = .whole)
        async throws
        -> Evidence
    {
        try await evidence(of: [state], depth)[state.id] ?? Evidence()
    }

    /// The same for several clusters, whose inputs are read together.
    ///
    /// - Parameter moment: nil: the time of the query.
    package func evidence(
        of states: [ClusterState], _ depth: HeardMessages.Depth = .whole,
        at moment: Timestamp? = nil
    ) async throws -> [ClusterID: Evidence] {
        if let keptEvidence { return await keptEvidence(states.map(\.id)) }
        var checkpoints = projection.checkpoints
        if let moment, states.contains(where: { $0.startOfRemovalEvidence(given: nil) != nil }) {
            checkpoints += try await recentCheckpoints(at: moment)
        }
        let begun = moment == nil ? asked.milliseconds : context.now()
        let loader = EvidenceLoader(log: log, now: moment ?? now, checkpoints: checkpoints) {
            [context] in
            .milliseconds(max(0, context.now() - begun))
        }
        return try await loader.load(states, depth)
    }

    /// A command that watches for hours needs newer summaries than its projection has.
    private func recentCheckpoints(at moment: Timestamp) async throws -> [Checkpoint] {
        let since = moment - .seconds(60)
        if since < now { return [] }
        let json = JSONReader()
        var found: [Checkpoint] = []
        for number in projection.reader.headers.keys {
            try await log.readInPlace(TopicPartition(.snapshots, number), since: since) {
                batch, index in
                if let checkpoint = ChainLoader<AnyCluster>.checkpoint(in: batch, index, json) {
                    found.append(checkpoint)
                }
            }
        }
        return found
    }

    /// The state that `follower` has read since the query; nil for an unknown cluster.
    ///
    /// - Parameter depth: of its evidence; nil: it has none.
    package func snapshot(
        of cluster: ClusterID, _ follower: JournalFollower, evidence depth: HeardMessages.Depth?
    ) async throws -> ClusterSnapshot? {
        guard let state = follower.state(of: cluster) else { return nil }
        let now = max(state.at, Timestamp(milliseconds: context.now()))
        guard let depth else { return ClusterSnapshot(state, Evidence(), now: now) }
        let evidence = try await evidence(of: [state], depth, at: now)[cluster]
        return ClusterSnapshot(state, evidence ?? Evidence(), now: now)
    }
}
