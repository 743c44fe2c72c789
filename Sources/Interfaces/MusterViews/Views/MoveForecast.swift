internal import MusterCommandLine
internal import MusterCore
internal import MusterModel
internal import MusterState

/// The moves that follow a request, if each of them succeeds and nothing else happens.
///
/// It lets the rules decide on a copy of the state, pretends that the moves are done, and repeats
/// that until no replica moves. Moves of leaders copy nothing and are left out.
struct MoveForecast {
    /// How many moves are listed and proved. The totals count all.
    static let listedMax = 64
    /// Each round looks at all groups. This limits the product of both.
    private static let workMax = 1_000_000

    private(set) var moves: [(group: GroupID, move: Move)] = []
    /// The proof for the first move of each listed group. Later ones depend on its outcome.
    private(set) var proofs: [Proof] = []
    /// False if more moves may follow.
    private(set) var isComplete = false
    /// The state after these moves.
    private(set) var outcome: ClusterState
    /// Why automation will not start further moves; nil if it will, or if none is wanted.
    private var rest: String?

    /// - Parameters:
    ///   - events: the decision about the request.
    ///   - state: the state before it.
    ///   - named: the cluster that suggested commands name; nil: none.
    /// - Returns: nil if the cluster does not place replicas, or the request cannot move any.
    init?(
        _ request: Request, _ events: [Event], _ state: ClusterState, _ evidence: Evidence,
        at moment: Timestamp, named: ClusterID?
    ) {
        guard request.action.canMoveReplicas else { return nil }
        var next = state
        next.assume(events, at: moment)
        guard next.isPlaced else { return nil }
        let decided = next
        outcome = next
        add(events)
        let wake = Input(cluster: state.id, source: .manager, content: .wake(.placement))
        for _ in 0..<min(2000, max(16, Self.workMax / max(1, state.groups.count))) {
            next.assume(next.endsOfMoves, at: moment)
            let started = next.decide(wake, evidence: evidence, at: next.at)
            let before = moves.count
            add(started)
            isComplete = moves.count == before
            if isComplete { break }
            next.assume(started, at: moment)
        }
        outcome = next
        let survey = PlacementSurvey(next, at: next.at, named: named)
        if isComplete, let first = survey.problems.first(where: { $0.kind != .crowded }) {
            rest = "afterwards, for example in \(first.group.text): \(first.sentence)"
        }
        var seen: Set<GroupID> = []
        for (group, move) in listed
        where state.groups[group]?.move == nil && seen.insert(group).inserted {
            proofs.append(decided.proof(of: move, in: group, evidence))
        }
    }

    private mutating func add(_ events: [Event]) {
        for case .move(.started(let group, let move, _)) in events where move.why != .leaders {
            moves.append((group, move))
        }
    }

    var listed: [(group: GroupID, move: Move)] { Array(moves.prefix(Self.listedMax)) }

    /// What each node gets and gives up, by name.
    var nodes: [MovedView] {
        var nodes: [NodeID: MovedView] = [:]
        for (_, move) in moves {
            if let node = move.newNode { nodes[node, default: MovedView(node: node)].coming += 1 }
            if let node = move.oldNode { nodes[node, default: MovedView(node: node)].going += 1 }
        }
        return nodes.values.sorted { $0.node < $1.node }
    }

    var sentences: [String] {
        if moves.isEmpty { return ["no replica would move"] + (rest.map { [$0] } ?? []) }
        let groups = Set(moves.map(\.group)).count
        let copies = moves.count(where: \.move.copies)
        let total =
            "\(isComplete ? "" : "at least ")\(counted(moves.count, "move")) in "
            + "\(counted(groups, "group")), \(copies) with a copy of the data"
            + (moves.count > Self.listedMax ? "; the first \(Self.listedMax) are listed" : "")
        let refused = proofs.first { $0.refusal != nil }
        let waits = refused.flatMap { proof in
            proof.refusal.map { "the move of \(proof.group.text) has to wait: \($0.sentence)" }
        }
        return [total, waits, rest].compactMap { $0 }
    }
}

/// How the replicas of a node change.
struct MovedView: ResultObject {
    let node: NodeID
    var coming = 0
    var going = 0

    static let form = ResultForm<MovedView>([
        .init("node", "the node's name") { $0.node },
        .init("coming", "number of replicas that it would get") { $0.coming },
        .init("going", "number of replicas that it would give up") { $0.going },
    ])
}

extension Request.Action {
    fileprivate var canMoveReplicas: Bool {
        switch self {
        case .configure, .remove, .drain, .release, .move, .place, .approve, .resume: true
        case .named(_, let action): action.canMoveReplicas
        case .add, .promote, .demote, .transfer, .replace, .cancel, .cancelMove, .extend, .hold,
            .permit, .finish,
            .pause, .retry,
            .adopt, .forget, .readdress:
            false
        }
    }
}

extension ClusterState {
    /// Applies events that no journal contains.
    mutating func assume(_ events: [Event], at moment: Timestamp) {
        let decision = Decision(
            at: max(at, moment), cause: .timer(.placement), considered: [], evidence: nil,
            principal: nil, correlation: "", manager: ManagerIdentity(id: .unknown, version: ""),
            events: events)
        evolve(decision, hash: .zero)
    }

    /// The events with which all moves in progress would succeed.
    fileprivate var endsOfMoves: [Event] {
        movesByGroup.flatMap { group, move -> [Event] in
            guard let old = groups[group]?.configuration else { return [] }
            var members = old.members.filter { $0.node != move.oldNode && $0.node != move.newNode }
            if let node = move.newNode {
                members.append(
                    Member(node: node, store: move.change.joiningNode.store, role: .voter))
            }
            members.sort { $0.node < $1.node }
            return [
                .group(
                    .configurationObserved(
                        group, version: old.version, members: members, pending: false)),
                .move(.ended(group, nil)),
            ]
        }
    }

    /// The proof that the group can spare the old member, or else that it can give a copy.
    fileprivate func proof(of move: Move, in group: GroupID, _ evidence: Evidence) -> Proof {
        let voters = groups[group]?.voters ?? []
        var (change, node) = (Proof.Change.sync, move.change.joiningNode.node)
        if let old = move.oldNode, voters != [old] {
            let removal: Proof.Change = move.copies ? .replaceVoter : .removeVoter
            (change, node) = (voters.contains(old) ? removal : .removeLearner, old)
        }
        return inspection(evidence: evidence, at: at).prove(
            change, of: node, in: group, askedBy: move.change.node,
            overrides: move.change.overrides)
    }
}
