package import MusterModel
internal import MusterState
package import MusterWire

// Turns evidence into a summary, and a summary back into evidence.
//
// Invariant: a summary never bridges a time about which the reader knows nothing. It only moves the
// start of an absence that the reader has seen itself, and only if both periods overlap. So a lost,
// old or missing summary can delay a removal, but cannot hasten it.
//
// Example: the summary says that the leader did not reach n3 from 09:00:00 to 10:00:00. A query reads
// the views from 09:59:40 on, and none has contact with n3. So n3 is out of contact since 09:00:00.
extension SilenceSummary {
    /// Nil if no removal is pending in the cluster.
    package init?(of state: ClusterState, _ evidence: Evidence, at time: Timestamp) {
        guard state.nodes.hasValue({ $0.removal != nil }) else { return nil }
        self.init(cluster: state.id, at: time)
        for (node, nodeState) in state.nodes where nodeState.removal != nil {
            lastHeartbeats[node] = evidence.nodes[node]
            absences += Self.absences(of: node, from: state.groups(of: node), evidence)
        }
    }

    /// A leader reports all its groups at once, so many groups share one period.
    private static func absences(of node: NodeID, from groups: [GroupID], _ evidence: Evidence)
        -> [Absence]
    {
        var absences: [Absence] = []
        for group in groups {
            guard let reports = evidence.groups[group], let until = reports.until,
                let since = reports.members[node]?.outOfContactSince
            else { continue }
            if let index = absences.firstIndex(where: { $0.since == since && $0.until == until }) {
                absences[index].groups.append(group)
            } else {
                absences.append(Absence(node: node, since: since, until: until, groups: [group]))
            }
        }
        return absences
    }

    /// Adds what happened before the heartbeats that the evidence was read from.
    package func extend(_ evidence: inout Evidence, of state: ClusterState) {
        for (node, heartbeat) in lastHeartbeats
        where evidence.nodes[node] == nil && state.nodes[node]?.removal != nil
            && state.nodes.isCurrent(heartbeat.identity)
        {
            evidence.nodes[node] = heartbeat
        }
        for absence in absences where absence.since > state.engineSince ?? .zero {
            let resetGroups = state.breaks.filter { $0.at >= absence.since }.map(\.group)
            for group in absence.groups where !resetGroups.contains(group) {
                evidence.groups.update(group) { $0.prepend(absence) }
            }
        }
    }
}

extension GroupEvidence {
    fileprivate mutating func prepend(_ absence: SilenceSummary.Absence) {
        guard let firstView = since, let lastView = until,
            members[absence.node]?.outOfContactSince == firstView,
            firstView <= absence.until, absence.until <= lastView
        else { return }
        members.update(absence.node) { $0.outOfContactSince = min(absence.since, firstView) }
    }
}

extension ClusterState {
    /// From when the heartbeats must be read to judge the pending removals; nil if none is pending.
    package func startOfRemovalEvidence(given summary: SilenceSummary?) -> Timestamp? {
        // Only the reports of leaders have to cover a whole removal delay.
        guard !hasMemberList, let scheduled = nodes.values.lazy.compactMap(\.removal?.since).min()
        else {
            return nil
        }
        let start = scheduled - lease * (Policy.downLeases + 1)
        // The last view in the summary is up to a lease old, and the reader must see that view too.
        return summary.map { max(start, $0.at - lease * 2) } ?? start
    }
}

extension Sequence<Checkpoint> {
    /// The newest summary of each cluster in these checkpoints. Each access reads the summaries anew.
    package var silenceSummaries: [ClusterID: SilenceSummary] {
        Dictionary(flatMap(\.silences.values).map { ($0.cluster, $0) }) { $0.at < $1.at ? $1 : $0 }
    }
}
