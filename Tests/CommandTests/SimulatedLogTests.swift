import Foundation
import Testing

/// The history commands on logs of the simulator, which contain the effects of many faults.
@Suite(.timeLimit(.minutes(30)))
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
