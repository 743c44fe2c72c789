import Foundation
import Testing

/// `muster verify` on parts and copies of a log whose clusters are in different partitions.
@Suite(.timeLimit(.minutes(30)))
struct PartialAuditTests {
    private static let all = "SELECT value FROM records WHERE topic = 'journal' ORDER BY "

    /// Runs the body on the log of a stopped manager. `orders` is in partition 0, `billing` in 1.
    private func withClusters(_ body: (Scene) async throws -> Void) async throws {
        try await Scene.withFacts { scene in
            try await scene.publish(
                (1...3).map { Scene.nodeUp($0, cluster: "billing") } + [Scene.nodeUp(2)])
            try await scene.withHeartbeats([1, 2, 3], without: [], index: nil, of: "billing") {
                try await scene.runningWithHeartbeats {
                    try await eventually("the facts are decided") {
                        try scene.sqlite(
                            "SELECT count(*) FROM records WHERE topic = 'journal' AND offset > 0")
                            == "7\n"
                    }
                }
            }
            try await body(scene)
        }
    }

    private func verify(
        _ scene: Scene, _ words: String...
    ) async throws -> (status: Int32, kinds: [String], json: [String: Any]) {
        try await verify(scene, words)
    }

    private func verify(
        _ scene: Scene, _ words: [String]
    ) async throws -> (status: Int32, kinds: [String], json: [String: Any]) {
        let run = try await scene.muster.run(["verify", "-o", "json"] + words)
        let json = try run.json()
        let findings = json["findings"] as? [[String: Any]] ?? []
        return (run.status, findings.compactMap { $0["kind"] as? String }, json)
    }

    private func export(_ scene: Scene, _ query: String) throws {
        try scene.write(try scene.sqlite(query), to: "journal.txt")
    }

