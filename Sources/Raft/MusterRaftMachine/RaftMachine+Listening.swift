import MusterCore
package import MusterManagerCore
package import MusterModel
import MusterState
package import MusterWire

extension RaftMachine {
    package mutating func hear(
        _ signal: InputMessage.Content, _ heard: Heard, in state: ClusterState, _ hearing: Hearing
    ) -> Urge? {
        switch signal {
        case .heartbeat(let heartbeat):
            guard !heartbeat.isShort,
                hearing.isNew || collector.nodesToSearch.contains(heartbeat.identity)
            else { return nil }
            collector.add(
                heartbeat, heard, state, lease: state.lease, isHistoryRead: hearing.isHistoryRead)
            let mayDecide =
                hearing.hasDecisionsInFlight
                || Self.mayLeadToDecision(heartbeatOf: heartbeat.identity, state)
            return mayDecide ? .full : Urge.none
        case .report(let report) where hearing.isNew:
            let (complete, isDisputed) = collector.add(report, heard, state)
            if isDisputed { return .full }
            guard hearing.hasDecisionsInFlight || !chooser.areGroupsIdle(at: hearing.confirmedHead)
            else { return Urge.none }
            chooser.note(complete)
            return .partial
        case .report, .fact, .request: return nil
        }
    }

    /// In a cluster where nothing is in progress, the heartbeat of a node that is up changes nothing.
    private static func mayLeadToDecision(heartbeatOf identity: NodeIdentity, _ state: ClusterState)
        -> Bool
    {
        if state.freeze != nil || !state.changes.isEmpty || !state.waiting.isEmpty { return true }
        if state.nodes.look(identity.node, { $0.hasPermit }) == true { return true }
        return state.tombstones[identity.store]?.stopped == false || !state.nodes.isUp(identity)
    }

    package mutating func dropOutdatedEvidence(after decision: Decision, in state: ClusterState) {
        collector.dropOutdatedEvidence(after: decision, in: state)
    }

    package mutating func completeEvidence(in state: ClusterState, isHistoryRead: Bool) {
        guard collector.hasDeferredAnnouncements else { return }
        collector.addDeferredAnnouncements(state, lease: state.lease, isHistoryRead: isHistoryRead)
    }

    package func newestHeard(in state: ClusterState) -> Position? {
        collector.evidence.newest?.position
    }

    package func census(of state: ClusterState, at time: Timestamp) -> (served: Int, silent: Int) {
        state.nodes.countServedAndSilentNodes(collector.evidence, lease: state.lease, at: time)
    }

    package mutating func release() { collector.release() }

    // MARK: The history

    package mutating func beginHistory(from start: Timestamp?, lastDecisionAt: Timestamp) {
        collector.beginHistory(from: start, lastDecisionAt: lastDecisionAt)
    }

    package mutating func finishHistory(in state: ClusterState, summary: SilenceSummary?) {
        collector.finishHistory(lease: state.lease)
        if let summary { collector.add(summary, state) }
    }

    package mutating func searchForUnheardNodes(in state: ClusterState, at time: Timestamp?) {
        collector.updateNodesToSearch(state, at: time)
    }

    package var isSearching: Bool { !collector.nodesToSearch.isEmpty }

    // MARK: Summaries

    package static func startOfEvidence(for state: ClusterState, given summary: SilenceSummary?)
        -> Timestamp?
    {
        state.startOfRemovalEvidence(given: summary)
    }

    /// A summary is renewed once per lease.
    package func summary(
        of state: ClusterState, at time: Timestamp, after previous: SilenceSummary?
    ) -> SilenceSummary? {
        if let made = previous?.at, made <= time, time - made < state.lease { return previous }
        return SilenceSummary(of: state, collector.evidence, at: time)
    }

    package static func summaries(in checkpoint: Checkpoint) -> SortedMap<ClusterID, SilenceSummary>
    { checkpoint.silences }

    package static func bytes(of summaries: SortedMap<ClusterID, SilenceSummary>) -> [UInt8]? {
        summaries.isEmpty ? nil : summaries.json()
    }
}
