import Foundation
import MusterLog
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// After one clean audit, no change of a real journal is `intact`, and all that managers do is.
@Suite(.timeLimit(.minutes(30)))
struct ForgeryTests {
    /// The values of one journal partition. The first is the header.
    private typealias Partition = [String]

    private enum Forgery: CaseIterable {
        case cut, empty, drop, swap, changeByte, rewrite, otherVersion, otherHistory
    }

    private static var seeds: Range<UInt64> {
        let environment = ProcessInfo.processInfo.environment
        let first = environment["MUSTER_TEST_SEED"].flatMap { UInt64($0) } ?? 1
        return first..<first + (environment["MUSTER_LONG"] == "1" ? 5000 : 160)
    }

    private func journal(of scene: Scene) async throws -> [Partition] {
        let records = try await scene.records(.journal)
        return (0..<2).map { number in
            records.filter { $0.position.partition.partition == number }
                .map { String(decoding: $0.value ?? [], as: UTF8.self) }
        }
    }

    /// Gives each record the hash of the one before it, so that the chain is unbroken again.
    private func relink(_ records: inout Partition) {
        for index in records.indices.dropFirst() {
            let hash = SHA256.hash(of: Array(records[index - 1].utf8))
            records[index].replace(/"previous":"\w{64}"/, with: #""previous":"\#(hash)""#)
        }
    }

    /// - Parameter other: the same partition of another honest log.
    private func apply(
        _ forgery: Forgery, to records: inout Partition, other: Partition,
        _ random: inout SeededGenerator
    ) {
        let index = Int.random(in: 1..<records.count, using: &random)
        switch forgery {
        case .cut: records.removeSubrange(index...)
        case .empty: records = []
        case .drop: records.remove(at: Int.random(in: records.indices, using: &random))
        case .swap: records.swapAt(index, Int.random(in: 0..<index, using: &random))
        case .changeByte:
            var bytes = Array(records[index].utf8)
            bytes[Int.random(in: bytes.indices, using: &random)] ^= 1
            records[index] = String(decoding: bytes, as: UTF8.self)
        case .rewrite:
            // Each decision still follows from its input.
            records = records.map { $0.replacing(#""n3""#, with: #""n9""#) }
            relink(&records)
        case .otherVersion:
            let version = ["0.45.0", "0.46.0", "9.0.0"][Int.random(in: 0..<3, using: &random)]
            records[index].replace(
                #""version":"\#(Release.version)""#, with: #""version":"\#(version)""#)
            records[index].replace(#""node":"n2""#, with: #""node":"n3""#)
            relink(&records)
        case .otherHistory: records = other
        }
    }

    /// The statements that give a partition these values, at offsets without holes.
    private func statements(writing records: Partition, to number: Int) -> String {
        let place = "topic = 'journal' AND partition = \(number)"
        let rows = records.enumerated().map { offset, value in
            """
            INSERT INTO records SELECT topic, partition, \(offset), time, key, headers, \
            CAST('\(value.replacing("'", with: "''"))' AS BLOB) FROM honest \
            WHERE \(place) AND offset <= \(offset) ORDER BY offset DESC LIMIT 1;
            """
        }
        return "DELETE FROM records WHERE \(place);" + rows.joined()
    }

    @Test func `no forgery passes after one clean audit`() async throws {
        var other: [Partition] = []
        try await Scene.withTwoLists { other = try await journal(of: $0) }
        try await Scene.withTwoLists { scene in
            try #require(try await scene.audit().verdict == "intact")
            let honest = try await journal(of: scene)
            try scene.sqlite("CREATE TABLE honest AS SELECT * FROM records")
            let reset = "DELETE FROM records; INSERT INTO records SELECT * FROM honest;"
            for seed in Self.seeds {
                var random = SeededGenerator(seed: seed)
                let forgery = Forgery.allCases[Int(seed) % Forgery.allCases.count]
                let number = Int.random(in: 0..<2, using: &random)
                var records = honest[number]
                apply(forgery, to: &records, other: other[number], &random)
                try #require(records != honest[number], "seed \(seed): \(forgery) changes nothing")
                try scene.sqlite(reset + statements(writing: records, to: number))
                if Bool.random(using: &random) { try scene.coverTracks() }
                let setting = Bool.random(using: &random) ? ["MUSTER_CLUSTER": "orders"] : [:]
                let audit = try await scene.audit(environment: setting)
                #expect(audit.fails && audit.status == 9, "seed \(seed), \(forgery): \(audit)")
            }
            // Neither the way of writing nor the failed audits are the reason.
            try scene.sqlite(reset + statements(writing: honest[0], to: 0))
            try scene.coverTracks()
            #expect(try await scene.audit().verdict == "intact")
        }
    }

    @Test
    func `an honest log passes while managers write, after takeovers, and without its old inputs`()
        async throws
    {
        try await Scene.withTwoLists { scene in
            var heads: Set<String> = []
            func auditWhileNodesJoin(_ round: Int) async throws {
                for step in 0..<8 {
                    let nodes = (0..<20).map { "m\(round)-\(step)-\($0)" }
                    try await scene.publish(
                        nodes.flatMap {
                            [Scene.lifecycle("nodeUp", $0), Scene.lifecycle("synced", $0)]
                        })
                    let audit = try await scene.audit()
                    #expect(audit.passes, "\(audit)")
                    heads.insert(await scene.muster.runInProcess(["verify", "-o", "name"]).out)
                }
            }
            var manager = try scene.muster.start("manager", "--log-level", "info")
            defer { manager.signal(SIGKILL) }
            try await manager.until("works on partition")
            for round in 0..<3 {
                let earlier = manager
                manager = try scene.muster.start("manager", "--log-level", "info")
                defer { earlier.signal(SIGKILL) }
                try await auditWhileNodesJoin(2 * round)
                earlier.signal(SIGKILL)
                try await earlier.end()
                try await auditWhileNodesJoin(2 * round + 1)
                try await scene.waitUntilDecided()
            }
            manager.signal(SIGTERM)
            try await manager.end()
            #expect(heads.count >= 3, "the journal has grown between the audits")
            for end in [7, 400] {
                try scene.sqlite(
                    """
                    DELETE FROM records WHERE topic = 'events' AND partition = 0 AND offset < \(end);
                    INSERT OR REPLACE INTO cuts VALUES ('events', 0, \(end), \(end), 0, 0)
                    """)
                let audit = try await scene.audit()
                #expect(audit.passes && !audit.end.contains("not proved"), "\(audit)")
            }
        }
    }
}
