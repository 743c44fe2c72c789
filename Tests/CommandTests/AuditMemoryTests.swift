import Foundation
import MusterWire
import Testing

/// `muster verify` remembers what it has seen, and what an auditor has accepted.
@Suite(.timeLimit(.minutes(30)))
struct AuditMemoryTests {
    private static let cutOrders = """
        DELETE FROM records WHERE topic = 'journal' AND partition = 0 AND offset > 3
        """

    /// The content of the files that `verify` has stored.
    private func memory(_ scene: Scene) throws -> [String] {
        let folder = scene.folder.appending(path: ".local/state/muster/audits")
        guard FileManager.default.fileExists(atPath: folder.path()) else { return [] }
        return try FileManager.default.contentsOfDirectory(atPath: folder.path()).sorted().map {
            try String(contentsOf: folder.appending(path: $0), encoding: .utf8)
        }
    }

    private func export(_ scene: Scene) throws -> [String] {
        try scene.sqlite(
            "SELECT value FROM records WHERE topic = 'journal' ORDER BY partition, offset"
        )
        .split(separator: "\n").map(String.init)
    }

    @Test func `a cut fails until the new history is accepted`() async throws {
        try await Scene.withTwoLists { scene in
            let first = try await scene.audit()
            #expect(first.passes && first.end.contains("not proved"), "\(first)")
            let second = try await scene.audit()
            #expect(second.verdict == "intact" && !second.end.contains("not proved"), "\(second)")
            let before = try memory(scene)
            let head = try #require(before.first?.firstMatch(of: /head (orders=\S+)/)).output.1
            try scene.sqlite(Self.cutOrders)
            try scene.coverTracks()
            for _ in 0..<2 {
                let cut = try await scene.audit()
                #expect(cut.status == 9 && cut.kinds == ["unexpected"], "\(cut)")
                #expect(cut.run.err.contains("--accept-new-history"))
            }
            #expect(try memory(scene) == before)
            let accepted = try await scene.audit("--accept-new-history")
            #expect(accepted.passes && accepted.end.contains("not proved"), "\(accepted)")
            #expect(try memory(scene).first?.contains("replaced \(head)") == true)
            #expect(try await scene.audit().verdict == "intact")
            try scene.sqlite(Self.cutOrders.replacing("> 3", with: "> 2"))
            #expect(try await scene.audit().status == 9)
        }
    }

    @Test func `one flag accepts the restore of an older backup`() async throws {
        try await Scene.withTwoLists { scene in
            try await scene.prepare("backup", scene.path("backup"))
            try await scene.running { try await scene.join("n4") }
            #expect(try await scene.audit().passes)
            for name in try FileManager.default.contentsOfDirectory(atPath: scene.folder.path())
            where name.hasPrefix("muster.db") {
                try FileManager.default.removeItem(atPath: scene.path(name))
            }
            #expect(try await scene.audit().fails)
            try await scene.prepare("restore", scene.path("backup"))
            #expect(try await scene.audit().status == 9)
            #expect(try await scene.audit("--accept-new-history").passes)
            #expect(try await scene.audit().passes)
        }
    }

    @Test func `no flag accepts a broken chain or a named head`() async throws {
        try await Scene.withTwoLists { scene in
            let head = try await scene.muster("verify", "-o", "name").lines[1]
            let before = try memory(scene)
            try scene.sqlite(
                "DELETE FROM records WHERE topic = 'journal' AND partition = 0 AND offset = 3")
            try scene.coverTracks()
            let broken = try await scene.audit(
                "--accept-new-history", "--accept-losses", "--accept-earlier-rules")
            #expect(broken.fails, "\(broken)")
            try scene.sqlite(Self.cutOrders)
            #expect(try await scene.audit("--accept-new-history", "--expect", head).fails)
            #expect(try memory(scene) == before)
        }
    }

    @Test func `a log is the same under each of its names, and a link keeps its history`()
        async throws
    {
        try await Scene.withTwoLists { scene in
            let files = FileManager.default
            try files.createSymbolicLink(
                atPath: scene.path("link.db"), withDestinationPath: "muster.db")
            #expect(try await scene.muster("verify", "--log", "sqlite:./link.db").status == 0)
            try scene.sqlite(Self.cutOrders)
            try scene.coverTracks()
            #expect(try await scene.audit().status == 9)
            try scene.sqlite("VACUUM INTO '\(scene.path("other.db"))'")
            try files.removeItem(atPath: scene.path("link.db"))
            try files.createSymbolicLink(
                atPath: scene.path("link.db"), withDestinationPath: "other.db")
            #expect(try await scene.muster("verify", "--log", "sqlite:link.db").status == 9)
            #expect(try await scene.muster("verify", "--log", "sqlite:other.db").status == 0)
        }
    }

    @Test func `an audit of a file leaves the memory alone`() async throws {
        try await Scene.withTwoLists { scene in
            try await scene.prepare("backup", scene.path("backup"))
            try scene.write(try export(scene).dropLast(2).joined(separator: "\n"), to: "export")
            func auditFiles() async throws {
                for file in ["backup", "export"] {
                    let copy = try await scene.audit(
                        "--file", scene.path(file), "--accept-new-history")
                    #expect(copy.passes && copy.end.contains("not proved"), "\(copy)")
                    #expect(copy.checked.contains(file))
                }
            }
            try await auditFiles()
            #expect(try memory(scene).isEmpty)
            #expect(try await scene.audit().passes)
            let before = try memory(scene)
            try await auditFiles()
            #expect(try memory(scene) == before && before.count == 1)
        }
    }