    @Test(arguments: ["partition, offset", "offset, partition", "partition DESC, offset"])
    func `one file with all partitions is a complete copy`(order: String) async throws {
        try await withClusters { scene in
            try export(scene, Self.all + order)
            let whole = try await verify(scene, "--file", "journal.txt")
            #expect(whole.status == 0 && whole.kinds.isEmpty, "\(whole)")
            #expect((whole.json["clusters"] as? [Any])?.count == 2)
            #expect(whole.json["accepted"] as? Int == 7)
            let history = try await scene.muster(
                "log", "--cluster", "billing", "--file", "journal.txt")
            #expect(history.status == 0 && history.out.contains("n3 is up"), "\(history.err)")

            let lines = try String(
                contentsOf: scene.folder.appending(path: "journal.txt"), encoding: .utf8
            ).split(separator: "\n")
            // The header of a partition without decisions is no extra record.
            let half = lines.filter { !$0.hasPrefix(#"{"cluster":"billing""#) }
            try scene.write(half.map { $0 + "\n" }.joined(), to: "half.txt")
            let one = try await verify(scene, "--file", "half.txt")
            #expect(one.status == 0 && one.json["void"] as? Int == 0, "\(one)")

            let cut = lines.filter {
                !$0.hasPrefix(#"{"cluster":"billing","seq":"2""#)
            }
            try #require(cut.count == lines.count - 1)
            try scene.write(cut.map { $0 + "\n" }.joined(), to: "journal.txt")
            let changed = try await verify(scene, "--strict", "--file", "journal.txt")
            #expect(changed.status == 9 && changed.kinds == ["openEnd"], "\(changed)")
        }
    }

    @Test func `an export as JSON says in which partition a record is`() async throws {
        try await withClusters { scene in
            let rows =
                "SELECT json_object('partition', partition, 'value', value) FROM records "
                + "WHERE topic = 'journal' ORDER BY offset"
            try export(scene, rows)
            let whole = try await verify(scene, "--file", "journal.txt")
            #expect(whole.status == 0 && whole.kinds.isEmpty, "\(whole)")
            try export(scene, rows.replacing(", partition", with: ", 1 - partition"))
            let moved = try await verify(scene, "--file", "journal.txt")
            #expect(moved.status == 9 && moved.kinds == ["misplaced", "misplaced"], "\(moved)")
        }
    }

    /// Both clusters have such a decision, so the order of reading does not matter.
    @Test func `a decision in an unknown format is reported, and other clusters are still checked`()
        async throws
    {
        try await withClusters { scene in
            try scene.sqlite(
                """
                UPDATE records SET value = replace(value, '"decision":{"format":"1"', \
                '"decision":{"format":"2"') WHERE topic = 'journal' AND offset = 2
                """)
            let found = try await verify(scene)
            #expect(found.status == 9, "\(found)")
            let findings = try #require(found.json["findings"] as? [[String: Any]])
            let unreadable = findings.filter { $0["kind"] as? String == "unreadable" }
            let places = unreadable.compactMap { $0["place"] as? String }
            #expect(places.sorted() == ["journal/0/2", "journal/1/2"], "\(found)")
            for finding in unreadable {
                let sentence = try #require(finding["sentence"] as? String)
                #expect(sentence.contains("format"), "\(sentence)")
            }
        }
    }

    @Test func `heads of clusters in partitions that were not read are no sign of a change`()
        async throws
    {
        try await withClusters { scene in
            let heads = try await scene.muster("verify", "-o", "name").out
            try scene.write(heads, to: "heads.txt")
            try export(
                scene, Self.all.replacing("ORDER", with: "AND partition = 0 ORDER") + "offset")
            let part = try await verify(
                scene, "--expect-from", "heads.txt", "--file", "journal.txt")
            #expect(part.status == 9 && part.json["verdict"] as? String == "incomplete", "\(part)")
            for words in [
                ["--file", "journal.txt", "--cluster", "orders"], ["--cluster", "orders"],
            ] {
                let run = try await verify(scene, ["--expect-from", "heads.txt"] + words)
                #expect(run.status == 0 && run.kinds == ["unread"], "\(run)")
                let strict = try await scene.muster.run(
                    ["verify", "--strict", "--expect-from", "heads.txt"] + words)
                #expect(strict.status == 9, "\(strict.out)")
            }
            // In a partition that was read, a missing cluster was removed.
            try scene.write(heads.replacing("billing=", with: "users="), to: "heads.txt")
            let gone = try await verify(
                scene, "--expect-from", "heads.txt", "--file", "journal.txt")
            #expect(gone.status == 9 && gone.kinds == ["unexpected"], "\(gone)")
        }
    }

    @Test func `an export of all partitions that has only their headers is altered`() async throws {
        try await withClusters { scene in
            try scene.write(try await scene.muster("verify", "-o", "name").out, to: "heads.txt")
            try export(scene, Self.all.replacing("ORDER", with: "AND offset = 0 ORDER") + "offset")
            let run = try await verify(scene, "--expect-from", "heads.txt", "--file", "journal.txt")
            #expect(run.status == 9 && run.kinds.contains("unexpected"), "\(run)")
        }
    }

    @Test func `the audit of one cluster checks its inputs and names those that it leaves out`()
        async throws
    {
        try await withClusters { scene in
            let one = try await verify(scene, "--cluster", "billing")
            let inputs = try #require(one.json["inputs"] as? [String: Any])
            #expect(one.status == 0 && inputs["decided"] as? Int == 3, "\(one)")
            let leftOut = try #require(inputs["leftOut"] as? [String])
            #expect(leftOut.sorted() == ["events/0", "requests/0"])
            try scene.sqlite(
                """
                UPDATE records SET value = replace(value, '"role":"voter"', '"role":"replica"') \
                WHERE topic = 'events' AND partition = 1 AND offset = 1
                """)
            let changed = try await verify(scene, "--cluster", "billing")
            #expect(changed.status == 9 && changed.kinds == ["inputDiffers"], "\(changed)")
        }
    }
}
