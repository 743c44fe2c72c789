import MusterJournal
import MusterModel
import Testing

struct EvidenceCollectorTests {
    private var collector = EvidenceCollector()
    private var state = ComponentSamples.state
    private let node = NodeIdentity(
        node: NodeID(unchecked: "n3"), store: Identifier(high: 0, low: 3), start: Incarnation(1))
    private let boot = Identifier(high: 0, low: 1)

    private mutating func hear(at second: Int64, partition: Int32 = 0) {
        let heard = Evidence.Heard(
            position: Position(TopicPartition(.heartbeats, partition), Offset(UInt64(second))),
            appended: Timestamp(milliseconds: second * 1000))
        collector.add(
            Heartbeat(identity: node, boot: boot, copies: []), heard, state, lease: .seconds(10),
            isHistoryRead: false)
    }

    @Test mutating func `a node that counts as up is searched until a heartbeat is found`() {
        let up = NodeUp(
            identity: node, boot: boot, role: .voter, blank: true, engine: nil, address: "",
            zone: "", groupsVersion: 1, groups: [])
        var known = NodeState(up, at: .zero)
        known.liveness = .up
        state.nodes[node.node] = known
        let anHourLater = Timestamp(milliseconds: 3_600_000)
        collector.updateNodesToSearch(state, at: anHourLater)
        #expect(collector.nodesToSearch == [node])
        hear(at: 60)
        collector.updateNodesToSearch(state, at: anHourLater)
        #expect(collector.nodesToSearch.isEmpty)
    }

    @Test mutating func `a gap in the history counts only if no partition fills it`() {
        collector.beginHistory(from: .zero, lastDecisionAt: .zero)
        hear(at: 0)
        hear(at: 16)
        var unfilled = collector
        unfilled.finishHistory(lease: .seconds(10))
        #expect(unfilled.evidence.gap?.to == Timestamp(milliseconds: 16_000))
        hear(at: 8, partition: 1)
        collector.finishHistory(lease: .seconds(10))
        #expect(collector.evidence.gap == nil)
    }
}
