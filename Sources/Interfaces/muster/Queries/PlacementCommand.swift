import MusterAllocator
import MusterCommandLine
import MusterCore
import MusterFindings
import MusterModel
import MusterReading
import MusterState
import MusterViews

enum PlacementCommand {
    static let command = Command(
        "placement", "show on which nodes the replicas of the groups are",
        discussion: """
            For clusters with a number of replicas (`configure --replicas 3`). Lists how many \
            replicas each node has, gets and gives up, the zones, the moves in progress, and the \
            groups that are not as they should be, with the reason.
            """,
        examples: [
            .init("placement", "show the nodes, the moves and the problems"),
            .init("placement -o json", "print the same for a program"),
        ],
        options: [CommonOptions.cluster], exitCodes: [.notFound],
        result: .page(PlacementPage.self, rows: "nodes", name: "node")
    ) { call in
        try await Query.run(call) { query in
            let snapshot = try await query.snapshot(of: try query.cluster())
            try call.show(
                PlacementPage(snapshot, named: query.namesCluster ? snapshot.state.id : nil))
            return .ok
        }
    }
}

struct PlacementPage: ResultObject {
    let state: ClusterState
    let hosts: [HostView]
    let moves: [MoveView]
    let problems: [PlacementProblem]
    let zones: [ZoneView]
    let avoided: [AvoidedNode]
    let notes: [String]
    private let waiting: Int

    /// - Parameter named: the cluster that suggested commands name; nil: none.
    init(_ snapshot: ClusterSnapshot, named: ClusterID?) {
        let state = snapshot.state
        let survey = PlacementSurvey(state, snapshot.evidence, at: snapshot.now, named: named)
        self.state = state
        moves = MoveView.all(snapshot, survey)
        hosts = survey.placement.hosts.map { node, host in
            HostView(
                node: node, host: host, known: state.nodes[node],
                isServerDown: state.isServerDown(on: node),
                coming: survey.traffic[node]?.coming ?? 0, going: survey.traffic[node]?.going ?? 0)
        }
        (problems, zones, notes) = (survey.problems, survey.zones, survey.notes)
        avoided = survey.avoided
        waiting = survey.queued.count
    }

    private var sentence: String {
        if !state.isPlaced {
            let place = CommandText("configure", options: ["--replicas", "3"], of: state.id)
            return "every node is in every group; `\(place)` gives each group three replicas, on "
                + "some of the nodes"
        }
        if problems.isEmpty && moves.isEmpty { return "every group is as it should be" + others }
        let copying = moves.count { $0.move.copies } - waiting
        return
            "\(counted(moves.count, "move")) in progress (\(copying) copying, \(waiting) waiting), "
            + counted(problems.count, "problem") + others
    }

    /// The servers that do not answer, although their nodes are up.
    private var servers: String {
        let down = hosts.count(where: \.isServerDown)
        return down == 0 ? "" : "; \(counted(down, "server")) down, see `muster status`"
    }

    /// The groups that ask for another number of replicas than the policy.
    private var others: String {
        let count = state.groups.values.count { state.replicas(of: $0) != state.replicas }
        return count == 0 ? "" : "; \(counted(count, "group")) ask for another number of replicas"
    }

    static let form = ResultForm<PlacementPage>([
        .init("cluster", "the cluster's name", .hidden) { $0.state.id },
        .init("sentence", "a summary", .lines) { $0.sentence + $0.servers },
        .init("notes", "weaknesses of the whole cluster, and why balance waits", .lines) {
            $0.notes
        },
        .init(
            "replicas",
            "the number of replicas of each group that asks for no other; 0: one on every node"
        ) {
            $0.state.replicas
        },
        .init("mode", "the automation mode for moving replicas") { $0.state.policy?.placement },
        .init("groups", "number of groups") { $0.state.groups.count },
        .init("nodes", "the nodes, by name", .table("nodes", empty: "no nodes")) { $0.hosts },
        .init("zones", "the zones, by name", .table("zones", empty: "no zones")) { $0.zones },
        .init("moves", "the moves in progress, by group", .table("moves", empty: "no moves")) {
            $0.moves
        },
        .init(
            "problems", "the groups that are not as they should be, by name",
            .table("problems", empty: "no problems")
        ) { $0.problems },
        .init(
            "avoided", "the nodes that get no replicas or no leaderships because of their failures",
            .hidden
        ) { $0.avoided },
    ])
}

/// A node with its replicas.
struct HostView: ResultObject {
    let node: NodeID
    let host: Placement.Host
    let known: NodeState?
    let isServerDown: Bool
    let coming: Int
    let going: Int

    enum State: String, CaseIterable, ResultConvertible {
        /// It keeps its replicas and can get more.
        case ready
        /// It keeps its replicas, but gets no more now.
        case full
        /// Its replicas move to other nodes until it is released.
        case drained
        /// Its replicas move to other nodes, and then it is removed.
        case leaving
    }

