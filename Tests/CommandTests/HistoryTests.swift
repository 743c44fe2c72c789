import Foundation
import Testing

/// `at`, `diff`, `backtest` and `configure --file` on the log of a manager, with valid and invalid
/// input.
@Suite(.timeLimit(.minutes(30)))
struct HistoryTests {
    private func withHistory(_ body: (Scene) async throws -> Void) async throws {
        try await Scene.with { scene in
            try await scene.muster("topics", "create", "--partitions", "2")
            try await scene.running {
                try await scene.withDecidedFacts {
                    try await scene.muster(
                        "configure", "--cluster", "orders", "--lease", "180s", "--removal-delay",
                        "10m", "--voters-min", "2")
                    try await scene.muster(
                        "configure", "--removal-delay", "20m", "--learners-max", "2")
                }
            }
            try await body(scene)
        }
    }

    @Test func `at accepts a decision number, a time, an offset or a head, and refuses others`()
        async throws
    {
        try await withHistory { scene in
            let last = try await scene.muster("log", "-n", "1", "-o", "json").json()
            let offset = try #require(last["offset"] as? String)
            let hash = try #require(last["hash"] as? String)
            let seq = try #require(last["seq"] as? String)
            var answers: Set<String> = []
            for point in [seq, "now", "offset:\(offset)", "\(seq):\(hash)"] {
                let run = try await scene.muster("at", point, "-o", "json")
                #expect(run.status == 0, "\(point): \(run.err)")
                answers.insert(run.out)
            }
            #expect(answers.count == 1)
            let other = String(repeating: "0", count: 64)
            let wrong = try await scene.muster("at", "\(seq):\(other)")
            #expect(wrong.status == 9 && wrong.err.contains(hash), "\(wrong.err)")
            for (point, nearest) in [
                ("2000-01-01", "its first decision is 1, of 20"), ("99", "its newest decision is "),
                ("99:\(other)", "its newest decision is "),
            ] {
                let run = try await scene.muster("at", point)
                #expect(run.status == 5 && run.err.contains("no decision"), "\(run.err)")
                #expect(run.err.contains(nearest), "\(run.err)")
            }
            for point in ["nonsense", "0", "offset:x", "1:2", "-1"] {
                let run = try await scene.muster("diff", "1", point)
                #expect(run.status == 64, "\(point): \(run.err)")
            }
        }
    }

