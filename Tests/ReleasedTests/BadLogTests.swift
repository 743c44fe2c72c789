import Foundation
import MusterReleases
import MusterTesting
import Testing

/// Logs that this version cannot read, completely or in part. The program must say why and leave
/// the logs unchanged.
@Suite(.timeLimit(.minutes(30))) struct BadLogTests {
    /// A change that makes a log unusable.
    struct Bad: Sendable, CustomTestStringConvertible {
        let testDescription: String
        /// The SQL of the change.
        let change: String
        /// A part of the error.
        let sentence: String
    }

    private static let bad = [
        Bad(
            testDescription: "a file of a later format", change: "PRAGMA user_version = 2",
            sentence: "has the format 2, but this program supports only 1; the log was not changed"),
        Bad(
            testDescription: "a conversion that has not set the format yet",
            change: "PRAGMA user_version = 0", sentence: "is damaged: it has no format number"),
        Bad(
            testDescription: "a conversion that has moved a table away",
            change: "ALTER TABLE cuts RENAME TO older_cuts",
            sentence: "its tables do not match its format: no such table: cuts"),
        Bad(
            testDescription: "a conversion that has taken a column away",
            change: "ALTER TABLE records DROP COLUMN headers",
            sentence: "its tables do not match its format: no such column: headers"),
        Bad(
            testDescription: "a journal of a later format",
            change: header(#""format":"1""#, #""format":"3""#),
            sentence: "the header of journal partition 0 cannot be read"),
        Bad(
            testDescription: "a journal with one partition of a later format",
            change: header(#""format":"1""#, #""format":"2""#) + " AND partition = 3",
            sentence: "the header of journal partition 3 cannot be read"),
        Bad(
            testDescription: "a journal with a partition of another log",
            change: """
                UPDATE records SET value = substr(value, 1, instr(value, '"log":"') + 6) || \
                '00000000000000000000000000000000' || substr(value, instr(value, '"log":"') + 39) \
                WHERE topic = 'journal' AND offset = 0 AND partition = 1
                """,
            sentence: "the header of journal partition 1 differs from that of another partition"),
    ]

    private static func header(_ old: String, _ new: String) -> String {
        "UPDATE records SET value = replace(value, '\(old)', '\(new)') "
            + "WHERE topic = 'journal' AND offset = 0"
    }

    /// Runs the body with the log of `muster dev --raft` from the newest release.
    private func withLog(_ body: (Program) async throws -> Void) async throws {
        let release = try #require(FrozenRelease.all.last)
        try await FrozenLog(release: release, name: "dev").withCopy(body)
    }

    @Test(arguments: bad)
    func `an unusable log is refused with the reason and stays unchanged`(_ bad: Bad) async throws {
        try await withLog { program in
            // The release may have been frozen during another boot.
            try await program.openAfterBoot()
            try program.change(bad.change)
            let content = try program.content()
            for words in [["nodes"], ["log"], ["verify"]] {
                let run = await program(words)
                let isFinding = words == ["verify"] && run.code == 9
                #expect(run.code == 4 || isFinding, "\(words): \(run.code) \(run.out)")
                #expect((run.err + run.out).contains(bad.sentence), "\(words): \(run.err)")
            }
            await #expect {
                _ = try await program.managed { try await Task.sleep(for: .patience) }
            } throws: { error in
                "\(error)".contains(bad.sentence)
            }
            #expect(try program.content() == content)
        }
    }

    @Test func `a decision of a later version stops only its own cluster and stays unchanged`()
        async throws
    {
        try await withLog { program in
            let newest = """
                topic = 'journal' AND key = 'dev' AND offset = \
                (SELECT max(offset) FROM records WHERE topic = 'journal' AND key = 'dev')
                """
            try program.change(
                """
                UPDATE records SET value = replace(value, '"decision":{"format":"1"', \
                '"decision":{"format":"3"') WHERE \(newest)
                """)
            let record = try program.query("SELECT value FROM records WHERE \(newest)")
            try #require(record.contains(#""format":"3""#))
            let count = "SELECT count(*) FROM records WHERE topic = 'journal' AND key = 'dev'"
            let decisions = try program.query(count)
            let (_, output) = try await program.managed {
                let other = await program(["configure", "--cluster", "other", "--timeout", "10m"])
                #expect(other.code == 0, "other clusters continue: \(other.err)")
                let own = await program([
                    "pause", "--cluster", "dev", "--as", "test", "--timeout", "1s",
                ])
                #expect(own.code != 0, "\(own.out)")
            }
            let sentence = "use the version of Muster that wrote it"
            #expect(
                output.contains("no decisions are made for the cluster")
                    && output.contains(sentence),
                "\(output)")
            let nodes = await program(["nodes", "--cluster", "dev"])
            #expect(nodes.err.contains(sentence), "\(nodes.err)")
            #expect(try program.query(count) == decisions)
            #expect(try program.query("SELECT value FROM records WHERE \(newest)") == record)
        }
    }

    @Test func `a snapshot of another fold version is ignored, and the journal is read instead`()
        async throws
    {
        try await withLog { program in
            // The snapshots of a release may have an older fold version, so a manager adds one.
            _ = try await program.managed {
                try await eventually("a snapshot is used") {
                    await program(["nodes"]).err.contains("snapshot")
                }
            }
            var paused = program
            paused.now = Int64(Date.now.timeIntervalSince1970 * 1000)
            let nodes = await paused(["nodes", "-o", "json"])
            try #require(nodes.code == 0 && nodes.err.contains("snapshot"), "\(nodes.err)")
            // The checkpoints keep their version. Without a checkpoint, no snapshot is used.
            try program.change(
                """
                UPDATE records SET value = replace(value, '"foldVersion":', '"foldVersion":99') \
                WHERE topic = 'snapshots' AND key = 'c/dev'
                """)
            let snapshots = "SELECT value FROM records WHERE topic = 'snapshots' ORDER BY 1"
            let before = try program.query(snapshots)
            try #require(before.contains(#""foldVersion":99"#))
            let again = await paused(["nodes", "-o", "json"])
            #expect(again.out == nodes.out && !again.err.contains("snapshot"), "\(again.err)")
            #expect(try program.query(snapshots) == before)
        }
    }
}
