import Foundation
import MusterLog
import MusterModel
import MusterWire
import Testing

/// The sentences about events in `muster log`.
@Suite(.timeLimit(.minutes(30)))
struct EventSentenceTests {
    private let node = NodeID(unchecked: "n3")
    private let group = GroupID(unchecked: "g1")
    private let store = Identifier(high: 0, low: 3)

    /// A journal with one decision.
    private func journal(_ events: [Event]) -> String {
        let header = JournalHeader(log: Identifier(high: 7, low: 9), partitions: 1).bytes
        let start = Head(sequence: SequenceNumber(0), hash: SHA256.hash(of: header))
        let decision = Decision(
            at: Timestamp(milliseconds: 1_700_000_000_000), cause: .timer(.liveness),
            considered: [], evidence: nil, principal: nil, correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 1, low: 2), version: "1.0.0"),
            events: events)
        let envelope = JournalEnvelope(extending: start, of: ClusterID(unchecked: "orders"))
        return [header, JournalRecord(envelope, decision).bytes].map {
            String(decoding: $0, as: UTF8.self) + "\n"
        }.joined()
    }

    @Test func `events are described in plain words`() async throws {
        let command = CommandID(sequence: SequenceNumber(4), index: 0, prefix: 5)
        let failure = CommandFailure(code: .failed, retryable: true, leaderHint: nil)
        let floor = Refusal(.floor, group: group, nodes: [node], numbers: [2, 3])
        let why = "without n3, g1 has 2 voters, but it must keep 3"
        let events: [(event: Event, sentence: String)] = [
            (.step(.done(node, group, .stop, next: nil)), "n3 in g1: the server is stopped"),
            (
                .step(.done(node, group, .seed, next: .start)),
                "n3 in g1: the data is copied; next: starting the server"
            ),
            (.node(.groupsChanged(node, version: 2, groups: [])), "n3 has no group"),
            (
                .command(.failed(command, node, group, failure, notBefore: .zero)),
                "n3 in g1: command \(command) failed: the attempt had no effect"
            ),
            (
                .node(.joinRefused(node, store: store, Refusal(.notListed, nodes: [node]))),
                "n3 cannot take part: n3 is not in the list of nodes that may join; it "
                    + "joins only by request"
            ),
            (.removal(.blocked(node, floor, proofs: [])), "the removal of n3 is blocked: \(why)"),
        ]
        try await Scene.with(.file) { scene in
            try scene.write(journal(events.map(\.event)), to: "journal.txt")
            let log = try await scene.muster("log", "--file", "journal.txt", "-o", "jsonl").out
            let rows = try log.split(separator: "\n").map {
                try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any]
            }
            #expect(rows.map { $0?["sentence"] as? String } == events.map(\.sentence))
        }
    }
}
