import Foundation
import MusterTesting
import MusterTools
import Testing

/// `muster members` and `muster log --membership`: who was a member, and on whose request.
@Suite(.timeLimit(.minutes(30)))
struct MembersTests {
    private func columns(_ rows: [[String: String]], _ names: String...) -> [[String]] {
        rows.map { row in names.map { row[$0] ?? "-" } }
    }

    /// n1 founds the list. n2 is removed, returns by request, and leaves. n3 is removed and forgotten.
    private func playStory(_ scene: Scene) async throws {
        try await scene.join("n1", "n2", "n3")
        try await scene.prepare("remove", "n2", "--as", "bob", "-m", "ticket 7", "--timeout", "10m")
        try await scene.prepare("add", "n2", "--as", "ann", "-m", "mistake", "--no-wait")
        try await scene.waitUntilDecided()
        try await scene.publish([
            Scene.lifecycle("synced", "n2"),
            Scene.lifecycle("nodeLeaving", "n2", #","reason":"scale in""#),
            Scene.lifecycle("nodeDown", "n3"),
        ])
        try await scene.waitUntilDecided()
        try await scene.prepare("remove", "n3", "--as", "bob", "--timeout", "10m")
        try await scene.prepare("forget", "n3", "--timeout", "10m")
    }

    @Test func `nobody has requested the first member of a list without data`() async throws {
        let story: @Sendable (Scene) async throws -> Void = { scene in
            try await scene.publish(
                ["n1", "n2"].map { Scene.lifecycle("nodeUp", $0, #","keepsData":false"#) })
            try await scene.waitUntilDecided()
        }
        try await Scene.withList(story) { scene in
            let causes = columns(try await scene.periods, "node", "cause")
            #expect(causes == [["n1", "policy"], ["n2", "policy"]])
        }
    }

    @Test func `each period has its causes, requesters and reasons, also of a forgotten node`()
        async throws
    {
        try await Scene.withList(playStory) { scene in
            let periods = try await scene.periods
            #expect(
                columns(periods, "node", "role", "cause", "reason", "endCause", "endReason") == [
                    ["n1", "member", "founder", "-", "-", "-"],
                    ["n2", "member", "policy", "-", "request", "ticket 7"],
                    ["n2", "member", "request", "mistake", "leave", "scale in"],
                    ["n3", "member", "policy", "-", "request", "-"],
                ])
            let requesters = columns(periods, "requester", "endRequester").map {
                $0.map { $0.replacing(/claimed by .+ on .+\)/, with: "claimed)") }
            }
            #expect(
                requesters == [
                    ["-", "-"], ["-", "bob (claimed)"], ["ann (claimed)", "-"],
                    ["-", "bob (claimed)"],
                ])
            #expect(columns(try await scene.members(), "node") == [["n1"]])
            let removal = try #require(periods[1]["endDecision"].flatMap { Int($0) })
            let before = try await scene.members("--at", "\(removal - 1)")
            #expect(columns(before, "node") == [["n1"], ["n2"], ["n3"]])
            let time = try #require(periods[1]["to"])
            #expect(columns(try await scene.members("--at", time), "node") == [["n1"], ["n3"]])
            let later = try await scene.members("--since", time, "--node", "n2")
            #expect(columns(later, "reason") == [["mistake"]])
            let earlier = try await scene.members("--until", time, "--node", "n2")
            #expect(columns(earlier, "endReason") == [["ticket 7"]])
            let changes = await scene.muster.runInProcess(["log", "--membership", "--node", "n2"])
            let ends = await scene.muster.runInProcess([
                "log", "-e", "membershipEnded", "-o", "name",
            ])
            #expect(ends.lines.count == 3, "\(ends.out)")
            let events = changes.lines.dropFirst().map { $0.split(separator: " ")[3] }
            #expect(
                events == [
                    "membershipBegan", "membershipEnded", "membershipBegan", "membershipEnded",
                ])
        }
    }

