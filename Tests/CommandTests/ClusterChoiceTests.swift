import Foundation
import MusterTesting
import Testing

/// The choice of a cluster, the age of the data in an answer, and streams of changes.
@Suite(.timeLimit(.minutes(30)))
struct ClusterChoiceTests {
    @Test(arguments: SceneLog.all)
    func `queries need --cluster or MUSTER_CLUSTER if the log has several clusters`(log: SceneLog)
        async throws
    {
        try await Scene.withFacts(log) { scene in
            try await scene.publish([Scene.nodeUp(1, cluster: "bills")])
            try await scene.running {
                try await eventually("both clusters exist") {
                    try await scene.muster("clusters", "-o", "name").lines == ["bills", "orders"]
                }
                try await scene.waitUntilDecided()
                let doctor = try await scene.muster("doctor")
                #expect([0, 3].contains(doctor.status), "\(doctor)")
                #expect(doctor.out.contains(/\nlag +/), "\(doctor)")
            }
            for words in [["nodes"], ["groups"], ["removals"], ["commands"], ["node", "n1"]] {
                let run = try await scene.muster.run(words)
                #expect(run.status == 64, "\(words)")
                #expect(run.err.contains("2 clusters: bills, orders"), "\(run.err)")
                let chosen = try await scene.muster.run(
                    words, environment: ["MUSTER_CLUSTER": "bills"])
                #expect(chosen.status == 0, "\(words): \(chosen.err)")
            }
            let nodes = try await scene.muster("nodes", "--cluster", "bills", "-o", "name")
            #expect(nodes.lines == ["n1"])
            let all = try await scene.muster("log", "-o", "jsonl")
            #expect(all.out.contains("bills") && all.out.contains("orders"))
            let one = try await scene.muster("log", "--cluster", "bills", "-o", "jsonl")
            #expect(one.out.contains("bills") && !one.out.contains("orders"))
            // The inputs of one cluster are not compared with the checkpoints of the other.
            for cluster in ["bills", "orders"] {
                let status = try await scene.muster("status", "--cluster", cluster, "-o", "json")
                #expect(try status.json()["waiting"] as? Int == 0, "\(cluster): \(status.out)")
            }
        }
    }

    @Test(arguments: SceneLog.all)
    func `queries work without a manager, and report the age of their data`(log: SceneLog)
        async throws
    {
        try await Scene.withFacts(log) { scene in
            try await scene.running {
                try await scene.waitUntilDecided()
                try await scene.muster("configure", "--cluster", "orders")
            }
            let mistyped = try await scene.muster("configure", "--cluster", "ordres", "--dry-run")
            #expect(mistyped.err.contains("\"ordres\" is a new cluster"), "\(mistyped.err)")
            for words in [["nodes"], ["status"], ["groups"], ["clusters"], ["why", "n1"]] {
                let run = try await scene.muster.run(words)
                // The exit code of `status` depends on the time since the last heartbeats.
                let allowed: [Int32] = words == ["status"] ? [0, 3] : [0]
                #expect(allowed.contains(run.status), "\(words): \(run.err)")
                #expect(
                    run.err.contains("read just now (")
                        && run.err.contains("the last decision was "))
                #expect(
                    !run.out.contains("read just now"), "standard output contains only the data")
            }
        }
    }

    @Test(arguments: SceneLog.all)
    func `log -f and watch print new changes, and watch -n 1 ends after the first`(log: SceneLog)
        async throws
    {
        try await Scene.withManager(log) { scene in
            let watch = try scene.muster.start("watch", "-n", "1", "-o", "jsonl")
            try await watch.until("read just now")
            let follow = try scene.muster.start("log", "-f")
            try await scene.publish([
                Scene.event("nodeStopping", "{\"cluster\":\"orders\",\(Scene.identity(3))}")
            ])
            try await follow.until("n3 reports that it stops")
            follow.signal(SIGTERM)
            try await follow.end()
            try await scene.muster("remove", "n3", "--no-wait")
            let end = try await watch.end()
            #expect(end.status == 0 && end.lines.count == 1, "\(end.out)")
            let value = try JSONSerialization.jsonObject(with: Data(end.out.utf8))
            let change = try #require(value as? [String: Any])
            #expect(change["kind"] as? String == "node", "\(change)")
        }
    }
}
