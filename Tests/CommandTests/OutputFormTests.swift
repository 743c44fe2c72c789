import Foundation
import MusterCommandLine
import MusterTesting
import Testing
import muster

/// All output forms of a command contain the same data.
@Suite(.timeLimit(.minutes(30)))
struct OutputFormTests {
    @Test(arguments: SceneLog.all)
    func `queries print the same data in every output form`(log: SceneLog) async throws {
        try await Scene.withManager(log) { scene in
            try await prepare(scene)
        } then: { scene in
            for words in queries { try await check(words, scene) }
        }
    }

    /// No manager runs, because it would write more records between two commands.
    @Test(arguments: SceneLog.all)
    func `the list of topics has the same data in every output form`(log: SceneLog) async throws {
        try await Scene.withFacts(log) { scene in
            for words in [["topics", "list"], ["topics", "create"]] {
                try await check(words, scene)
            }
        }
    }

    private let queries: [[String]] = [
        ["status"], ["clusters"], ["nodes"], ["nodes", "--status", "up"],
        ["nodes", "--membership", "removed"], ["node", "n1"], ["node", "n3"], ["groups"],
        ["removals"], ["commands"], ["why", "n3"], ["why", "n1", "--all"], ["at", "4"],
        ["at", "now"], ["members"], ["replay"], ["verify"], ["diff", "1", "5"], ["diff", "5", "5"],
        ["backtest", "--policy", "policy.yaml"],
        ["quarantine", "list"], ["quarantine", "show", "events/0/4"],
        ["wait", "--for", "node/n1=up", "--for", "group/g1=leader"],
        ["wait", "--for", "cluster/orders=configured"],
        ["remove", "n9", "--dry-run", "--id", "d1"],
        ["configure", "--removal-delay", "7h", "--dry-run", "--id", "d2"],
        ["add", "n1", "--dry-run", "--id", "d3"], ["cancel", "n1", "--id", "done-before"],
        ["publish", "lines", "lines.jsonl", "--check"],
    ]

