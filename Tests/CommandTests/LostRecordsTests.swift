import Foundation
import Testing

/// A manager that goes on after a loss of the journal's newest records says so in the journal.
@Suite(.timeLimit(.minutes(30)))
struct LostRecordsTests {
    private static let cutEnd = """
        DELETE FROM records WHERE topic = 'journal' AND offset > \
        (SELECT max(offset) - 2 FROM records WHERE topic = 'journal')
        """

    private func losses(_ scene: Scene) async -> Int {
        await scene.muster.runInProcess(["log", "--event", "recordsLost", "-o", "name"]).lines.count
    }

    @Test func `a new manager records the loss once, and verify and members report it`()
        async throws
    {
        try await Scene.withList {
            try await $0.joinInTwoRecords()
        } then: { scene in
            try scene.sqlite(Self.cutEnd)
            // The second manager finds the same old checkpoint.
            try scene.sqlite("CREATE TABLE old AS SELECT * FROM records WHERE topic = 'snapshots'")
            for _ in 0..<2 {
                try await scene.running { try await scene.waitUntilDecided() }
                #expect(await losses(scene) == 1)
                try scene.sqlite(
                    "DELETE FROM records WHERE topic = 'snapshots'; INSERT INTO records SELECT * FROM old"
                )
            }
            let audit = try await scene.muster("verify", "-o", "json")
            let findings = try #require(try audit.json()["findings"] as? [[String: Any]])
            #expect(audit.status == 9 && findings.map { $0["kind"] as? String } == ["recordsLost"])
            #expect(try await scene.audit().verdict == "incomplete")
            #expect(try await scene.audit("--accept-losses").passes)
            #expect(try await scene.audit().passes)
            #expect(try await scene.muster("verify", "--strict").status == 9)
            let report = try await scene.muster("members", "-o", "json").json()
            let end = try #require((report["gaps"] as? [[String: String]])?.first?["until"])
            let changes = try await scene.muster("log", "--membership", "--since", end)
            #expect(changes.out.contains("recordsLost"))
            let members = try await scene.members()
            #expect(members.map { $0["node"] } == ["n1", "n2"])
            #expect(members[0]["warning"]?.contains("lost its newest records") == true)
        }
    }

    @Test func `a running manager records the loss`() async throws {
        try await Scene.withList { scene in
            try await scene.joinInTwoRecords()
            try scene.sqlite(Self.cutEnd)
            try await eventually("the loss is recorded") { await losses(scene) > 0 }
            try await scene.join("n3")
        } then: { scene in
            let members = try await scene.members()
            #expect(members.map { $0["node"] } == ["n1", "n2", "n3"])
        }
    }

    @Test func `a journal whose records only have other offsets has lost nothing`() async throws {
        try await Scene.withList {
            try await $0.joinInTwoRecords()
        } then: { scene in
            try scene.sqlite(
                "UPDATE records SET offset = offset + 1000 WHERE topic = 'journal' AND offset > 2")
            try await scene.running { try await scene.join("n3") }
            #expect(await losses(scene) == 0)
        }
    }
}

extension Scene {
    /// So the cut leaves the record that has begun the cluster.
    fileprivate func joinInTwoRecords() async throws {
        try await join("n1")
        try await join("n2")
    }
}
