import MusterCore
import MusterLiveness
import MusterModel
import MusterState
import MusterVerdicts
import Testing

@Suite struct DepartedNodesTests {
    private static let voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)
    private var state = voting.state
    private var evidence = voting.evidence

    /// Adds nodes that were removed and went down, one per millisecond.
    private mutating func depart(_ count: Int) -> [NodeID] {
        (0..<count).map { number in
            let identity = VotingGroup.identity(NodeID(unchecked: "d\(number)"))
            let time = Timestamp(milliseconds: Int64(number))
            let up = NodeUp(
                identity: identity, boot: identity.store, role: .voter, blank: false, engine: nil,
                address: "", zone: "", groupsVersion: 1, groups: [])
            state.nodes[identity.node] = NodeState(up, at: time)
            state.nodes[identity.node]?.liveness = .down
            state.tombstones[identity.store] = Tombstone(
                node: identity.node, reason: .leave, at: time, stopped: true)
            let heard = Evidence.Heard(
                position: Position(TopicPartition(.heartbeats, 0), .zero), appended: time)
            evidence.nodes[identity.node] = NodeEvidence(
                identity: identity, boot: identity.store, heard: heard, copies: [])
            return identity.node
        }
    }

    private func forgotten(at time: Timestamp) -> [NodeID] {
        DepartedNodes(Situation(state, evidence: evidence, at: time)).eventsForgettingOldest
            .compactMap(\.subject.node)
    }

    private var livenessDecision: (events: [Event], read: Evidence?) {
        let input = Input(cluster: state.id, source: .manager, content: .wake(.liveness))
        return state.decideRecordingReads(on: input, evidence: evidence, at: VotingGroup.now)
    }

    @Test mutating func `a node is forgotten a week after its departure`() {
        let nodes = depart(2)
        let due = Timestamp.zero + DepartedNodes.retention
        #expect(forgotten(at: due - .milliseconds(1)) == [])
        #expect(forgotten(at: due) == [nodes[0]])
    }

    @Test
    mutating func
        `of many departures the oldest are forgotten, and no decision stores their heartbeats`()
    {
        let nodes = depart(DepartedNodes.retainedCountMax + 11)
        #expect(livenessDecision.events == nodes.prefix(11).map { .node(.forgotten($0)) })
        #expect(livenessDecision.read?.nodes.keys == (0..<3).map(VotingGroup.name))
    }

    @Test mutating func `a node stays if Muster must recognize it later`() {
        let nodes = depart(4)
        let stores = nodes.map { VotingGroup.identity($0).store }
        state.tombstones[stores[0]]?.stopped = false
        state.nodes[VotingGroup.name(0)]?.groups[0].capabilities.votesOnStart = true
        state.tombstones[stores[1]]?.reason = .silence
        state.nodes[nodes[1]]?.role = .replica
        state.nodes[VotingGroup.name(0)]?.problems = [
            NodeProblem(untyped: .other, "streams still list the removed broker \(nodes[2])")
        ]
        #expect(forgotten(at: VotingGroup.now + DepartedNodes.retention) == [nodes[3]])
    }

    @Test mutating func `an older disk does not readmit a node that an operator has removed`() {
        let node = depart(1)[0]
        state.policy?.joinPolicy = .open
        state.nodes[node]?.liveness = .up
        evidence.nodes[node]?.heard.appended = VotingGroup.now
        let store = VotingGroup.identity(node).store
        state.tombstones[store]?.reason = .silence
        state.tombstones[Identifier(high: 9, low: 9)] = Tombstone(
            node: node, reason: .request, at: VotingGroup.now, stopped: true)
        let input = Input(cluster: state.id, source: .manager, content: .wake(.change(node)))
        #expect(
            state.decide(input, evidence: evidence, at: VotingGroup.now) == [
                .node(.joinRefused(node, store: store, .tombstoned(node, "request")))
            ])
    }

    @Test mutating func `the return of a removed node is noticed`() {
        let node = depart(1)[0]
        evidence.nodes[node]?.heard.appended = VotingGroup.now
        #expect(livenessDecision.events == [.node(.returned(node, isExcused: false))])
        #expect(livenessDecision.read?.nodes[node] != nil)
    }

    @Test
    mutating func `a node stays while it runs, is not removed, or may have data that is needed`() {
        let nodes = depart(5)
        state.nodes[nodes[0]]?.liveness = .up
        state.tombstones[VotingGroup.identity(nodes[1]).store] = nil
        var inventory = Inventory()
        inventory.protected = [
            ProtectedGroups("orders", copies: [VotingGroup.name(0)], behind: [nodes[2]])
        ]
        state.nodes[VotingGroup.name(0)]?.inventory = inventory
        var copies = LastCopies()
        copies.missing = [
            LastCopies.Disk(
                Identifier(high: 9, low: 9),
                groups: [ProtectedGroups("invoices", copies: [nodes[3]])])
        ]
        state.nodes[nodes[3]]?.lastCopies = copies
        #expect(forgotten(at: VotingGroup.now + DepartedNodes.retention) == [nodes[4]])
    }
}
