import Foundation
import MusterLog
import MusterModel
import MusterSQLite
import MusterTools
import MusterWire
import Testing

/// Runs the commands and the script of docs/reference/journal.md.
@Suite(.timeLimit(.minutes(30)))
struct AuditingGuideTests {
    private static let names = ["orders", #"or"de\rs é"#].map(ClusterID.init(unchecked:))

    private func guide() throws -> String {
        let root = URL(filePath: #filePath).deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent()
        return try String(
            contentsOf: root.appending(path: "docs/reference/journal.md"), encoding: .utf8)
    }

    /// The first code block in this language.
    private func block(_ language: String, in text: String) throws -> String {
        let start = try #require(text.range(of: "```\(language)\n"))
        let rest = text[start.upperBound...]
        return String(rest[..<(try #require(rest.range(of: "```\n")).lowerBound)])
    }

    /// Runs a shell command in the folder. Returns its output, and whether it ended with 0.
    private func run(_ command: String, in folder: URL) throws -> (output: String, isFine: Bool) {
        let shell = try Tool(["sh", "-c", command], in: folder)
        let status = shell.wait().status
        return (shell.out, status == 0)
    }

    /// Creates a log with two chains of five decisions, each in its own partition, and with void and
    /// unreadable records between them. Returns the heads.
    private func makeLog(at file: URL) async throws -> [Head] {
        let log = try await SQLiteLog.open(path: file.path())
        try await log.createTopics(TopicSettings.standard(partitions: 2))
        func append(_ value: [UInt8]?, _ partition: Int) async throws {
            let place = TopicPartition(.journal, Int32(partition))
            _ = try await log.append(NewRecord(place, key: nil, value: value))
        }
        let header = JournalHeader(log: Identifier(high: 7, low: 9), partitions: 2).bytes
        for partition in 0..<2 { try await append(header, partition) }
        let start = Head(sequence: SequenceNumber(0), hash: SHA256.hash(of: header))
        var heads = Self.names.map { _ in start }
        for round in 1...5 {
            for (index, name) in Self.names.enumerated() {
                let old = JournalEnvelope(extending: heads[index], of: name)
                let value = JournalRecord(old, decision(Int64(round))).bytes
                try await append(value, index)
                heads[index] = Head(sequence: old.sequence, hash: SHA256.hash(of: value))
                // The record of another manager with the same sequence number is void.
                try await append(JournalRecord(old, decision(-1)).bytes, index)
            }
            try await append(Array("rubbish".utf8), 0)
            try await append(header, 0)
            try await append(nil, 0)
        }
        await log.close()
        return heads
    }

    private func decision(_ at: Int64) -> Decision {
        Decision(
            at: Timestamp(milliseconds: 1_700_000_000_000 + at), cause: .timer(.liveness),
            considered: [], evidence: nil, principal: nil, correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 1, low: 2), version: "0.1.0"),
            events: [.node(.returned(NodeID(unchecked: "n3")))])
    }

    @Test func `the script of the guide verifies an export, and finds changed and deleted records`()
        async throws
    {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "muster-guide-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }  // best effort
        let text = try guide()
        let script = try block("python", in: text)
        try Data(script.utf8).write(to: folder.appending(path: "chain.py"))
        let export = try block("sh", in: text)
        let check = "python3 chain.py < journal.txt"
        #expect(text.contains("```sh\n\(check)\n```"))

        let heads = try await makeLog(at: folder.appending(path: "muster.db"))
        #expect(try run(export, in: folder).isFine)
        let whole = try run(check, in: folder)
        #expect(whole.isFine)
        #expect(
            whole.output == """
                'or"de\\\\rs \\xe9' 5 \(heads[1].hash) of 5
                'orders' 5 \(heads[0].hash) of 5

                """)

        // Changes one character in the third decision of the first cluster, after its prefix.
        let change = """
            UPDATE records SET value = replace(value, '"version":"0.1.0"', '"version":"0.1.1"')
            WHERE value LIKE '{"cluster":"orders","seq":"3"%' AND value LIKE '%1700000000003%'
            """
        try Data(change.utf8).write(to: folder.appending(path: "change.sql"))
        #expect(try run("sqlite3 muster.db < change.sql", in: folder).isFine)
        #expect(try run(export, in: folder).isFine)
        let changed = try run(check, in: folder)
        #expect(!changed.isFine)
        #expect(changed.output.contains("'orders' 3 "))
        #expect(changed.output.contains("\(heads[1].hash) of 5"))

        // Deletes the fourth decision of both clusters.
        let removal =
            "DELETE FROM records WHERE value LIKE '%seq\":\"4\"%' AND value LIKE '%1700000000004%'"
        try Data(removal.utf8).write(to: folder.appending(path: "change.sql"))
        #expect(try run("sqlite3 muster.db < change.sql", in: folder).isFine)
        #expect(try run(export, in: folder).isFine)
        let removed = try run(check, in: folder)
        #expect(!removed.isFine)
        #expect(removed.output.contains(" of 5"))
        #expect(!removed.output.contains("\(heads[1].hash)"))

        // Without a header, the script fails.
        let headless = try run("grep -v journal journal.txt | python3 chain.py", in: folder)
        #expect(!headless.isFine)
    }

    @Test func `the queries of the guide find the decisions in an export`() async throws {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "muster-guide-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }  // best effort
        _ = try await makeLog(at: folder.appending(path: "muster.db"))
        let text = try guide()
        let inside = try #require(text.range(of: "## Look inside"))
        let query = try block("sh", in: String(text[inside.upperBound...]))
        #expect(try run(try block("sh", in: text), in: folder).isFine)
        let lines = query.replacing("nodeRemoved", with: "nodeReturned")
            .replacing("journal.txt", with: "<(grep decision journal.txt)")
        let answer = try run("bash -c '\(lines.replacing("'", with: "'\\''"))'", in: folder)
        #expect(answer.isFine)
        let found = answer.output.split(separator: "\n")
        #expect(found.contains(#"5|1700000000005|{"type":"nodeReturned","node":"n3"}"#))
        #expect(found.last == #"{"type":"nodeReturned","node":"n3"}"#)
    }
}
