import Foundation
import MusterTools
import Testing

/// The history commands on logs of the simulator, which contain the effects of many faults.
@Suite(.enabled(if: Sweeps.areWanted), .timeLimit(.minutes(30)))
struct SimulatedLogTests {
    @Test(arguments: [3, 8, 13, 21, 34, 55] as [UInt64])
    func `a back-test with the recorded policy finds no differences`(seed: UInt64) async throws {
        try await Scene.with(.file) { scene in
            try await scene.simulate(seed)
            let policy = try await scene.muster("policy", "-o", "yaml").out
            try scene.write(policy, to: "policy.yaml")
            let run = try scene.muster.start("backtest", "--policy", "policy.yaml", "-o", "json")
            let json = try await run.end().json()
            #expect(json["differences"] as? Int == 0, "\(json)")
        }
    }

    /// The answers about the past, by their command lines.
    private func answers(
        _ scene: Scene, last: Int, nodes: [String], _ more: String...
    ) async throws -> [[String]: String] {
        let middle = "\(last / 2)"
        let time = try await scene.muster.runInProcess(["at", middle, "-o", "json"] + more).json()[
            "at"]
        let questions =
            [["log", "--from", "1", "--limit", "\(last)"], ["diff", middle, "\(last)"]]
            + [middle, "\(last)", try #require(time as? String)].map { ["at", $0] }
            + [["why", middle]]
        var found: [[String]: String] = [:]
        for words in questions {
            let run = await scene.muster.runInProcess(words + ["-o", "json"] + more)
            try #require(run.status == 0, "\(words): \(run.err)")
            found[words] = run.out
        }
        for node in nodes {
            let why = await scene.muster.runInProcess(["why", "node/" + node, "-o", "json"] + more)
            let answer = try #require(try why.json()["answer"] as? String)
            if answer.contains("was removed at") { found[["why", node]] = answer }
        }
        return found
    }

    /// `why` names the moment from which `at` lists a removed node in no group.
    private func expectRemovalsAgree(_ scene: Scene, _ answers: [[String]: String]) async throws {
        for (words, answer) in answers {
            guard let time = answer.firstMatch(of: /^\S+ was removed at (\S+)/)?.output.1 else {
                continue
            }
            let past = try await scene.muster.runInProcess(["at", String(time), "-o", "json"])
                .json()
            for group in try #require(past["groups"] as? [[String: Any]]) {
                let voters = try #require(group["voters"] as? [String])
                #expect(!voters.contains(words[1]), "\(answer)")
            }
        }
    }

    /// What `at` shows after a decision.
    private func past(_ scene: Scene, _ point: String) async throws -> (
        json: [String: Any], groups: [TrueMembers.Members]
    ) {
        let json = try await scene.muster.runInProcess(["at", point, "-o", "json"]).json()
        let groups = try #require(json["groups"] as? [[String: Any]]).map {
            TrueMembers.Members(
                group: try #require($0["group"] as? String),
                voters: try #require($0["voters"] as? [String]),
                learners: try #require($0["learners"] as? [String]))
        }
        return (json, groups.filter { !$0.voters.isEmpty })
    }

    @Test(arguments: [3, 8, 13, 21] as [UInt64])
    func `at, why, log and diff agree with each other and with the world`(seed: UInt64) async throws
    {
        try await Scene.with(.file) { scene in
            let truth = try await scene.simulate(seed)
            #expect(try await past(scene, "now").groups == truth.last)
            for members in truth.last {
                let why = await scene.muster.runInProcess(["why", members.group, "-o", "json"])
                let answer = try #require(try why.json()["answer"] as? String)
                let voters = answer.firstMatch(of: /, voters((?: n\d+)+)/)?.output.1
                #expect(
                    voters?.split(separator: " ").map(String.init) == members.voters, "\(answer)")
            }
            let log = await scene.muster.runInProcess(["log", "-o", "jsonl"])
            let entries = try log.lines.map {
                try #require(JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
            }
            var earlier: (seq: String, groups: [TrueMembers.Members])?
            for entry in entries where entry["event"] as? String == "configurationObserved" {
                let seq = try #require(entry["seq"] as? String)
                let (json, groups) = try await past(scene, seq)
                #expect(json["at"] as? String == entry["time"] as? String)
                #expect(json["hash"] as? String == entry["hash"] as? String)
                for members in groups {
                    #expect(truth.since[members] ?? .max < Int(seq) ?? 0, "\(seq): \(members)")
                }
                if let earlier { try await expectDiff(scene, from: earlier, to: (seq, groups)) }
                earlier = (seq, groups)
            }
            #expect(earlier != nil)
        }
    }

    /// `diff` names the voters of exactly those groups in which `at` shows others.
    private func expectDiff(
        _ scene: Scene, from: (seq: String, groups: [TrueMembers.Members]),
        to: (seq: String, groups: [TrueMembers.Members])
    ) async throws {
        let diff = await scene.muster.runInProcess(["diff", from.seq, to.seq, "-o", "json"])
        let said = try #require(try diff.json()["changes"] as? [[String: String]])
            .filter { $0["kind"] == "group" && $0["aspect"] == "voters" }
            .map { [$0["name"], $0["from"], $0["to"]] }
        func voters(_ groups: [TrueMembers.Members], _ name: String) -> String {
            groups.first { $0.group == name }?.voters.joined(separator: " ") ?? ""
        }
        let expected = Set((from.groups + to.groups).map(\.group))
            .map { [$0, voters(from.groups, $0), voters(to.groups, $0)] }.filter { $0[1] != $0[2] }
        #expect(Set(said) == Set(expected), "\(from.seq) to \(to.seq)")
    }

    @Test(arguments: [3, 8, 13, 21] as [UInt64])
    func `the past is the same in a backup, after a restore, and with other append times`(
        seed: UInt64
    ) async throws {
        try await Scene.with(.file) { scene in
            try await scene.simulate(seed)
            let now = try await scene.muster.runInProcess(["at", "now", "-o", "json"]).json()
            let last = try #require((now["seq"] as? String).flatMap { Int($0) })
            let nodes = try #require(now["nodes"] as? [[String: Any]]).compactMap {
                $0["node"] as? String
            }
            let before = try await answers(scene, last: last, nodes: nodes)
            try await expectRemovalsAgree(scene, before)
            let file = scene.folder.appending(path: "backup").path()
            let other = "--log=sqlite:" + scene.folder.appending(path: "other.db").path()
            try await scene.prepare("backup", file, "--inputs")
            try await scene.prepare("restore", file, other)
            #expect(try await answers(scene, last: last, nodes: nodes, "--file", file) == before)
            #expect(try await answers(scene, last: last, nodes: nodes, other) == before)
            try await scene.prepare("verify", "--file", file)
            try await scene.prepare("verify", other)
            try scene.sqlite("UPDATE records SET time = time + 86400000")
            #expect(try await answers(scene, last: last, nodes: nodes) == before)
            try await scene.prepare("verify")
        }
    }
}
