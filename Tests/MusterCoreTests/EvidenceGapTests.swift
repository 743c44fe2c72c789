import MusterModel
import MusterState
import Testing

/// Rule 3.3: a gap is a period in which no node of a cluster was heard.
@Suite struct EvidenceGapTests {
    private static let lease = Duration.seconds(10)
    private static let identity = NodeIdentity(
        node: NodeID(unchecked: "n1"), store: Identifier(high: 1, low: 1), start: Incarnation(1))

    private func heard(_ topic: Topic, after delay: Duration) -> Evidence.Heard {
        Evidence.Heard(
            position: Position(
                TopicPartition(topic, 0), Offset(UInt64(clamping: delay.milliseconds))),
            appended: Timestamp(milliseconds: 1_000_000) + delay)
    }

    private func beat(_ evidence: inout Evidence, after delay: Duration) {
        let heartbeat = Heartbeat(
            identity: Self.identity, boot: Identifier(high: 2, low: 2), copies: [])
        evidence.ingest(heartbeat, heard(.heartbeats, after: delay), lease: Self.lease)
    }

    @Test func `two heartbeats that are more than a lease apart make a gap`() {
        var evidence = Evidence()
        beat(&evidence, after: .zero)
        beat(&evidence, after: .seconds(10))
        #expect(evidence.gap == nil)
        beat(&evidence, after: .seconds(21))
        #expect(evidence.gap?.to == heard(.heartbeats, after: .seconds(21)).appended)
    }

    @Test func `the time before the first heartbeat that a new manager reads is not a gap`() {
        var evidence = Evidence()
        let up = NodeUp(
            identity: Self.identity, boot: Identifier(high: 2, low: 2), role: .voter, blank: true,
            engine: nil, address: "", zone: "", groupsVersion: 1, groups: [])
        evidence.ingest(up, heard(.events, after: .zero), lease: Self.lease)
        beat(&evidence, after: .seconds(30))
        #expect(evidence.gap == nil)
        beat(&evidence, after: .seconds(45))
        #expect(evidence.gap?.from == heard(.heartbeats, after: .seconds(30)).appended)
    }
}
