internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// What do reports from after a given time say about a node's server?
///
/// If the agent supports `StopQuestion`, it answers with a fresh observation, and only that answer
/// is used. For other agents, the state is derived from their heartbeats and reports.
struct ServerObservation: RuleComponent {
    let situation: Situation
    private let nodeState: NodeState
    private let nodeEvidence: NodeEvidence?

    /// Whether the server is running.
    enum State {
        case running(ServerRun)
        case stopped
        /// No report is recent enough to tell.
        case unknown

        var runningProcess: ServerRun? { if case .running(let run) = self { run } else { nil } }
    }

    init(_ situation: Situation, _ nodeState: NodeState) {
        self.situation = situation
        self.nodeState = nodeState
        nodeEvidence = situation.evidence.serverEvidence(of: nodeState.identity.node)
            .flatMap { $0.identity == nodeState.identity ? $0 : nil }
    }

    private var node: NodeID { nodeState.identity.node }

    /// The agent's answer to a `StopQuestion` that was asked at or after `moment`; nil if there is
    /// none.
    func stopAnswer(after moment: Timestamp) -> StopAnswer? {
        nodeEvidence?.answer.flatMap {
            $0.question >= moment && nodeState.agent == .works ? $0 : nil
        }
    }

    /// Whether the node's agent has sent, after `moment`, all reports that a permit needs. Also
    /// true if the agent is unavailable.
    func hasReported(after moment: Timestamp) -> Bool {
        if nodeState.agent != .works { return true }
        guard let nodeEvidence, nodeEvidence.heard.appended > moment else { return false }
        if nodeEvidence.answersQuestions { return stopAnswer(after: moment)?.check != nil }
        // Wait for a new agent's first heartbeat, because its announcement does not say whether it
        // answers stop questions.
        let isAnnouncement = nodeEvidence.heard.position.partition.topic != .heartbeats
        if isAnnouncement, !situation.hasPassed(nodeState.started + policy.lease) { return false }
        return isStopped || observationTime(after: moment) != nil
    }

    /// When the agent last observed its server; nil if that was not after `moment`.
    func observationTime(after moment: Timestamp) -> Timestamp? {
        guard let nodeEvidence, nodeState.agent == .works else { return nil }
        if nodeEvidence.answersQuestions {
            return stopAnswer(after: moment).map { nodeEvidence.heard.appended - $0.age }
        }
        // Use the time of the agent's recent report on its first group, if any. A heartbeat may be
        // newer than the observation that it repeats.
        let selfReport = nodeState.groups.first.flatMap {
            ObservedGroup(situation, $0.group).recentSelfReport(of: node)
        }
        let latest = selfReport?.heard.appended ?? nodeEvidence.heard.appended
        let isCurrent = nodeEvidence.serverStart == nil || nodeEvidence.heard.appended >= latest
        return latest > moment && isCurrent ? latest : nil
    }

    /// The state of the server, according to an observation after `moment`.
    func state(after moment: Timestamp) -> State {
        let answer = stopAnswer(after: moment)
        var run = ServerRun(store: nodeState.identity.store, machineStart: answer?.machine.start)
        // A spare node runs no server, so the agent's own process is watched for the restart
        // instead.
        let isSpare = nodeState.content == .nothing && !cluster.isMember(node)
        if let answer {
            run.serverStart = answer.serverStart
            if answer.server == .running { return .running(run) }
            if !isSpare { return answer.server == .stopped ? .stopped : .unknown }
        } else if nodeEvidence?.answersQuestions == true || nodeState.agent != .works {
            return .unknown
        } else if ServerLiveness(situation).isStopped(nodeState, after: moment) && !isSpare {
            return .stopped
        } else if observationTime(after: moment) == nil || isStopped && !isSpare {
            return .unknown
        }
        run.serverStart = isSpare ? nil : nodeEvidence?.serverStart
        if run.serverStart == nil { run.process = nodeState.identity.start }
        return .running(run)
    }

    /// Whether the node's agent reports that all its servers are stopped.
    var isStopped: Bool { ServerLiveness(situation).isStopped(nodeState) }
}
