internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// What is known about the server of a node from reports that are newer than some moment.
///
/// An agent that answers a `StopQuestion` is the only source for its node: its answer is one
/// observation, which is known to have begun after the question. For older agents and for services,
/// the same is put together from heartbeats, reports and problems, by their append times.
struct ServerSight: RuleComponent {
    let situation: Situation
    private let known: NodeState
    private let heard: NodeEvidence?

    /// What the server does.
    enum State {
        case running(ServerRun)
        case stopped
        /// No report since that moment tells.
        case unknown

        var run: ServerRun? { if case .running(let run) = self { run } else { nil } }
    }

    init(_ situation: Situation, _ known: NodeState) {
        self.situation = situation
        self.known = known
        heard = situation.evidence.aboutServer(of: known.identity.node)
            .flatMap { $0.identity == known.identity ? $0 : nil }
    }

    private var node: NodeID { known.identity.node }

    /// Whether nobody speaks for the node now, so that no report can be waited for.
    var isAway: Bool { known.liveness != .up || known.stopAnnounced }

    /// The answer to a question of that moment or a later one; nil if there is none.
    func answer(after moment: Timestamp) -> StopAnswer? {
        heard?.answer.flatMap { $0.question >= moment && !isAway ? $0 : nil }
    }

    /// Whether the node has said all that a permit needs since that moment, or is away.
    func hasReported(after moment: Timestamp) -> Bool {
        if isAway { return true }
        guard let heard, heard.heard.appended > moment else { return false }
        if heard.answersQuestions { return answer(after: moment)?.check != nil }
        // Only a heartbeat tells whether a new agent answers questions.
        let isAnnouncement = heard.heard.position.partition.topic != .heartbeats
        if isAnnouncement, !situation.hasPassed(known.started + policy.lease) { return false }
        return isStopped || observed(after: moment) != nil
    }

    /// When the newest observation of the server was made, if that was after the moment.
    func observed(after moment: Timestamp) -> Timestamp? {
        guard let heard, !isAway else { return nil }
        if heard.answersQuestions {
            return answer(after: moment).map { heard.heard.appended - $0.age }
        }
        // A heartbeat repeats the last observed `serverStart`. The last report about a group gives the time of that
        // observation.
        let own = known.groups.first.flatMap {
            ObservedGroup(situation, $0.group).recentOwnReport(of: node)
        }
        let latest = own?.heard.appended ?? heard.heard.appended
        let isCurrent = heard.serverStart == nil || heard.heard.appended >= latest
        return latest > moment && isCurrent ? latest : nil
    }

    /// The state of the server, according to an observation after `moment`.
    func server(after moment: Timestamp) -> State {
        let answer = answer(after: moment)
        var run = ServerRun(store: known.identity.store, machineStart: answer?.machine.start)
        // A spare has no server, so its agent is all that can restart.
        let isSpare = known.blank && known.groups.isEmpty && !cluster.isMember(node)
        if let answer {
            run.serverStart = answer.serverStart
            if answer.server == .running { return .running(run) }
            if !isSpare { return answer.server == .stopped ? .stopped : .unknown }
        } else if heard?.answersQuestions == true || isAway {
            return .unknown
        } else if ServerSigns(situation).isStopped(known, after: moment) && !isSpare {
            return .stopped
        } else if observed(after: moment) == nil || isStopped && !isSpare {
            return .unknown
        }
        run.serverStart = isSpare ? nil : heard?.serverStart
        if run.serverStart == nil { run.process = known.identity.start }
        return .running(run)
    }

    /// Whether its agent says that none of its servers runs.
    var isStopped: Bool { ServerSigns(situation).isStopped(known) }
}
