import Foundation
import MusterTools
import Testing

/// Queries about the past: times without a zone, the filters of `log`, and exported copies of the
/// journal.
@Suite(.timeLimit(.minutes(30)))
struct PastTests {
    @Test func `a time without a zone is read as UTC, and a message says so`() async throws {
        try await Scene.withManager { scene in
            for text in ["2999-12-31 23:59", "2999-12-31T23:59", "2999-12-31 23:59:59 UTC"] {
                let run = try await scene.muster("at", text)
                #expect(run.status == 0, "\(text): \(run.err)")
                let isSaid = run.err.contains("means 2999-12-31T23:59:00.000Z (UTC)")
                #expect(isSaid == !text.hasSuffix("UTC"), "\(text): \(run.err)")
                #expect(!run.out.contains(" ago"), "the output has times, not ages: \(run.out)")
            }
            let early = try await scene.muster("at", "2001-01-01 00:00")
            #expect(early.status == 5, "\(early.out)")
            let clock = try await scene.muster("diff", "00:00", "now")
            #expect(clock.err.contains("T00:00:00.000Z (UTC)"), "\(clock.err)")
            let changes = try await scene.muster("diff", "1", "now").out
            #expect(changes.contains("node") && !changes.contains(" ago"), "\(changes)")
            #expect(try await scene.muster("log", "--since", "1 d ago").lines.count > 3)
            let wrong = try await scene.muster("at", "7.50")
            #expect(
                wrong.status == 64 && wrong.err.contains("\"2026-03-01 14:03\""), "\(wrong.err)")
        }
    }

    @Test func `log filters events by type and time, and shows who requested a change`()
        async throws
    {
        try await Scene.withManager { scene in
            try await scene.muster("extend", "n1", "--as", "ann")
            let starts = try await scene.muster("log", "--event", "nodeStarted", "-o", "jsonl")
            #expect(starts.lines.count == 3, "\(starts.out)")
            #expect(starts.lines.allSatisfy { $0.contains(#""event":"nodeStarted""#) })
            let table = try await scene.muster("log", "-e", "requestRejected").out
            #expect(
                table.contains("REQUESTED BY")
                    && table.contains(/requestRejected +ann \(claimed by/),
                "\(table)"
            )
            #expect(try await scene.muster("log", "--until", "1h").out.isEmpty)
            let all = try await scene.muster("log", "--since", "1h", "--until", "now").lines
            #expect(all.count > 5, "\(all)")
            let wrong = try await scene.muster("log", "--event", "nodeStart")
            #expect(wrong.status == 64 && wrong.err.contains("did you mean \"nodeStarted\""))
        }
    }

    /// Runs a shell command in the scene's folder.
    private func shell(_ line: String, _ scene: Scene) throws {
        try Tool.run(["sh", "-c", line], in: scene.folder)
    }

    /// Exports the journal with this output mode of sqlite3, ordered by partition.
    private func export(
        _ scene: Scene, _ form: String, _ columns: String = "value", to name: String? = nil
    ) throws {
        let query =
            "SELECT \(columns) FROM records WHERE topic = 'journal' ORDER BY partition, offset"
        let command = "sqlite3 -cmd '.timeout 600000' -\(form) muster.db"
        try shell("\(command) \"\(query)\" > \(name ?? form).txt", scene)
    }

    /// The manager has stopped, so the log does not change between two queries.
    @Test func `queries on an exported copy give the same answers as on the log`() async throws {
        try await Scene.withFacts { scene in
            try await scene.running {
                try await scene.muster("configure", "--cluster", "orders")
                try await scene.muster("extend", "n1", "--reason", "it's \"late\"")
            }
            for form in ["list", "json", "csv"] { try export(scene, form) }
            for form in ["json", "csv"] { try export(scene, form, "*", to: "all-\(form)") }
            let list = try String(
                contentsOf: scene.folder.appending(path: "list.txt"), encoding: .utf8)
            try scene.write(list.replacing("\n", with: "\r\n"), to: "windows.txt")
            try scene.write(try #require(list.data(using: .utf16)), to: "utf16.txt")
            let lines = try list.split(separator: "\n").map { line -> String in
                let value = try JSONSerialization.data(withJSONObject: ["payload": String(line)])
                return #"{"topic":"muster.journal","partition":0,"offset":1,"ts":1700000000000,"#
                    + String(decoding: value, as: UTF8.self).dropFirst()
            }
            let kcat = lines.joined(separator: "\n")
            try scene.write(kcat, to: "kcat.txt")
            try scene.write(
                kcat.replacing("1700000000000", with: "1700000000.5"), to: "seconds.txt")
            try await compare(
                scene,
                [
                    "list", "json", "csv", "windows", "utf16", "kcat", "seconds",
                    "all-json", "all-csv",
                ])
            try scene.write("value\n\n" + list + "{\"payload\":}\n", to: "cut.txt")
            let cut = try await scene.muster("log", "--file", "cut.txt")
            let said = "2 lines without a record ignored, the first at cut.txt:1"
            #expect(cut.status == 0 && cut.err.contains(said), "\(cut.err)")
            try scene.write("[" + lines.joined(separator: ",") + "]", to: "list.json")
            for words in [["log"], ["verify"]] {
                let run = try await scene.muster.run(words + ["--file", "list.json"])
                #expect(run.status == 5 && run.err.contains("jq -c '.[]' FILE"), "\(run.err)")
            }
            try scene.write(list.replacing("\n", with: "\r"), to: "returns.txt")
            let returns = try await scene.muster("verify", "--file", "returns.txt")
            #expect(returns.status == 1 && returns.err.contains("carriage return alone"))
            let none = try await scene.muster("why", "n1", "--file", "absent.txt")
            #expect(none.status == 64 && none.err.contains("absent.txt"), "\(none.err)")
            try scene.write("hello\n", to: "other.txt")
            let other = try await scene.muster("log", "--file", "other.txt")
            #expect(
                other.status == 5 && other.err.contains("no line of other.txt is a journal record"),
                "\(other.err)")
            try scene.write(
                list.split(separator: "\n").filter { $0.contains("\"decision\"") }.suffix(2)
                    .joined(separator: "\n"), to: "end.txt")
            let end = try await scene.muster("log", "--file", "end.txt")
            #expect(end.status == 5 && end.err.contains("does not begin with the journal's header"))
        }
    }

    /// An editor may have added a line end after the cut.
    @Test(arguments: [("list", ""), ("json", ""), ("json", "\n"), ("json", "\r\n"), ("csv", "")])
    func `an export that is cut off inside a record is not intact`(
        _ form: String, _ lineEnd: String
    ) async throws {
        try await Scene.withFacts { scene in
            try await scene.running { try await scene.muster("configure", "--cluster", "orders") }
            try export(scene, form, form == "list" ? "value" : "*")
            let whole = try Data(contentsOf: scene.folder.appending(path: "\(form).txt"))
            let lines = whole.split(separator: UInt8(ascii: "\n"))
            let longest = try #require(lines.max { $0.count < $1.count })
            for kept in [1, 30, longest.count / 2, longest.count - 4] {
                let cut = whole[..<(longest.startIndex + kept)] + Data(lineEnd.utf8)
                try scene.write(cut, to: "cut.txt")
                let said = "cut.txt is cut off in the middle of a record, in line"
                let verdict = try await scene.muster("verify", "--file", "cut.txt", "-o", "json")
                #expect(
                    verdict.status == 9 && verdict.out.contains(said), "\(kept): \(verdict.out)")
                let replay = try await scene.muster("replay", "--file", "cut.txt")
                #expect(replay.status == 1 && replay.err.contains(said), "\(kept): \(replay.err)")
            }
        }
    }

    private func compare(_ scene: Scene, _ names: [String]) async throws {
        let number = try await scene.muster("log", "-n", "1", "-o", "name").lines[0]
        let questions = [
            ["log", "-o", "jsonl"], ["why", "n1", "--all"], ["diff", "1", number],
            ["at", number, "-o", "json"],
        ]
        for question in questions {
            let original = try await scene.muster.run(question)
            for name in names {
                let copy = try await scene.muster.run(question + ["--file", "\(name).txt"])
                #expect(copy.status == 0, "\(question) \(name): \(copy.err)")
                // Positions and append times are different in the copy.
                #expect(
                    withoutPlaces(copy.out) == withoutPlaces(original.out), "\(question) \(name)")
            }
        }
        for name in names where name != "kcat" {
            let verdict = try await scene.muster("verify", "--file", "\(name).txt", "-o", "json")
            #expect(verdict.out.contains(#""seq": "\#(number)""#), "\(name): \(verdict.out)")
        }
    }

    private func withoutPlaces(_ text: String) -> String {
        text.replacing(/"(offset|partition|appended)": ?("[^"]*"|\d+),?/, with: "")
            .split(separator: "\n").filter { !$0.hasPrefix("written") }
            .joined(separator: "\n")
    }
}