    @Test func `a removal in a Raft cluster has its requester in members, why and log`()
        async throws
    {
        try await Scene.withManager { scene in
            try await scene.prepare("remove", "n3", "--as", "bob", "-m", "ticket 7", "--no-wait")
            _ = try await scene.command("removeMember")
            try await eventually("n3 is removed") {
                try await scene.carryOut(seeing: [1, 2], index: 8)
                return try await scene.muster("nodes", "--membership", "removed", "-o", "name")
                    .lines
                    == ["n3"]
            }
            let periods = try await scene.periods
            #expect(
                columns(periods, "node", "role", "cause", "endCause", "endReason") == [
                    ["n1", "voter", "founder", "-", "-"], ["n2", "voter", "founder", "-", "-"],
                    ["n3", "voter", "founder", "request", "ticket 7"],
                ])
            let name = try #require(periods[2]["endRequester"])
            #expect(name.hasPrefix("bob (claimed by "))
            for words in [
                ["why", "n3"], ["log", "--event", "nodeRemoved"], ["log", "--membership"],
            ] {
                let text = await scene.muster.runInProcess(words).out
                let unmarked = text.replacing("bob (claimed by ", with: "")
                #expect(unmarked != text && !unmarked.contains("bob"), "\(text)")
            }
            let changes = await scene.muster.runInProcess(["log", "--membership", "--node", "n3"])
            #expect(changes.lines.count == 3, "\(changes.out)")
        }
    }

    @Test func `answers state what their source covers, and warn of a time after a copy`()
        async throws
    {
        try await Scene.withList { scene in
            try await scene.join("n1", "n2")
            try await scene.muster("backup", "muster.backup")
            let export = try scene.sqlite("SELECT value FROM records WHERE topic = 'journal'")
            try scene.write(export, to: "journal.txt")
            try await scene.prepare("remove", "n2", "--timeout", "10m")
        } then: { scene in
            let joined = try #require(try await scene.periods[1]["from"])
            for (kind, copy) in [("backup", "muster.backup"), ("export", "journal.txt")] {
                let file = ["--file", scene.folder.appending(path: copy).path()]
                for words in [["at", "now"], ["members", "--at", "now"], ["diff", "1", "now"]] {
                    let run = await scene.muster.runInProcess(words + file)
                    #expect(run.status == 0 && run.out.contains("n2"), "\(words): \(run.err)")
                    #expect(
                        (run.out + run.err).contains("is after the end of the \(kind)"),
                        "\(words): \(run.err)")
                }
                for words in [
                    ["at", joined], ["members"], ["why", "n2"], ["log"], ["replay"], ["verify"],
                ] {
                    let run = await scene.muster.runInProcess(words + file)
                    #expect(
                        (run.out + run.err).contains("the \(kind) covers the time from"), "\(words)"
                    )
                    #expect(!(run.out + run.err).contains("warning"), "\(words): \(run.err)")
                }
            }
            let live = await scene.muster.runInProcess(["at", "now"])
            #expect(
                live.err.contains("the log covers all decisions") && !live.err.contains("warning"))
        }
    }

    @Test func `a question about a time before the first decision gets a warning`() async throws {
        try await Scene.withList(playStory) { scene in
            for (option, isEarly) in [("--at", true), ("--until", true), ("--since", false)] {
                let run = await scene.muster.runInProcess(["members", option, "2000-01-01"])
                #expect(run.status == 0, "\(option): \(run.err)")
                #expect(run.out.contains("is before the first decision") == isEarly, "\(run.out)")
            }
        }
    }

    @Test func `a report from a changed copy warns in every row, and ends with 3`() async throws {
        try await Scene.withList(playStory) { scene in
            let export = try scene.sqlite("SELECT value FROM records WHERE topic = 'journal'")
            try scene.write(export.replacing("ticket 7", with: "ticket 8"), to: "forged.txt")
            let run = try await scene.muster(
                "members", "--since", "1h", "--file", "forged.txt", "-o", "json")
            let rows = try #require(try run.json()["members"] as? [[String: String]])
            let forged = try #require(rows.first { $0["endReason"] == "ticket 8" })
            // The copy counts up to the changed record, which may hold later decisions too.
            let record = try #require(
                export.split(separator: "\n").first { $0.contains("ticket 7") })
            let last = try #require(record.matches(of: /"seq":"\d+","at":"(\d+)"/).last?.1)
            let style = Date.ISO8601FormatStyle(includingFractionalSeconds: true)
            let end = try style.parse(try #require(forged["coveredUntil"])).timeIntervalSince1970
            #expect(run.status == 3 && Double(last) == (end * 1000).rounded())
            #expect(rows.allSatisfy { $0["warning"]?.contains("is broken") == true })
        }
    }

    @Test func `options that contradict each other, and unknown points, are refused`() async throws
    {
        try await Scene.withList {
            try await $0.join("n1")
        } then: { scene in
            for (line, status) in [
                ("members --at 1 --since 1h", 64), ("members --since 1h --until 2h", 64),
                ("members --at 999", 5), ("members --node n9", 5), ("members --cluster other", 5),
                ("log --membership --event nodeRemoved", 64),
            ] {
                let run = await scene.muster.runInProcess(
                    line.split(separator: " ").map(String.init))
                #expect(run.status == status && run.out.isEmpty, "\(line): \(run.err)")
            }
        }
    }

    // MARK: Random histories

    /// Compares the periods with the nodes and groups of `at`, after each decision.
    private func expectAgreementWithAt(_ scene: Scene) async throws {
        let periods = try await scene.periods
        let last = try await scene.muster.runInProcess(["at", "now", "-o", "json"]).json()["seq"]
        try #require(periods.contains { $0["to"] != nil }, "the history has an end of a period")
        for number in 1...(try #require((last as? String).flatMap { Int($0) })) {
            let past = try await scene.muster.runInProcess(["at", "\(number)", "-o", "json"]).json()
            let open = periods.filter { row in
                Int(row["decision"] ?? "") ?? .max <= number
                    && Int(row["endDecision"] ?? "") ?? .max > number
            }
            let expected = try members(in: past)
            try #require(columns(open, "node", "role") == expected, "decision \(number)")
        }
    }

    private func members(in past: [String: Any]) throws -> [[String]] {
        var roles: [String: String] = [:]
        for node in try #require(past["nodes"] as? [[String: Any]]) where node["memberSince"] != nil
        {
            roles[try #require(node["node"] as? String)] = "member"
        }
        for (list, role) in [("learners", "learner"), ("voters", "voter")] {
            for group in try #require(past["groups"] as? [[String: Any]]) {
                for node in try #require(group[list] as? [String]) { roles[node] = role }
            }
        }
        return roles.sorted { $0.key < $1.key }.map { [$0.key, $0.value] }
    }

    @Test(arguments: [1, 2] as [UInt64])
    func `the periods of a random list agree with at`(seed: UInt64) async throws {
        try await Scene.withList { scene in
            var dice = SeededGenerator(seed: seed)
            let kinds = ["nodeUp", "nodeUp", "synced", "synced", "nodeDown", "nodeLeaving"]
            try await scene.join("n1", "n2", "n3")
            try await scene.publish(
                (0..<60).map { _ in Scene.lifecycle(dice.one(of: kinds), "n\(2 + dice.pick(3))") })
        } then: {
            try await expectAgreementWithAt($0)
        }
    }

    @Test(arguments: Sweeps.areWanted ? [8, 13, 21] : [8] as [UInt64])
    func `the periods of a simulated Raft cluster agree with at`(seed: UInt64) async throws {
        try await Scene.with(.file) { scene in
            try await scene.simulate(seed)
            try await expectAgreementWithAt(scene)
        }
    }
}
