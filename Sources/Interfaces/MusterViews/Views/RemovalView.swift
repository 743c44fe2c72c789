internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterList
package import MusterModel
internal import MusterState

/// A pending removal, or one in progress.
package struct RemovalView: ResultObject {
    /// How far it is.
    package enum Phase: String, CaseIterable, ResultConvertible {
        /// The node announced a stop. It is removed unless it returns in time.
        case announced
        case waiting
        case due
        /// The node is silent, but the policy does not let automation remove it.
        case observed
        case held
        case proposed
        /// A leader has contact with the node, so only its agent is missing.
        case agentLost
        /// No node is removed, because half of the members are silent or the manager may be cut
        /// off.
        case frozen
        case running
        case stalled

        fileprivate init(_ phase: RemovalPhase) {
            switch phase {
            case .suspended: self = .frozen
            case .blocked(let refusal): self = refusal.code == .stillInContact ? .agentLost : .held
            case .proposed: self = .proposed
            case .observed: self = .observed
            case .waiting: self = .waiting
            case .due: self = .due
            }
        }

        package var stage: Stage {
            switch self {
            case .announced, .waiting, .due: .scheduled
            case .held, .agentLost, .frozen: .blocked
            case .proposed: .proposed
            case .observed: .observed
            case .running: .running
            case .stalled: .stalled
            }
        }
    }

    /// The phase in short, as `nodes` shows it.
    package enum Stage: String, CaseIterable, ResultConvertible {
        case scheduled, blocked, proposed, running, stalled, observed
    }

    /// The reason of a `Change`, or the event that has made a member of a list down.
    fileprivate enum Cause: String, CaseIterable, ResultConvertible {
        case request, policy, silence, nodeDown, leave, replaced

        init(_ reason: Change.Reason) {
            self =
                switch reason {
                case .request: .request
                case .policy: .policy
                case .silence: .silence
                case .leave: .leave
                case .replaced: .replaced
                }
        }
    }

    private let cluster: ClusterID
    private var listVersion: MembershipVersion?
    let node: NodeID
    private let cause: Cause
    package let phase: Phase
    private let store: StoreID
    private var since: Timestamp?
    private var due: Timestamp?
    private var left: Duration?
    private var unreached: Duration?
    package private(set) var blocked: Refusal?
    private var proposal: SequenceNumber?
    private var retry: Timestamp?
    private var obstacle: WorkObstacles.Obstacle?

    /// What blocks the removal; nil if nothing does.
    var obstacleSentence: String? { blocked.map(Messages.sentence) ?? obstacle?.sentence }

    /// The stage for people. An announced stop has started no deadline yet.
    var stageLabel: String {
        if phase == .announced { return "if it stays away" }
        return isBlocked ? "blocked" : phase.stage.rawValue
    }

    private var isBlocked: Bool {
        phase == .held || obstacle != nil && (phase == .running || phase == .due)
    }
}

extension RemovalView {
    /// The removal as the journal records it; nil if the node is not being removed.
    init?(_ snapshot: ClusterSnapshot, _ node: NodeID) {
        let (state, now) = (snapshot.state, snapshot.now)
        if let change = state.progress(of: .change(node)), change.kind.isRemoval {
            self.init(
                cluster: state.id, node: node, cause: Cause(change.reason),
                phase: change.isStalled ? .stalled : .running, store: change.store,
                since: change.began,
                blocked: change.steps.compactMap { $0.value.blocked }.first)
            if case .stalled(let refusal, let time) = change.phase {
                (blocked, retry) = (refusal, time)
            }
            return
        }
        guard let known = state.nodes[node] else { return nil }
        if let removal = known.removal, let phase = RemovalPhase(of: node, in: state, at: now) {
            self.init(
                cluster: state.id, node: node,
                cause: known.listing.node?.isSaidToBeDown == true ? .nodeDown : .silence,
                phase: Phase(phase),
                store: removal.store, since: removal.since, due: removal.due,
                left: max(removal.due - now, .zero))
            switch phase {
            case .suspended(let refusal), .blocked(let refusal): blocked = refusal
            case .proposed(let id): proposal = id
            case .observed, .waiting, .due: break
            }
            unreached = Self.unreached(node, snapshot)
        } else if known.leaving, state.isMember(node), state.nodeWithChange(blocking: node) == nil {
            self.init(
                cluster: state.id, node: node, cause: .leave,
                phase: known.refused == nil ? .due : .held, store: known.identity.store,
                blocked: known.refused)
        } else if let policy = AnnouncedStop.policy(for: node, state) {
            // Without a manager the last heartbeat may be too long ago to be read.
            let due = snapshot.evidence.flatMap { heard in
                heard.nodes[node].map { _ in known.lastHeard(heard) + AnnouncedStop.length(policy) }
            }
            self.init(
                cluster: state.id, node: node, cause: .silence, phase: .announced,
                store: known.identity.store, due: due, left: due.map { max($0 - now, .zero) })
        } else {
            return nil
        }
        listVersion = state.listVersion
    }

