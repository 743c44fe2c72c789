internal import MusterAllocator
internal import MusterCommandLine
internal import MusterCore
package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Words what matters wait for.
package struct WaitWords {
    let state: ClusterState
    /// The cluster that commands have to name; nil: none.
    let named: ClusterID?
    /// Why each node gets no replica now.
    private let unavailable: [(node: NodeID, sentence: String)]
    private let hosts: SortedMap<NodeID, Placement.Host>

    package init(_ state: ClusterState, at now: Timestamp, named: ClusterID?) {
        self.state = state
        self.named = named
        let hosts = state.isPlaced ? state.placement(at: now).hosts : SortedMap()
        self.hosts = hosts
        unavailable = (state.isPlaced ? state.nodes.keys : []).compactMap { node in
            Messages.unavailability(of: node, hosts[node], state, at: now).map { (node, $0) }
        }
    }

    private var awaited: AwaitedMessage { AwaitedMessage(state: state) }

    /// The reason of a wait, as a sentence without a full stop.
    ///
    /// - Parameter group: the group of the matter; nil: none.
    package func sentence(_ wait: Wait, in group: GroupID? = nil) -> String {
        switch wait.reason {
        case .refusal(let refusal):
            Messages.sentence(refusal)
                + (awaited.message(after: refusal).map { "; Muster waits for \($0)" } ?? "")
        case .command(let outstanding): awaited.sentence(for: outstanding)
        case .unknownOutcome(let outstanding):
            "the outcome of command \(outstanding.id) is unknown; Muster waits for "
                + awaited.view(of: outstanding.command.group)
        case .attempt(let number): "attempt \(number)" + Self.time(of: wait, " at ")
        case .stalled(let refusal): Messages.sentence(refusal) + Self.nextAttempt(wait)
        case .repeated(let series): failures(series, in: group) + Self.nextAttempt(wait)
        case .removalDelay: "its removal delay runs" + Self.time(of: wait, " until ")
        case .view(let group): "since the last step, Muster waits for \(awaited.view(of: group))"
        case .seat(let seat):
            "first, \(Messages.wish(seat))" + (seat.group.map { " \($0.text)" } ?? "")
        case .copyLimit(let limit):
            "its turn: \(limit) of \(limit) allowed copies are in progress (--moves-max)"
        case .copyLimitOfNode(let node, let limit):
            "its turn: \(node.text) gets \(limit) of \(limit) allowed copies (--moves-per-node-max)"
        case .targetHasFailures(let node, let distrust):
            Messages.failures(of: node, distrust) + Self.nextAttempt(wait)
        case .replicas(let node): "the replicas of \(node.text) move to other nodes first"
        case .noTarget(let group):
            "no other node can take a replica: " + reasonsForMissingTarget(in: group)
        case .failedMove(let setback): Self.failure(setback) + Self.nextAttempt(wait)
        case .mode(let rule): mode(rule)
        case .unreported(let groups):
            "no leader has sent a groupObserved with the members of these groups: "
                + Messages.brief(groups.map(\.text))
        case .away(let nodes):
            "these nodes are neither up nor removed: " + Messages.brief(nodes.map(\.text))
        case .moves: "moves are in progress"
        }
    }

    /// The same for the members of results in which programs expect the code of a refusal first.
    func sentenceWithCode(_ wait: Wait, in group: GroupID?) -> String {
        switch wait.reason {
        case .refusal(let refusal), .stalled(let refusal):
            "\(refusal.code.rawValue): \(sentence(wait, in: group))"
        default: sentence(wait, in: group)
        }
    }

    /// How often something has begun, and why it last failed.
    func failures(_ series: AttemptSeries, in group: GroupID?) -> String {
        let count = "it has begun \(series.count) times since \(Messages.moment(series.since))"
        let setback = group.flatMap { state.groups[$0]?.setback }
        return setback.map { "\(count), and \(Self.failure($0))" } ?? count
    }

    private static func failure(_ setback: FailedMove) -> String {
        if setback.isCancelled { return "its last move was cancelled" }
        let what = setback.isOfLeadershipTransfer ? "take over the leadership" : "get a replica"
        return "\(setback.node.text) could not \(what): \(Messages.sentence(setback.refusal))"
    }

    private static func nextAttempt(_ wait: Wait) -> String {
        time(of: wait, "; it is tried again at ")
    }

    private static func time(of wait: Wait, _ before: String) -> String {
        if case .time(let moment) = wait.until { before + Messages.moment(moment) } else { "" }
    }

    private func reasonsForMissingTarget(in group: GroupID) -> String {
        let members = state.groups[group]?.voters ?? []
        let full = hosts.compactMap { node, host in
            host.canReceiveReplicas
                ? host.refusalIfDiskIsTooFull(on: node, for: group, state).map {
                    (node: node, sentence: $0.sentence)
                } : nil
        }
        let others = (full + unavailable).filter { !members.contains($0.node) }
        if !others.isEmpty {
            return Messages.brief(others.map(\.sentence))
                + (full.isEmpty ? "" : "; add space or a node, or raise --disk-use-max")
        }
        return "the cluster has only \(counted(hosts.count, "node")); add a node"
    }

    private func mode(_ rule: Rule) -> String {
        let mode =
            "the mode of \(rule.rawValue) is \(state.policy?.mode(rule).rawValue ?? "observe")"
        guard rule == .placement else { return mode }
        guard let open = state.proposals.first(where: { $0.rule == rule && $0.withheld == nil })
        else {
            return "\(mode); `\(CommandText(.place, of: named))` starts one round of moves"
        }
        return
            "the moves wait for an approval; `\(CommandText(.approve(open.id), of: named))` starts them"
    }
}
