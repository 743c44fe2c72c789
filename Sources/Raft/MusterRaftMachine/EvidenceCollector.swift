import MusterManagerCore
package import MusterModel
import MusterState
import MusterWire

/// What has this manager heard about a cluster, and is anything still missing after a takeover?
///
/// Invariant: a node does not seem to have been silent for longer just because the manager is new,
/// as long as the log retains the node's last heartbeat.
///
/// Example: n3 has died an hour ago, while no manager ran. The recent history has no heartbeat of
/// n3, although the state says that n3 is up. So n3 is in `nodesToSearch`, and the loop reads older
/// and older heartbeats until it finds the last heartbeat of n3.
package struct EvidenceCollector: Sendable {
    package private(set) var evidence = Evidence()
    /// The nodes whose last heartbeat is searched among older records.
    package private(set) var nodesToSearch: [NodeIdentity] = []
    /// Nil once the history is read and any node was heard.
    private var history: HeartbeatHistory?
    /// A `nodeUp` becomes evidence only after its decision, which must see the evidence from
    /// before.
    private var deferredAnnouncements: [(NodeUp, Evidence.Heard)] = []

    package init() {}

    var hasDeferredAnnouncements: Bool { !deferredAnnouncements.isEmpty }

    /// Adds a heartbeat. If two processes use one name, the process that the state knows counts.
    package mutating func add(
        _ heartbeat: Heartbeat, _ heard: Evidence.Heard, _ state: ClusterState, lease: Duration,
        isHistoryRead: Bool
    ) {
        let isCounted = evidence.ingest(heartbeat, heard, lease: lease)
        if !isCounted, state.nodes.isCurrent(heartbeat.identity) {
            evidence.ingest(heartbeat, heard, lease: lease, isCurrent: true)
        }
        addToHistory(heard, lease: lease, isHistoryRead: isHistoryRead)
    }

    /// - Returns: the report including the groups that it only repeats, and whether the report may
    ///   begin or end a dispute about whose view of a group counts.
    package mutating func add(
        _ report: GroupsReport, _ heard: Evidence.Heard, _ state: ClusterState
    ) -> (
        complete: GroupsReport, isDisputed: Bool
    ) {
        let report = evidence.marked.complete(report, at: heard.appended)
        let isDisregarded = state.ingest(
            report, heard, said: heard.appended, isFact: false, into: &evidence)
        let isDisputed =
            isDisregarded || evidence.unheeded.contains { $0.isDeferred }
            || state.nodes.look(report.observer.node) { !$0.overruledIn.isEmpty } == true
        return (report, isDisputed)
    }

    /// Adds a fact that is also a sign of life or a report about groups.
    ///
    /// - Returns: whether the cluster must be evaluated even if the fact gives no decision.
    package mutating func add(_ fact: Fact, _ heard: Evidence.Heard, _ state: ClusterState) -> Bool
    {
        switch fact {
        case .nodeUp(let up):
            deferredAnnouncements.append((up, heard))
        case .groupObserved(let report):
            // Reports about space come regularly, and matter only if they lead to a decision.
            if report.groups.isEmpty { return false }
            state.ingest(report, heard, said: nil, isFact: true, into: &evidence)
        case .groupDeleted(let member, let group, let incarnation):
            state.ingestGroupDeletion(of: group, incarnation, by: member, heard, into: &evidence)
        default:
            break
        }
        return true
    }

    mutating func addDeferredAnnouncements(
        _ state: ClusterState, lease: Duration, isHistoryRead: Bool
    ) {
        for (up, heard) in deferredAnnouncements {
            evidence.ingest(up, heard, lease: lease, isCurrent: state.nodes.isCurrent(up.identity))
            addToHistory(heard, lease: lease, isHistoryRead: isHistoryRead)
        }
        deferredAnnouncements = []
    }

    /// Must follow each decision, of this manager or of another.
    mutating func dropOutdatedEvidence(after decision: Decision, in state: ClusterState) {
        evidence.discardNodes(forgottenBy: decision)
        evidence.discardOutdated(after: state.breaks, engineSince: state.engineSince)
    }

    /// Forgets the evidence when the cluster goes to another manager.
    mutating func release() { (evidence, history, nodesToSearch) = (Evidence(), nil, []) }

    // MARK: The history

    /// - Parameter start: from when all heartbeats will be read; nil if the log has no heartbeats.
    package mutating func beginHistory(from start: Timestamp?, lastDecisionAt: Timestamp) {
        history = start.map { HeartbeatHistory(completeFrom: $0, lastDecisionAt: lastDecisionAt) }
    }

    /// Rule 3.3: adds the newest gap of the history to the evidence. `Evidence` finds gaps itself
    /// only between heartbeats that arrive in order.
    package mutating func finishHistory(lease: Duration) {
        guard let history, !history.isEmpty else { return }
        evidence.gap = history.newestGap(lease: lease)
        self.history = nil
    }

    /// Adds what an earlier owner has concluded from heartbeats that are older than the history.
    mutating func add(_ summary: SilenceSummary, _ state: ClusterState) {
        summary.extend(&evidence, of: state)
    }

    /// Finds the nodes that count as up, but have no heartbeat in the history read so far.
    package mutating func updateNodesToSearch(_ state: ClusterState, at time: Timestamp?) {
        guard let time else { return endSearch() }
        let since = time - state.lease
        nodesToSearch = state.nodes.compactMap { [evidence] node, known in
            let isUnheard = evidence.nodes[node] == nil && known.lastHeard(evidence) < since
            return known.liveness == .up && isUnheard ? known.identity : nil
        }
    }

    mutating func endSearch() { nodesToSearch = [] }

    private mutating func addToHistory(
        _ heard: Evidence.Heard, lease: Duration, isHistoryRead: Bool
    ) {
        if history == nil { return }
        history?.note(heard.appended, lease: lease)
        if isHistoryRead { finishHistory(lease: lease) }
    }
}