    /// The shortest time for which a leader of the node's groups has had no contact with it; nil if
    /// one has contact or gives no information.
    private static func unreached(_ node: NodeID, _ snapshot: ClusterSnapshot) -> Duration? {
        let since = snapshot.state.groups(of: node).map { group in
            snapshot.evidence?.groups[group]?.members[node]?.outOfContactSince
        }
        if since.contains(nil) { return nil }
        return since.compactMap { $0 }.max().map { snapshot.now - $0 }
    }

    /// The removal of one node, with its obstacle; nil if there is no removal.
    package static func of(_ node: NodeID, in snapshot: ClusterSnapshot) -> RemovalView? {
        all(snapshot).first { $0.node == node }
    }

    /// All removals, in node order, with the obstacles that `status` finds.
    package static func all(_ snapshot: ClusterSnapshot) -> [RemovalView] {
        var removals = Set(snapshot.state.nodes.keys + snapshot.state.changes.keys).sorted()
            .compactMap { RemovalView(snapshot, $0) }
        guard !removals.isEmpty, let obstacles = WorkObstacles(snapshot) else { return removals }
        for (index, removal) in removals.enumerated() {
            removals[index].obstacle = obstacles.obstacle(ofRemovalOf: removal.node)
        }
        return removals
    }

    package static let form = ResultForm<RemovalView>([
        .init("cluster", "the cluster's name", .wide) { $0.cluster },
        .listVersion { $0.listVersion },
        .init("node", "the node to remove") { $0.node },
        .init("cause", "the reason of the removal") { $0.cause },
        .init(
            "phase",
            "the state; announced: the node has announced its stop and is removed unless it "
                + "returns in time; observed: the node is silent, and the policy only observes or "
                + "proposes removals; held: something blocks the removal (tables show blocked); "
                + "proposed: the removal waits for an approval; agentLost: a leader has contact "
                + "with the node; frozen: no node is removed at the moment", .hidden
        ) { $0.phase },
        .init(
            "phaseLabel", "the state for people; blocked: the removal cannot go on", title: "phase",
            tones: [
                "blocked": .warning, "agentLost": .warning, "frozen": .warning, "stalled": .bad,
            ]
        ) { $0.isBlocked ? "blocked" : $0.phase.rawValue },
        .init("since", "the start of the deadline or of the removal", minor: 3) { $0.since },
        .init("due", "the deadline", minor: 2) { $0.due },
        .init("left", "the time until the deadline") { $0.left },
        .init("unreached", "time since the last contact of a leader with the node", minor: 1) {
            $0.unreached
        }.onlyForRaft,
        .init("blocked", "the recorded obstacle of the removal", .hidden) { $0.blocked },
        .init("obstacle", "what blocks the removal, for people", title: "blocked by") {
            $0.obstacleSentence
        },
        .init("finding", "the code of the finding that explains the obstacle") {
            $0.obstacle?.finding
        },
        .init("retry", "the next attempt of a stalled removal", title: "next attempt") { $0.retry }
            .onlyForRaft,
        .init("proposal", "the number of the proposal, for `approve`", .wide) {
            $0.proposal
        },
        .init("store", "the identity of the node's disk", .wide, title: "disk") { $0.store }
            .onlyForRaft,
    ])
}

/// A node that has announced a stop and intends to return. Its removal delay applies nevertheless,
/// from the time when it counts as down.
package enum AnnouncedStop {
    /// How long a node may be silent before it can be removed.
    package static func length(_ policy: Policy) -> Duration {
        policy.lease * Policy.downLeases + policy.removalDelay
    }

    /// The policy by which the node will be removed; nil if it has announced no stop, if automation
    /// does not remove it, or if its deadline is already running.
    package static func policy(for node: NodeID, _ state: ClusterState) -> Policy? {
        guard let policy = state.policy, policy.removal == .act, let known = state.nodes[node],
            known.stopAnnounced, known.removal == nil, !known.staysByRequest, state.isMember(node),
            state.nodeWithChange(blocking: node) == nil
        else { return nil }
        return policy
    }

    /// The note after the announcement of a stop; nil if automation does not remove the node.
    package static func advice(
        _ node: NodeID, _ state: ClusterState, _ evidence: Evidence, at moment: Timestamp
    ) -> String? {
        guard let policy = state.policy, policy.removal == .act, state.isMember(node) else {
            return nil
        }
        let hold = Advice(.hold(node: node, lasting: .seconds(7200)), to: "keep it for longer")
        return "\(node.text) may be removed from \(Messages.moment(moment + length(policy))) on, "
            + "unless it returns before"
            + Messages.help(
                state.requestOrRemedies(for: hold, evidence: evidence, at: moment), in: state.id)
    }
}