    @Test func `diff lists changes of nodes, groups and the policy in both directions`()
        async throws
    {
        try await withHistory { scene in
            let there = try await scene.muster("diff", "1", "6", "-o", "json").json()
            let changes = try #require(there["changes"] as? [[String: String]])
            func has(_ kind: String, _ name: String, _ aspect: String, _ from: String, _ to: String)
                -> Bool
            {
                changes.contains(
                    [
                        "kind": kind, "name": name, "aspect": aspect, "from": from, "to": to,
                    ])
            }
            #expect(has("cluster", "orders", "mode", "standalone", "cluster"), "\(changes)")
            #expect(has("policy", "removalDelay", "value", "", "20 m"))
            #expect(has("node", "n2", "membership", "", "member"))
            #expect(
                has("node", "n1", "in g1", "", "voter") && has("node", "n1", "leads g1", "", "yes"))
            #expect(has("group", "g1", "voters", "", "n1 n2 n3"))
            #expect(there["decisions"] as? Int == 5)
            let policy = try await scene.muster("diff", "5", "6", "-o", "json").json()
            let few = try #require(policy["changes"] as? [[String: String]])
            #expect(few.map { $0["name"] } == ["learnersMax", "removalDelay"], "\(few)")
            #expect(few.last?["from"] == "10 m" && few.last?["to"] == "20 m")
            let back = try await scene.muster("diff", "6", "5", "-o", "json").json()
            let reverse = try #require(back["changes"] as? [[String: String]])
            #expect(reverse.last?["from"] == "20 m" && reverse.last?["to"] == "10 m")
            let none = try await scene.muster("diff", "6", "now")
            #expect(none.out.contains("nothing changed"), "\(none.out)")
            let early = try await scene.muster("diff", "100d", "now")
            #expect(early.status == 0 && early.err.contains("the comparison starts there"))
            #expect(try await scene.muster("diff", "100d", "99d").status == 5)
        }
    }

    @Test func `backtest reports each error in a policy file with its cause`() async throws {
        try await withHistory { scene in
            let nearest = #"did you mean "removal-delay"?"#
            let cases = [
                ("removal-dely: 5m", "policy.yaml, line 1", nearest),
                ("removalDlay: 5m", "policy.yaml, line 1", nearest),
                ("lease: 5s\nremoval-delay: soon", "line 2", "duration"),
                ("removal: acts", "line 1", "\"act\""), ("votersMin: -1", "line 1", "whole number"),
                ("- removal-delay", "line 1", "mapping"),
                ("lease: [1s, 2s]", "line 1", "single value"),
                ("lease: 5s\nlease: 6s", "line 2", "lease"), ("a: b: c", "line 1", "not allowed"),
                ("votersMin: 3\nvoters-min: 4", "line 2", "voters-min is already set in line 1"),
                ("removal-delay: 1s\nlease: 60s", "is not valid", "three leases"),
                ("voters-min: 9\nvoters-max: 5", "is not valid", "over votersMax"),
                ("", "contains no settings", "policy.yaml"),
            ]
            for (text, says, also) in cases {
                try scene.write(text + "\n", to: "policy.yaml")
                let run = try await scene.muster("backtest", "--policy", "policy.yaml")
                #expect(run.status == 64 && run.out.isEmpty, "\(text): \(run.err)")
                #expect(run.err.contains(says) && run.err.contains(also), "\(text): \(run.err)")
            }
            let none = try await scene.muster("backtest")
            #expect(none.status == 64 && none.err.contains("--policy"), "\(none.err)")
            let missing = try await scene.muster("backtest", "--policy", "nowhere.yaml")
            #expect(missing.status == 64 && missing.err.contains("nowhere.yaml"), "\(missing.err)")
        }
    }

    @Test func `backtest refuses reversed times, unknown clusters and times before the journal`()
        async throws
    {
        try await withHistory { scene in
            try scene.write("removal-delay: 30m\n", to: "policy.yaml")
            let test = ["backtest", "--policy", "policy.yaml"]
            let turned = try await scene.muster.run(
                test + ["--from", "2026-03-02", "--to", "2026-03-01"])
            #expect(turned.status == 64 && turned.err.contains("is not before"), "\(turned.err)")
            let cluster = try await scene.muster.run(test + ["--cluster", "other"])
            #expect(cluster.status == 5 && cluster.err.contains("other"), "\(cluster.err)")
            let early = try await scene.muster.run(test + ["--to", "2001-01-01"])
            #expect(early.status == 5 && early.err.contains("until that time"), "\(early.err)")
            let fine = try await scene.muster.run(test + ["-o", "json"])
            #expect(fine.status == 0, "\(fine.err)")
            #expect(try fine.json()["differences"] as? Int == 0)
        }
    }

    @Test func `configure reads a policy file, and options override the file`() async throws {
        try await withHistory { scene in
            try scene.write("removalDelay: 30m\nlisted: n7, n8\n", to: "policy.yaml")
            try await scene.running {
                let run = try await scene.muster(
                    "configure", "--file", "policy.yaml", "--voters-min", "3", "--removal-delay",
                    "40m")
                #expect(run.status == 0, "\(run.err)")
            }
            let json = try await scene.muster("diff", "6", "7", "-o", "json").json()
            let changes = try #require(json["changes"] as? [[String: String]])
            let values = changes.map { "\($0["name"] ?? "") \($0["to"] ?? "")" }
            #expect(values == ["listed n7 n8", "votersMin 3", "removalDelay 40 m"], "\(values)")
            let table = try await scene.muster("policy").out
            #expect(table.contains(/removalDelay +40m\n/) && table.contains("n7 n8"), "\(table)")
            try scene.write(try await scene.muster("policy", "-o", "yaml").out, to: "again.yaml")
            try await scene.running {
                let same = try await scene.muster("configure", "--file", "again.yaml")
                #expect(same.out.contains("it was so already"), "\(same.out) \(same.err)")
            }
        }
    }
}
