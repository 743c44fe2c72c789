import Foundation
import MusterModel
import MusterWire
import Testing

/// Reads records with events, fields and words that no log in `Tests/Released` has.
///
/// Builds between 0.28.1 and 0.45.0 wrote them. Each line of `Tests/rare-records.txt` has a topic,
/// a space, and the unchanged value of a record.
struct RareRecordTests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().appending(path: "rare-records.txt")

    private func values(of topic: Topic) throws -> [String] {
        let prefix = "\(topic.name) "
        let lines = try String(contentsOf: Self.file, encoding: .utf8).split(separator: "\n")
        let values = lines.filter { $0.hasPrefix(prefix) }.map { $0.dropFirst(prefix.count) }
        try #require(!values.isEmpty)
        return values.map { String($0) }
    }

    @Test func `a decision is written again with the same bytes`() throws {
        for text in try values(of: .journal) {
            let value = Array(text.utf8)
            let envelope = try #require(JournalEnvelope(of: value))
            let decision = try JournalRecordReader().decision(of: value, withEvent: true)
            #expect(JournalRecord(envelope, decision).bytes == value)
        }
    }

    @Test func `a snapshot is written again with the same bytes`() throws {
        for text in try values(of: .snapshots) {
            let snapshot = try reading(text, .exact) { value throws(JSONReadError) in
                try Snapshot(reading: value)
            }
            #expect(String(decoding: snapshot.json(), as: UTF8.self) == text)
        }
    }

    @Test func `a heartbeat is written again with the same bytes`() throws {
        let event = CloudEvent(id: "1", source: "/test", type: "muster.heartbeat.v1")
        for text in try values(of: .heartbeats) {
            let value = Array(text.utf8)
            let incoming = try InputReader().read(
                .heartbeats, key: nil, headers: event.headers, value: value)
            #expect(incoming.message.outgoing(GoldenMessages.origin).value == value)
        }
    }
}