    /// Creates a removal in progress, a refused request, and an unreadable input.
    private func prepare(_ scene: Scene) async throws {
        try await scene.muster("remove", "n3", "--timeout", "0", "--id", "r1")
        try await scene.muster("cancel", "n1", "--id", "done-before")
        // Only another program could append such a record.
        try await scene.appendEvent(Array(#"{"broken"#.utf8))
        try await eventually("the broken input is in quarantine") {
            try await !scene.muster("quarantine", "list", "-o", "name").out.isEmpty
        }
        try await eventually("the command is issued") {
            try await !scene.muster("commands", "-o", "name").out.isEmpty
        }
        try await scene.waitUntilDecided()
        try scene.write("removalDelay: 3h\nvoters-min: 3\n", to: "policy.yaml")
        let lines = (scene.facts + scene.beats).map { $0 + "\n" }.joined()
        try lines.write(
            to: scene.folder.appending(path: "lines.jsonl"), atomically: true, encoding: .utf8)
    }

    /// All forms are printed for the same moment, so that no age or deadline differs.
    private func check(_ given: [String], _ scene: Scene) async throws {
        let now = Int64(Date.now.timeIntervalSince1970 * 1000)
        var words = given.map { $0 == "lines.jsonl" ? scene.folder.appending(path: $0).path() : $0 }
        if words.starts(with: ["quarantine", "show"]) {
            words[2] = try await scene.muster("quarantine", "list", "-o", "name").lines[0]
        }
        let command = try #require(
            (1...2).reversed().compactMap { Table.program.command(at: Array(words.prefix($0))) }
                .first { $0.run != nil })
        let rendered = Rendered(command: command)
        func printed(_ form: String) async -> Muster.Run {
            await scene.muster.runInProcess(words + ["--time-format", "iso", "-o", form], at: now)
        }
        // An audit names the one before it.
        if words == ["verify"] { _ = await printed("json") }
        let asJSON = await printed("json")
        let json = try asJSON.json()
        #expect(rendered.shapeProblems(json).isEmpty, "\(words): \(rendered.shapeProblems(json))")
        for wide in [false, true] {
            let page = await printed(wide ? "wide" : "table")
            #expect(page.status == asJSON.status, "\(words): \(page.err)")
            let missing = rendered.missing(json, in: page.out, isWide: wide)
            #expect(missing.isEmpty, "\(words): \(missing) not in\n\(page.out)")
        }
        try await checkLines(words, json, command, printed)
        let csv = await printed("csv").out.components(separatedBy: "\r\n")
        #expect(csv.count == (await printed("jsonl").lines.count) + 2, "\(words): \(csv)")
        let yaml = await printed("yaml")
        for name in json.keys { #expect(yaml.out.contains("\(name):"), "\(words): \(name)") }
        let help = await printed("help")
        for name in json.keys { #expect(help.out.contains("\"\(name)\":"), "\(words): \(name)") }
    }

    @Test(arguments: SceneLog.all)
    func `a dry run of remove prints the proof or the refusal, and appends nothing`(log: SceneLog)
        async throws
    {
        try await Scene.withManager(log) { scene in
            try await eventually("n3 can be removed") {
                try await scene.muster("remove", "n3", "--dry-run").status == 0
            }
            try await check(["remove", "n3", "--dry-run", "--id", "d4"], scene)
            let before = try await recordCounts(scene)
            let run = try await scene.muster("remove", "n3", "--dry-run", "-o", "json")
            let json = try run.json()
            #expect(json["outcome"] as? String == "possible")
            let proofs = try #require(json["proofs"] as? [[String: Any]])
            #expect(proofs.count == 1 && proofs[0]["verdict"] as? String == "allowed")
            #expect(proofs[0]["healthy"] as? [String] == ["n1", "n2", "n3"])
            #expect(proofs[0]["votersAfter"] as? Int == 2)
            #expect(json["membershipVersion"] is String)
            #expect(try await recordCounts(scene) == before, "nothing is appended")
            try await scene.muster("configure", "--voters-min", "3")
            let floor = try await scene.muster("remove", "n3", "--dry-run", "-o", "json")
            #expect(floor.status == 6)
            let refusal = try #require(try floor.json()["refusal"] as? [String: Any])
            #expect(refusal["code"] as? String == "floor")
            let below = try await scene.muster("remove", "n3", "--dry-run", "--below-floor")
            #expect(below.status == 0, "\(below.out)")
        }
    }

    /// The numbers of records in the topics that a request would change. Checkpoints are written at
    /// any time, so their topic is not counted.
    private func recordCounts(_ scene: Scene) async throws -> [String?] {
        let counts = try await scene.counts()
        return ["requests", "events", "journal", "commands"].map { counts[$0] }
    }

    /// Checks that `jsonl` prints one object for each row, and `name` one name.
    private func checkLines(
        _ words: [String], _ json: [String: Any], _ command: Command,
        _ printed: (String) async -> Muster.Run
    ) async throws {
        let lines = await printed("jsonl").lines
        let names = await printed("name").lines
        guard let rows = command.layout?.rows else {
            #expect(lines.count == 1, "\(words)")
            #expect(names.count == 1, "\(words)")
            return
        }
        let list = try #require(json[rows.description] as? [[String: Any]], "\(words)")
        #expect(lines.count == list.count, "\(words)")
        for (line, row) in zip(lines, list) {
            let value = try JSONSerialization.jsonObject(with: Data(line.utf8))
            let read = try #require(value as? [String: Any])
            #expect(Set(read.keys) == Set(row.keys), "\(words)")
        }
        if let name = command.layout?.name {
            let wanted = list.map { "\($0[name.description] ?? "-")" }
            #expect(names == wanted, "\(words)")
        }
    }

    @Test(arguments: SceneLog.all)
    func `log prints the same events in every output form, and options select events`(log: SceneLog)
        async throws
    {
        try await Scene.withManager(log) { scene in
            let table = try await scene.muster("log")
            #expect(table.out.hasPrefix("TIME "))
            let run = try await scene.muster("log", "-o", "jsonl")
            #expect(run.lines.count == table.lines.count - 1)
            let command = try #require(Table.program.command(at: ["log"]))
            let wide = try await scene.muster("log", "-o", "wide").lines
            let before = try #require(wide[0].split(separator: "CAUSE").first).count
            for (line, row) in zip(run.lines, wide.dropFirst()) {
                let value = try JSONSerialization.jsonObject(with: Data(line.utf8))
                let problems = Rendered(command: command).shapeProblems(value)
                #expect(problems.isEmpty, "\(problems) in \(line)")
                let event = try #require(value as? [String: Any])
                let sentence = try #require(event["sentence"] as? String)
                #expect(table.out.contains(sentence))
                #expect(String(row.dropFirst(before)) == event["cause"] as? String, "\(row)")
            }
            let names = try await scene.muster("log", "-o", "name").lines
            #expect(names.first == "1" && names.count == run.lines.count)
            #expect(try await scene.muster("log", "-o", "yaml").out.hasPrefix("---\n"))
            let last = try await scene.muster("log", "-n", "1", "-o", "json").json()
            #expect(last["seq"] as? String == names.last)
            let nodes = try await scene.muster("log", "--node", "n2", "-o", "jsonl").lines
            #expect(nodes.count == 1 && nodes[0].contains("nodeStarted"))
            let from = try await scene.muster("log", "--from", "4", "-o", "name").lines
            #expect(from.allSatisfy { (Int($0) ?? 0) >= 4 } && !from.isEmpty)
            #expect(try await scene.muster("log", "--since", "now").out.isEmpty)
        }
    }
}
