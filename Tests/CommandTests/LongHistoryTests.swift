import Foundation
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterSQLite
import MusterState
import MusterViews
import MusterWire
import Testing

/// Queries that read only a part of the log say the same as those that read all of it.
@Suite struct LongHistoryTests {
    private static let cluster = ClusterID(unchecked: "orders")

    private static func openLog(of scene: Scene) async throws -> SQLiteLog {
        try await SQLiteLog.open(path: scene.muster.folder.appending(path: "muster.db").path())
    }

    /// Appends the decisions of nodes that start, are removed and are forgotten. A record that has
    /// lost a race follows each node.
    private static func appendLives(_ count: UInt64, to log: SQLiteLog) async throws {
        let reader = try await ProjectionLoader().load(log).reader
        var state = try #require(reader.state(of: cluster))
        let partition = try #require(reader.partition(of: cluster))
        func record(of event: NodeEvent) -> (decision: Decision, hash: Hash, record: NewRecord) {
            let now = Timestamp(milliseconds: Int64(Date.now.timeIntervalSince1970 * 1000))
            let decision = Decision(
                at: max(now, state.at), cause: .timer(.liveness), considered: [], evidence: nil,
                principal: nil,
                correlation: "", manager: ManagerIdentity(id: .unknown, version: "test"),
                events: [.node(event)])
            var record = JournalRecord(
                JournalEnvelope(extending: state.head, of: cluster), decision)
            let bytes = record.encode()
            let hash = SHA256.hash(of: bytes)
            return (decision, hash, NewRecord(record.outgoing(value: bytes, hash: hash), partition))
        }
        for number in 0..<count {
            let (node, store) = (
                NodeID(unchecked: "auto\(number)"), Identifier(high: 5, low: number)
            )
            let up = NodeUp(
                identity: NodeIdentity(node: node, store: store, start: Incarnation(1)),
                boot: store, role: .voter, blank: true, engine: nil, address: "", zone: "",
                groupsVersion: 1, groups: [])
            let loser = record(of: .removed(node, store: store, reason: .request))
            for event in [
                NodeEvent.started(up, replaced: nil),
                .removed(node, store: store, reason: .external),
                .forgotten(node),
            ] {
                let next = record(of: event)
                log.submit(next.record) { _ in }
                state.evolve(next.decision, hash: next.hash)
            }
            _ = try await log.append(loser.record)
        }
    }

    @Test func `a forgotten node is found in a long journal`() async throws {
        try await Scene.withManager(.file) { _ in
        } then: { scene in
            let log = try await Self.openLog(of: scene)
            try await Self.appendLives(1500, to: log)
            await log.close()
            #expect(try await !scene.muster("nodes").out.contains("auto"))
            #expect(try await !scene.muster("status").out.contains("auto700"))
            #expect(try await scene.muster("node", "auto700").err.contains("muster why auto700"))
            let near = try await scene.muster("why", "auto700", "-o", "json").json()
            let whole = try await scene.muster("why", "auto700", "--all", "-o", "json").json()
            let answer = try #require(near["answer"] as? String)
            #expect(answer.contains("not by Muster") && answer == whole["answer"] as? String)
            #expect((near["decisions"] as? [Any])?.count == 3)
            #expect(
                near["story"] as? [String] != whole["story"] as? [String],
                "the story says that only a part was read")
            let events = try await scene.muster("log", "--node", "auto700", "-o", "jsonl").out
            #expect(events.split(separator: "\n").count == 3)
            #expect(
                try await scene.muster("log", "--node", "auto700", "--since", "1h", "-o", "jsonl")
                    .out == events)
        }
    }

    @Test func `a query does not see what is published after it began`() async throws {
        try await Scene.withManager(.file) { _ in
        } then: { scene in
            let log = try await Self.openLog(of: scene)
            let projection = try await ProjectionLoader().load(log)
            func begin() -> Query {
                Query(
                    log, projection, Query.Scope(cluster: nil, isExplicit: false),
                    ProcessContext(words: []))
            }
            let slow = begin()
            let before = try await slow.snapshot(of: slow.cluster())
            try await scene.publish(scene.beats)
            let after = try await slow.snapshot(of: slow.cluster())
            #expect(after.now == before.now && after.evidence == before.evidence)
            #expect(try await begin().snapshot(of: slow.cluster()).evidence != before.evidence)
            await log.close()
        }
    }
}
