internal import MusterJournal
internal import MusterModel
internal import MusterState

/// Everything that a manager keeps about one cluster, except for the cluster's state.
///
/// `JournalReader` has the state, in two forms: the *confirmed* state is the fold of the accepted
/// records, and the state *ahead* also includes this manager's decisions in flight.
struct ClusterPipeline: Sendable {
    var ledger = InputLedger()
    var window = DecisionWindow()
    var collector = EvidenceCollector()
    var schedule = EvaluationSchedule()
    var subjectsReportedAsOversized: Set<Subject> = []
    /// The version of a `MemberList` whose publication the next evaluation records; nil if there is none.
    var announcedVersion: MembershipVersion?

    /// Whether only a new input or the clock can give this cluster something to do.
    var isIdle: Bool { ledger.queue.isEmpty && !window.isResetting && !schedule.isRequested }

    /// The decisions in flight, the queued inputs and the reset, in words; nil if there are none.
    var unfinishedWork: String? {
        if window.inFlight.isEmpty && ledger.queue.isEmpty && !window.isResetting { return nil }
        let offsets = window.inFlight.map { $0.offset.map { "\($0)" } ?? "?" }
        return "flying to \(offsets), \(ledger.queue.count) queued, reset \(window.reset), "
            + "yielding \(window.isYielding), not before \(window.notBefore)"
    }

    /// Adds a heartbeat to the evidence, and requests an evaluation if a decision may follow.
    mutating func add(
        _ heartbeat: Heartbeat, _ heard: Evidence.Heard, ahead state: ClusterState, lease: Duration,
        isHistoryRead: Bool
    ) {
        collector.add(heartbeat, heard, state, lease: lease, isHistoryRead: isHistoryRead)
        if mayLeadToDecision(heartbeatOf: heartbeat.identity, state) {
            schedule.requestFullEvaluation()
        }
    }

    /// Adds a report from the topic `heartbeats` to the evidence, and requests an evaluation if a
    /// decision may follow.
    mutating func add(
        _ report: GroupsReport, _ heard: Evidence.Heard, ahead state: ClusterState,
        confirmedHead: Hash
    ) {
        let (complete, isDisputed) = collector.add(report, heard, state)
        if isDisputed {
            schedule.requestFullEvaluation()
        } else if !window.inFlight.isEmpty || !schedule.areGroupsIdle(at: confirmedHead) {
            schedule.requestEvaluation(ofGroupsIn: complete)
        }
    }

    /// In a cluster where nothing is in progress, the heartbeat of a node that is up changes
    /// nothing.
    private func mayLeadToDecision(heartbeatOf identity: NodeIdentity, _ state: ClusterState)
        -> Bool
    {
        if state.hasMemberList { return state.expectsHeartbeats && !state.nodes.isUp(identity) }
        if !window.inFlight.isEmpty || state.freeze != nil || !state.changes.isEmpty { return true }
        if !state.waiting.isEmpty || state.nodes.look(identity.node, { $0.hasPermit }) == true {
            return true
        }
        return state.tombstones[identity.store]?.stopped == false || !state.nodes.isUp(identity)
    }
}
