package import MusterJournal
import MusterList
import MusterListMachine
import MusterListMessages
package import MusterManagerCore
package import MusterModel
package import MusterWire

extension AnyMachine {
    package mutating func hear(
        _ signal: InputMessage.Content, _ heard: Heard, in cluster: AnyCluster, _ hearing: Hearing
    ) -> Urge? {
        let ofRaft = cluster.raft.flatMap { raft.hear(signal, heard, in: $0, hearing) }
        // The first node of a list can be heard before its `nodeUp` is read.
        guard case .heartbeat(let heartbeat) = signal,
            let state = cluster.list ?? (cluster.isKindOpen ? .zero : nil)
        else { return ofRaft }
        let stated = ListHeartbeat(node: heartbeat.identity.node, mark: heartbeat.mark)
        return list.hear(stated, heard, in: state, hearing) ?? ofRaft
    }

    package mutating func dropOutdatedEvidence(after decision: AnyDecision, in cluster: AnyCluster)
    {
        if let state = cluster.list { list.dropOutdatedEvidence(after: decision.ofList, in: state) }
        if let state = cluster.raft {
            raft.dropOutdatedEvidence(after: decision.described, in: state)
        }
    }

    package mutating func completeEvidence(in cluster: AnyCluster, isHistoryRead: Bool) {
        if let state = cluster.raft {
            raft.completeEvidence(in: state, isHistoryRead: isHistoryRead)
        }
    }

    package func newestHeard(in cluster: AnyCluster) -> Position? {
        cluster.either(list.newestHeard, raft.newestHeard)
    }

    package func census(of cluster: AnyCluster, at time: Timestamp) -> (served: Int, silent: Int) {
        cluster.either({ list.census(of: $0, at: time) }, { raft.census(of: $0, at: time) })
    }

    package mutating func release() {
        list.release()
        raft.release()
    }

    // MARK: The history

    package mutating func beginHistory(from start: Timestamp?, lastDecisionAt: Timestamp) {
        list.beginHistory(from: start, lastDecisionAt: lastDecisionAt)
        raft.beginHistory(from: start, lastDecisionAt: lastDecisionAt)
    }

    package mutating func finishHistory(in cluster: AnyCluster, summary: SilenceSummary?) {
        if let state = cluster.list { list.finishHistory(in: state, summary: nil) }
        if let state = cluster.raft { raft.finishHistory(in: state, summary: summary) }
    }

    /// The kind may have changed since a search began, so the other machine ends its search.
    package mutating func searchForUnheardNodes(in cluster: AnyCluster, at time: Timestamp?) {
        list.searchForUnheardNodes(in: cluster.list ?? .zero, at: cluster.list == nil ? nil : time)
        raft.searchForUnheardNodes(in: cluster.raft ?? .zero, at: cluster.list == nil ? time : nil)
    }

    package var isSearching: Bool { list.isSearching || raft.isSearching }

    // MARK: Summaries, which only Raft clusters need

    package static func startOfEvidence(for cluster: AnyCluster, given summary: SilenceSummary?)
        -> Timestamp?
    {
        cluster.raft.flatMap { RaftMachine.startOfEvidence(for: $0, given: summary) }
    }

    package func summary(
        of cluster: AnyCluster, at time: Timestamp, after previous: SilenceSummary?
    ) -> SilenceSummary? {
        cluster.raft.flatMap { raft.summary(of: $0, at: time, after: previous) }
    }

    package static func summaries(in checkpoint: Checkpoint) -> SortedMap<ClusterID, SilenceSummary>
    {
        RaftMachine.summaries(in: checkpoint)
    }

    package static func bytes(of summaries: SortedMap<ClusterID, SilenceSummary>) -> [UInt8]? {
        RaftMachine.bytes(of: summaries)
    }
}
