import MusterAPI
internal import MusterCommandLine
import MusterCore
import MusterJournal
import MusterModel
import MusterReading
import MusterViews

extension Query {
    func snapshot(of state: ClusterState) async throws -> ClusterSnapshot {
        ClusterSnapshot(state, try await evidence(of: state), now: now)
    }

    /// The evidence that a manager would have now.
    func evidence(of state: ClusterState) async throws -> Evidence {
        try await evidence(of: [state])[state.id] ?? Evidence()
    }

    /// The same for several clusters, whose inputs are read together.
    ///
    /// - Parameter moment: nil: the time of the query.
    func evidence(
        of states: [ClusterState], at moment: Timestamp? = nil
    ) async throws -> [ClusterID: Evidence] {
        if let shared = SharedLog.current { return await shared.evidence(of: states.map(\.id)) }
        let known = states.compactMap { state in
            projection.reader.partition(of: state.id).map { (state, $0) }
        }
        return try await EvidenceLoader(log: log, now: moment ?? now).load(known)
    }

    /// The state that `follower` has read since the query; nil for an unknown cluster.
    func snapshot(
        of cluster: ClusterID, _ follower: JournalFollower, withEvidence: Bool
    ) async throws -> ClusterSnapshot? {
        guard let state = follower.state(of: cluster) else { return nil }
        let now = max(state.at, Timestamp(milliseconds: call.context.now()))
        let evidence = withEvidence ? try await evidence(of: [state], at: now)[cluster] : nil
        return ClusterSnapshot(state, evidence ?? Evidence(), now: now)
    }
}
