import Foundation
import MusterReleases
import MusterTools
import Testing

/// Back-tests of released logs with their own policy. They must repeat the recorded decisions.
@Suite(.enabled(if: Sweeps.areWanted), .timeLimit(.minutes(30)))
struct BacktestTests {
    /// The frozen lists change their policy on the way, so no single policy repeats their decisions.
    @Test(arguments: FrozenRelease.logs.filter { !$0.hasLists })
    func `a back-test with the recorded policy finds no difference`(_ log: FrozenLog) async throws {
        try await log.withCopy { program in
            let clusters = try await clusters(program)
            try #require(!clusters.isEmpty)
            for cluster in clusters {
                let policy = await program(["policy", "--cluster", cluster, "-o", "yaml"])
                // Without a policy, automation makes no decisions.
                if policy.err.contains("no policy") { continue }
                try await test(program, policy.out, ["--cluster", cluster])
            }
        }
    }

    @Test(arguments: FrozenRelease.all)
    func `a back-test of a journal from Kafka finds no difference`(_ release: FrozenRelease)
        async throws
    {
        let names = release.files(ending: ".txt.gz").filter { $0.hasPrefix("kafka.journal-") }
        try #require(!names.isEmpty)
        try await TemporaryFolder.with { folder in
            var words: [String] = []
            for name in names {
                let file = folder.appending(path: name)
                try release.unpacked("\(name).txt").write(to: file)
                words += ["--file", file.path()]
            }
            // Both logs were written by `muster dev --raft` with the same policy.
            let policy = try await FrozenLog(release: release, name: "dev").withCopy {
                await $0(["policy", "-o", "yaml"]).out
            }
            try await test(Program(folder: folder), policy, words)
        }
    }

    /// The clusters to test. If there are many clusters, only those with short histories are used.
    private func clusters(_ program: Program) async throws -> [String] {
        var times: [String: (first: Date, last: Date)] = [:]
        for line in await program(["log", "-o", "jsonl"]).out.split(separator: "\n") {
            let value = try JSONSerialization.jsonObject(with: Data(line.utf8))
            let event = try #require(value as? [String: Any])
            let name = try #require(event["cluster"] as? String)
            let style = Date.ISO8601FormatStyle(includingFractionalSeconds: true)
            let time = try style.parse(try #require(event["time"] as? String))
            times[name] = (times[name]?.first ?? time, time)
        }
        if times.count < 10 { return times.keys.sorted() }
        return times.filter { $0.value.last.timeIntervalSince($0.value.first) < 60 }.keys.sorted()
    }

    private func test(_ program: Program, _ policy: String, _ words: [String]) async throws {
        let file = program.folder.appending(path: "recorded.yaml")
        try policy.write(to: file, atomically: true, encoding: .utf8)
        let run = await program(["backtest", "--policy", file.path(), "-o", "json"] + words)
        let value = try JSONSerialization.jsonObject(with: Data(run.out.utf8))
        let result = try #require(value as? [String: Any], "\(words): \(run.err)")
        #expect(result["differences"] as? Int == 0, "\(words): \(run.out)")
        // A removal that neither run repeats is not counted as a difference, but has another
        // verdict.
        let removals = try #require(result["removals"] as? [[String: Any]])
        let verdicts = removals.map { $0["verdict"] as? String }
        #expect(verdicts.allSatisfy { $0 == "same" }, "\(words): \(run.out)")
    }
}
