import MusterCore
import MusterModel
import MusterState
import Testing

/// Three voters and a node that is not listed, whose reports a test chooses.
///
/// Every decision is made again from the evidence that it has recorded, as `muster verify` does.
struct ReportScene {
    static let outsider = NodeID(unchecked: "x")
    static let voters = (0..<3).map(VotingGroup.name)
    static let group = VotingGroup.group

    var state: ClusterState
    var evidence: Evidence
    /// All events so far.
    private(set) var events: [Event] = []
    private var offset: UInt64 = 100

    init() {
        var voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)
        voting.outsider = Self.outsider
        (state, evidence) = (voting.state, voting.evidence)
        pass(seconds: 2)
    }

    var known: GroupState? { state.groups[Self.group] }

    /// The commands so far, each as its action and its node.
    var commands: [String] {
        events.compactMap { event in
            switch event {
            case .command(.issued(let command, _)), .command(.addressAsked(let command, _)):
                "\(command.action.name) \(command.node)"
            default: nil
            }
        }
    }

    /// Why nothing can be proved about the group; nil if its view is usable.
    var obstacle: Refusal.Code? {
        state.inspection(evidence: evidence, at: state.at)
            .prove(
                .removeVoter, of: Self.voters[2], in: Self.group, askedBy: Self.voters[2],
                overrides: []
            ).refusal?.code
    }

    // MARK: Reports

    /// The confirmed view of a leader.
    static func view(
        term: UInt64 = 1, version: UInt64 = 1, commit: UInt64 = 50, of members: [NodeID] = voters,
        in group: GroupID = group
    ) -> GroupReport {
        let seen = members.sorted().map {
            MemberView(
                member: Member(node: $0, store: VotingGroup.identity($0).store, role: .voter),
                match: LogIndex(commit), contactAge: .zero)
        }
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(term), index: LogIndex(version)),
            commit: LogIndex(commit), firstIndex: nil, members: seen)
        return GroupReport(
            group: group, state: .leader, term: Term(term), leader: nil, applied: LogIndex(50),
            view: view)
    }

    static func following(_ leader: NodeID?, term: UInt64 = 1, in group: GroupID = group)
        -> GroupReport
    {
        GroupReport(
            group: group, state: leader == nil ? .candidate : .follower, term: Term(term),
            leader: leader, applied: LogIndex(50), view: nil)
    }

    /// What the voters say while the first one leads.
    static let truth = [
        voters[0]: view(), voters[1]: following(voters[0]), voters[2]: following(voters[0]),
    ]

    mutating func report(_ entry: GroupReport, by node: NodeID, isFact: Bool = true) {
        guard let identity = state.nodes[node]?.identity else { return }
        let report = GroupsReport(observer: identity, groups: [entry])
        let heard = nextRecord()
        state.ingest(report, heard, said: nil, isFact: isFact, into: &evidence)
        if isFact { decide(.fact(.groupObserved(report))) }
        wake()
    }

    /// Lets time pass. In each second, these nodes are heard and repeat their reports.
    mutating func pass(seconds: Int, _ reports: [NodeID: GroupReport] = truth) {
        for _ in 0..<seconds {
            state.at = state.at + .seconds(1)
            for (node, entry) in reports.sorted(by: { $0.key < $1.key }) {
                guard let known = state.nodes[node] else { continue }
                let heartbeat = Heartbeat(identity: known.identity, boot: known.boot, copies: [])
                let heard = nextRecord()
                evidence.ingest(heartbeat, heard, lease: state.lease, isCurrent: true)
                report(entry, by: node, isFact: false)
            }
        }
    }

    mutating func reportDeletion(by node: NodeID) {
        let (identity, heard) = (VotingGroup.identity(node), nextRecord())
        state.ingestGroupDeletion(of: Self.group, nil, by: identity, heard, into: &evidence)
        decide(.fact(.groupDeleted(identity, group: Self.group, incarnation: nil)))
        wake()
    }

    /// The node starts again, with a log that ends at that entry.
    mutating func restart(_ node: NodeID, last: UInt64) {
        var identity = VotingGroup.identity(node)
        identity.start = Incarnation(2)
        let listed = NodeGroup(
            group: Self.group, capabilities: Capabilities(), applied: LogIndex(last),
            last: LogIndex(last))
        let up = NodeUp(
            identity: identity, boot: Identifier(high: 3, low: 3), role: .voter, blank: false,
            engine: nil, address: "", zone: "", groupsVersion: 1, groups: [listed])
        decide(.fact(.nodeUp(up)))
    }

    // MARK: Decisions

    @discardableResult
    mutating func decide(_ content: Input.Content) -> [Event] {
        let input = Input(cluster: state.id, source: .dryRun, content: content)
        let answer = state.decideRecordingReads(on: input, evidence: evidence, at: state.at)
        if answer.events.isEmpty { return [] }
        #expect(
            state.decide(input, evidence: answer.read ?? Evidence(), at: state.at) == answer.events)
        let decision = Decision(
            at: state.at, cause: .timer(.liveness), considered: [], evidence: nil, principal: nil,
            correlation: "", manager: ManagerIdentity(id: Identifier(high: 1, low: 1), version: ""),
            events: answer.events)
        state.evolve(decision, hash: .zero)
        evidence.discardOutdated(after: state.breaks, engineSince: state.engineSince)
        events += answer.events
        return answer.events
    }

    /// - Returns: why it is refused.
    @discardableResult
    mutating func ask(_ action: Request.Action) -> Refusal.Code? {
        let request = Request(
            id: RequestID(unchecked: "r\(state.head.sequence)"),
            principal: Principal(unchecked: "test"),
            reason: "", validFor: .seconds(60), onlyAt: nil, overrides: [], action: action)
        for case .request(.rejected(_, let refusal, _)) in decide(.request(request)) {
            return refusal.code
        }
        return nil
    }

    /// The requests that `muster status` names.
    var advice: [Request.Action] {
        state.problemAdvice(evidence: evidence, at: state.at).map(\.advice.action)
    }

    mutating func wake() {
        for _ in 0..<10 {
            let count = events.count
            for subject in state.subjectsToEvaluate(afterReportOf: nil) { decide(.wake(subject)) }
            if events.count == count { return }
        }
        Issue.record("the decisions do not come to rest: \(events.suffix(3))")
    }

    private mutating func nextRecord() -> Evidence.Heard {
        offset += 1
        return Evidence.Heard(
            position: Position(TopicPartition(.heartbeats, 0), Offset(offset)), appended: state.at)
    }
}

extension Policy {
    mutating func setModes(_ mode: Mode) {
        (join, promotion, removal, replacement) = (mode, mode, mode, mode)
    }
}
