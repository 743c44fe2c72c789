import MusterCore
import MusterModel
import MusterReading
import MusterState
import MusterTesting
import MusterViews
import MusterWire
import Testing

/// `status` and `groups` skip old reports about calm groups, and say the same.
@Suite struct HeardMessagesTests {
    private static let dawn = Timestamp(milliseconds: 1_000_000)
    private static let nodes = (1...3).map {
        NodeIdentity(
            node: NodeID(unchecked: "n\($0)"), store: Identifier(high: 0, low: $0),
            start: Incarnation(1))
    }
    private static let members = nodes.map { Member(node: $0.node, store: $0.store, role: .voter) }
    private static let groups = (10..<50).map { GroupID(unchecked: "g\($0)") }
    private static let version = ConfigurationVersion(term: Term(1), index: LogIndex(1))

    private var state: ClusterState {
        var events: [Event] = [.cluster(.policyConfigured(Policy()))]
        events += Self.nodes.map {
            let up = NodeUp(
                identity: $0, boot: $0.store, role: .voter, blank: false, engine: nil, address: "",
                zone: "",
                groupsVersion: 1, groups: [])
            return .node(.started(up, replaced: nil))
        }
        for group in Self.groups {
            events += [
                .group(.leaderObserved(group, leader: Self.nodes[0].node, term: Term(1))),
                .group(
                    .configurationObserved(
                        group, version: Self.version, members: Self.members, pending: false)),
            ]
        }
        var state = ClusterState(id: ClusterID(unchecked: "c"), genesis: .zero)
        let decision = Decision(
            at: Self.dawn, cause: .timer(.liveness), considered: [], evidence: nil, principal: nil,
            correlation: "", manager: ManagerIdentity(id: .unknown, version: ""), events: events)
        state.evolve(decision, hash: .zero)
        return state
    }

    /// Most entries are as they should be.
    private func entry(
        _ group: GroupID, by node: NodeID, commit: UInt64, _ dice: inout SeededGenerator
    ) -> GroupReport {
        var entry = GroupReport(
            group: group, state: dice.happens(perMille: 100) ? .stopped : .follower, term: Term(1),
            leader: Self.nodes[0].node, applied: LogIndex(commit), view: nil)
        guard node == entry.leader else { return entry }
        let members = Self.members.map {
            MemberView(
                member: $0, match: LogIndex(dice.happens(perMille: 50) ? 0 : commit),
                contactAge: dice.happens(perMille: 50) ? nil : .zero)
        }
        entry.state = .leader
        entry.view = LeaderView(
            confirmed: !dice.happens(perMille: 50), changePermitted: true, pending: false,
            version: Self.version, commit: LogIndex(commit), firstIndex: nil, members: members)
        return entry
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func `the present alone gives the same health and the same problems`(seed: UInt64) {
        var (dice, now) = (SeededGenerator(seed: seed), Self.dawn)
        let state = state
        var heard = HeardMessages(of: state, since: Self.dawn)
        for round in 1...12 as ClosedRange<UInt64> {
            now = now + .seconds(2)
            for node in Self.nodes {
                let told = Self.groups.filter { _ in !dice.happens(perMille: 300) }
                let report = GroupsReport(
                    observer: node,
                    groups: told.map { entry($0, by: node.node, commit: round * 10, &dice) })
                let beat = Heartbeat(identity: node, boot: node.store, copies: [])
                let said: InputMessage.Content =
                    dice.happens(perMille: 200) ? .fact(.groupObserved(report)) : .report(report)
                for message in [.heartbeat(beat), said].map({ InputMessage(state.id, $0) }) {
                    let place = Position(
                        TopicPartition(message.topic, 0), Offset(UInt64(heard.messages.count)))
                    heard.messages.append((message, Evidence.Heard(position: place, appended: now)))
                }
            }
        }
        let (whole, present) = (heard.evidence(.whole), heard.evidence(.present))
        #expect(whole != present)
        for group in Self.groups {
            #expect(
                state.inspection(evidence: whole, at: now)
                    .health(of: group)
                    == state.inspection(evidence: present, at: now)
                    .health(of: group))
        }
        func problems(_ evidence: Evidence) -> [String] {
            ClusterProblems(of: state, evidence, now: now, isAlone: true).problems.map(\.sentence)
        }
        #expect(problems(whole) == problems(present))
    }
}
