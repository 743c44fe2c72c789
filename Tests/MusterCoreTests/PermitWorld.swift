import MusterCore
import MusterModel
import MusterState

/// A `VotingGroup` whose time passes, and whose agents report every second and answer questions.
struct PermitWorld {
    var state: ClusterState
    var evidence: Evidence
    /// What each node really does.
    var nodes: [NodeID: Node] = [:]
    /// Every event so far.
    private(set) var events: [Event] = []
    private var requests = 0

    struct Node {
        var isRunning = true
        /// Whether its agent sends anything.
        var reports = true
        var answersQuestions = true
        /// The question that its answers are for, if they are late; nil: the present one.
        var earlierQuestion: Timestamp?
        var serverStart: UInt64? = 1
        var machine = StopAnswer.Machine(start: 1)
        var check = EngineCheck.answered()
        /// How many entries its server lacks.
        var lag: UInt64 = 0
    }

    init(_ group: VotingGroup = VotingGroup(count: 3, healthy: 0b111, desired: 3)) {
        (state, evidence) = (group.state, group.evidence)
        // No leadership moves, because nobody would carry that out.
        state.policy = nil
        for node in state.nodes.keys { nodes[node] = Node() }
    }

    subscript(voter: Int) -> Node {
        get { nodes[VotingGroup.name(voter)] ?? Node() }
        set { nodes[VotingGroup.name(voter)] = newValue }
    }

    mutating func restart(_ voter: Int) { self[voter].serverStart? += 1 }

    func permits(of voter: Int) -> [Permit] {
        state.nodes[VotingGroup.name(voter)]?.permits?.all ?? []
    }

    func outcome(of id: RequestID) -> RequestRecord.Outcome? {
        state.requests.first { $0.id == id }?.outcome
    }

    /// Sends a request, and lets no time pass.
    @discardableResult
    mutating func send(
        _ action: Request.Action, by owner: String = "ann",
        change: (inout Request) -> Void = { _ in }
    ) -> RequestID {
        requests += 1
        var request = Request(
            id: RequestID(unchecked: "r\(requests)"), principal: Principal(unchecked: owner),
            reason: "", validFor: .seconds(20), onlyAt: nil, overrides: [], action: action)
        change(&request)
        let position = Position(TopicPartition(.requests, 0), Offset(UInt64(requests)))
        decide(.request(request), from: .record(position, appended: state.at))
        return request.id
    }

    /// Sends a request, and lets time pass until it is answered.
    ///
    /// - Returns: why it is refused; nil if it is not.
    mutating func ask(
        _ action: Request.Action, by owner: String = "ann",
        change: (inout Request) -> Void = { _ in }
    ) -> Refusal? {
        let id = send(action, by: owner, change: change)
        while state.waitingRequest(id) != nil { pass() }
        if case .rejected(let refusal) = outcome(of: id) { return refusal }
        return nil
    }

    /// Asks for a permit of ten minutes, without a name.
    mutating func askToStop(
        _ voter: Int, by owner: String = "ann", change: (inout Request) -> Void = { _ in }
    ) -> Refusal? {
        ask(
            .permit(node: VotingGroup.name(voter), lasting: .seconds(600)), by: owner,
            change: change)
    }

    /// The action under the name of the owner's newest permit of its node.
    func named(_ action: Request.Action, by owner: String = "ann") -> Request.Action {
        let permit = state.claims(on: action.node).last {
            $0.permit != nil && $0.claim.principal.text == owner
        }
        return .named(permit?.claim.name ?? RequestID(unchecked: "none"), action)
    }

    /// Each second, all agents report, and the manager decides what follows.
    mutating func pass(seconds: Int = 1) {
        for _ in 0..<seconds {
            hearAll()
            while state.subjectsToEvaluate(afterReportOf: nil).contains(where: {
                !decide(.wake($0)).isEmpty
            }) {}
        }
    }

    /// Lets a second pass, after which all agents report. The manager does not look yet.
    mutating func hearAll() {
        state.at = state.at + .seconds(1)
        for node in state.nodes.keys where nodes[node]?.reports == true { report(node) }
    }

    private mutating func report(_ name: NodeID) {
        guard let node = nodes[name], let identity = state.nodes[name]?.identity else { return }
        let heard = Evidence.Heard(
            position: Position(
                TopicPartition(.heartbeats, 0), Offset(UInt64(state.at.milliseconds))),
            appended: state.at)
        let leads = name == VotingGroup.name(0) && node.isRunning
        let own = GroupReport(
            group: VotingGroup.group,
            state: leads ? .leader : node.isRunning ? .follower : .stopped,
            term: Term(1), leader: VotingGroup.name(0), applied: nil, view: leads ? view : nil)
        evidence.ingest(GroupsReport(observer: identity, groups: [own]), heard, lease: state.lease)

        var heartbeat = Heartbeat(identity: identity, boot: Identifier(high: 2, low: 2), copies: [])
        heartbeat.serverStart = node.isRunning ? node.serverStart : nil
        heartbeat.answersQuestions = node.answersQuestions
        if node.answersQuestions, let question = state.stopQuestion(for: name) {
            var answer = StopAnswer(
                to: node.earlierQuestion ?? question.asked,
                server: node.isRunning ? .running : .stopped)
            (answer.serverStart, answer.machine) = (heartbeat.serverStart, node.machine)
            answer.check = question.needsCheck ? node.check : nil
            heartbeat.answer = answer
        }
        evidence.ingest(heartbeat, heard, lease: state.lease, isCurrent: true)
    }

    private var view: LeaderView? {
        guard var view = evidence.groups[VotingGroup.group]?.view?.view else { return nil }
        for place in view.members.indices {
            let node = nodes[view.members[place].member.node] ?? Node()
            view.members[place].match = LogIndex(50 - node.lag)
            view.members[place].contactAge = node.isRunning ? .zero : nil
        }
        return view
    }

    /// Lets the agent of a node report its protected groups.
    mutating func report(_ groups: ProtectedGroups..., by voter: Int) {
        guard let identity = state.nodes[VotingGroup.name(voter)]?.identity else { return }
        var (report, inventory) = (GroupsReport(observer: identity, groups: []), Inventory())
        inventory.protected = groups
        report.inventory = inventory
        decide(.fact(.groupObserved(report)))
    }

    @discardableResult
    mutating func decide(_ content: Input.Content, from source: Input.Source = .manager) -> [Event]
    {
        let input = Input(cluster: state.id, source: source, content: content)
        let decided = state.decide(input, evidence: evidence, at: state.at)
        if !decided.isEmpty { apply(decided) }
        return decided
    }

    mutating func apply(_ decided: [Event]) {
        let decision = Decision(
            at: state.at, cause: .timer(.liveness), considered: [], evidence: nil, principal: nil,
            correlation: "", manager: ManagerIdentity(id: Identifier(high: 1, low: 1), version: ""),
            events: decided)
        state.evolve(decision, hash: .zero)
        events += decided
    }

    /// The newest grant of a permit.
    var grant: PermitGrant? {
        for case .node(.stopAllowed(_, _, let grant)) in events.reversed() { return grant }
        return nil
    }
}