    private var status: State {
        if host.canAcceptReplica(bytes: 0) { return .ready }
        if host.mayKeepReplicas { return .full }
        return known?.drained == nil ? .leaving : .drained
    }

    static let form = ResultForm<HostView>([
        .init("node", "the node's name") { $0.node },
        .init("zone", "its failure domain") { view in
            view.host.zone.isEmpty ? nil : view.host.zone
        },
        .init("status", "whether it is heard", tones: ["down": .bad, "suspect": .warning]) {
            $0.known?.liveness
        },
        .init("isServerDown", "whether it is up, and its server does not answer", .hidden) {
            $0.isServerDown
        },
        .init(
            "use",
            "ready: it can get replicas; full: it keeps those that it has; drained, leaving: they "
                + "move to other nodes", labels: ["full": "gets no more"]
        ) { $0.status },
        .init("replicas", "number of groups that want a replica on it") { $0.host.replicas },
        .init("leads", "number of groups that it leads") { $0.host.leaderCount },
        .init("coming", "number of replicas that move to it") { $0.coming },
        .init("going", "number of replicas that move away") { $0.going },
        .init("freeBytes", "the free space of its disk; absent if unknown", .wide, title: "free") {
            $0.host.disk?.space.free
        },
        .init("totalBytes", "the size of its disk; absent if unknown", .wide, title: "total") {
            $0.host.disk?.space.total
        },
    ])
}

/// A move in progress.
struct MoveView: ResultObject {
    let group: GroupID
    let move: Move
    let step: Step?
    /// The copied part, from 0 to 1; nil if it is not known.
    let copied: Double?
    /// When the copy ends, if it goes on as before; nil without progress.
    let end: Timestamp?
    let obstacle: String?

    static func all(_ snapshot: ClusterSnapshot, _ survey: PlacementSurvey) -> [MoveView] {
        survey.moves.map { group, move in
            let step = survey.step(in: group)
            return MoveView(
                group: group, move: move, step: step, copied: copied(snapshot, group, move),
                end: end(snapshot, group, move, step),
                obstacle: survey.obstacle(in: group))
        }
    }

    /// From the copy that the agent reports, or else from the entries that the new member has.
    private static func copied(
        _ snapshot: ClusterSnapshot, _ group: GroupID, _ move: Move
    ) -> Double? {
        guard let node = move.newNode, let evidence = snapshot.evidence else { return nil }
        if let copy = evidence.nodes[node]?.copies.first(where: { $0.progress.group == group }),
            let all = copy.progress.bytesTotal, all > 0
        {
            return min(1, Double(copy.progress.bytes) / Double(all))
        }
        guard let view = evidence.groups[group]?.view?.view,
            let match = view.members.first(where: { $0.member.node == node })?.match,
            view.commit.value > 0
        else { return nil }
        return min(1, Double(match.value) / Double(view.commit.value))
    }

    /// Only bytes that grow predict an end. The entries of a learner do not: a snapshot adds most
    /// of them at once.
    private static func end(
        _ snapshot: ClusterSnapshot, _ group: GroupID, _ move: Move, _ step: Step?
    ) -> Timestamp? {
        guard case .issued(let attempt)? = step?.phase, attempt.succeeded == nil,
            let node = move.newNode, let known = snapshot.evidence?.nodes[node],
            known.identity == attempt.command.executor,
            let copy = known.copies.first(where: { $0.progress.group == group })
        else { return nil }
        return CopyEstimate.end(
            of: copy, began: attempt.issued, now: snapshot.now,
            lease: (snapshot.state.policy ?? Policy()).lease)
    }

    static let form = ResultForm<MoveView>([
        .init("group", "the group") { $0.group },
        .init("why", "the reason of the move") { $0.move.why },
        .init("from", "the node that gives its replica up") { $0.move.oldNode },
        .init("to", "the node that gets the replica, or the leadership") {
            $0.move.newNode ?? ($0.move.oldNode == nil ? $0.move.change.node : nil)
        },
        .init("began", "the start of the move") { $0.move.change.began },
        .init("step", "the current step") { $0.step?.name },
        .init("copied", "the copied part of the data, in percent", title: "copied %") { view in
            view.copied.map { Int($0 * 100) }
        },
        .init("end", "the expected end of the copy; absent unless it makes progress") { $0.end },
        .init("waitsFor", "the obstacle of the step", .hidden) { $0.obstacle },
        .init("waitLabel", "the same for people", title: "waits for") {
            $0.obstacle.map(Messages.withCodeBeside)
        },
    ])
}

extension Move.Why: ResultConvertible {}
extension Policy.Mode: ResultConvertible {}