    @Test func `a state folder that cannot be used is said, and fails nothing`() async throws {
        try await Scene.withTwoLists { scene in
            try scene.write("", to: "file")
            for environment in [["XDG_STATE_HOME": scene.path("file")], ["HOME": ""]] {
                let audit = try await scene.audit(environment: environment)
                #expect(audit.passes && audit.run.err.contains("is not remembered"), "\(audit)")
                #expect(audit.end.contains("not proved"))
            }
        }
    }

    @Test func `a damaged memory is an error, and stays as it is`() async throws {
        try await Scene.withTwoLists { scene in
            #expect(try await scene.audit().passes)
            let folder = ".local/state/muster/audits"
            let name = try FileManager.default.contentsOfDirectory(atPath: scene.path(folder))[0]
            let whole = try memory(scene)[0]
            try scene.write(
                "\u{FEFF}" + whole.replacing("\n", with: "\r\n"), to: "\(folder)/\(name)")
            #expect(try await scene.audit().end.contains("the audit of"))
            for text in ["", String(whole.dropLast(9))] {
                try scene.write(text, to: "\(folder)/\(name)")
                let audit = try await scene.audit()
                #expect(audit.status == 1 && audit.run.err.contains(name), "\(audit)")
                #expect(try memory(scene) == [text])
            }
        }
    }

    @Test func `only the command line narrows an audit, and the other heads stay`() async throws {
        try await Scene.withTwoLists { scene in
            #expect(try await scene.audit().checked.contains("2 clusters in the whole journal"))
            try scene.sqlite(Self.cutOrders)
            try scene.coverTracks()
            let one = try await scene.audit("--cluster", "billing")
            #expect(one.passes && one.checked.contains("only 1 of the 2 partitions"), "\(one)")
            #expect(try await scene.audit(environment: ["MUSTER_CLUSTER": "billing"]).status == 9)
        }
    }

    @Test func `a first audit finds a cut or an empty partition by what managers have left`()
        async throws
    {
        try await Scene.withTwoLists { scene in
            try scene.sqlite("DELETE FROM records WHERE topic = 'events'; " + Self.cutOrders)
            #expect(try await scene.audit().kinds == ["missing"])
            try scene.sqlite("DELETE FROM records WHERE topic = 'journal' AND partition = 0")
            #expect(try await scene.audit("--journal-only").kinds == ["header"])
        }
    }

    @Test func `a missing decision fails in an export, also after many notes`() async throws {
        try await Scene.withTwoLists { scene in
            var lines = try export(scene)
            lines.remove(at: 3)
            for copies in [0, 1100] {
                let all = lines + Array(repeating: lines[1], count: copies)
                try scene.write(all.joined(separator: "\n"), to: "export")
                let audit = try await scene.audit("--file", scene.path("export"))
                #expect(audit.status == 9 && audit.verdict == "incomplete", "\(audit.verdict)")
                #expect(audit.kinds.last == "openEnd")
            }
        }
    }

    @Test func `a decision of an earlier version is accepted once, and only that decision`()
        async throws
    {
        try await Scene.withTwoLists { scene in
            func forge(partition: Int) throws {
                try scene.sqlite(
                    """
                    DELETE FROM records WHERE topic = 'journal' AND partition = \(partition) AND offset > \
                    (SELECT offset FROM records WHERE topic = 'journal' AND partition = \(partition) \
                    AND value LIKE '%memberRemoved%');
                    UPDATE records SET value = replace(replace(value, '"version":"\(Release.version)"', \
                    '"version":"0.45.0"'), '"memberRemoved","node":"n2"', '"memberRemoved","node":"n3"') \
                    WHERE topic = 'journal' AND partition = \(partition) AND value LIKE '%memberRemoved%'
                    """)
            }
            try scene.coverTracks()
            try forge(partition: 0)
            let forged = try await scene.audit()
            #expect(forged.status == 10 && forged.verdict == "unconfirmed", "\(forged)")
            #expect(forged.findings.map { $0["version"] as? String } == ["0.45.0"])
            #expect(try await scene.audit("--accept-new-history", "--accept-losses").status == 10)
            #expect(try await scene.audit("--accept-earlier-rules").passes)
            let later = try await scene.audit()
            #expect(
                later.passes && later.findings.map { $0["accepted"] as? Bool } == [true], "\(later)"
            )
            try forge(partition: 1)
            #expect(try await scene.audit("--accept-new-history").status == 10)
        }
    }

    @Test func `an input that an earlier version has passed over needs an acceptance too`()
        async throws
    {
        try await Scene.withTwoLists { scene in
            let last =
                "SELECT offset FROM records WHERE topic = 'journal' AND partition = 0 AND value LIKE '%memberRemoved%'"
            try scene.sqlite(
                "DELETE FROM records WHERE topic = 'journal' AND partition = 0 AND offset >= (\(last))"
            )
            try scene.sqlite(
                """
                UPDATE records SET value = replace(value, '"version":"\(Release.version)"', '"version":"0.45.0"') \
                WHERE topic = 'journal' AND partition = 0 AND offset = \
                (SELECT max(offset) FROM records WHERE topic = 'journal' AND partition = 0)
                """)
            let audit = try await scene.audit()
            #expect(audit.fails && audit.kinds.contains("inputSkipped"), "\(audit)")
        }
    }
}
