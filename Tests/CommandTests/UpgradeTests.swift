import Foundation
import MusterTesting
import Testing

/// The list of running managers, and the upgrade of nodes one by one.
@Suite(.timeLimit(.minutes(30)))
struct UpgradeTests {
    @Test(arguments: SceneLog.all)
    func `managers lists the running managers with their partitions`(log: SceneLog) async throws {
        try await Scene.withFacts(log) { scene in
            let none = try await scene.muster("managers")
            #expect(none.status == 3 && none.out.contains("no manager reports"), "\(none.out)")
            try await scene.running {
                var found: [String: Any] = [:]
                try await eventually("the manager works on all partitions") {
                    let json = try await scene.muster("managers", "-o", "json").json()
                    found = (json["managers"] as? [[String: Any]])?.first ?? [:]
                    return found["partitions"] as? [Int] == [0, 1]
                }
                #expect(found["version"] is String && found["started"] is String, "\(found)")
                try await eventually("the manager has no waiting work") {
                    try await scene.muster("managers").out.contains(#/ 0 1 +0 +0 ms\n/#)
                }
                #expect(try await scene.muster("managers").status == 0)
            }
            let ended = try await scene.muster("managers")
            #expect(ended.status == 3 && ended.out.contains("no manager reports"), "\(ended.out)")
        }
    }

    /// - Returns: how often the program has restarted the server of a node.
    private static func writeProgram(_ scene: Scene) throws -> @Sendable (Int) -> Int {
        let program = """
            #!/bin/sh
            echo $MUSTER_CLUSTER/$MUSTER_NODE >> done
            test ! -e broken && echo >> starts-$MUSTER_NODE
            """
        try scene.write(program, to: "restart")
        let folder = scene.folder
        try FileManager.default.setAttributes(
            [.posixPermissions: 0o755], ofItemAtPath: folder.appending(path: "restart").path())
        return { (try? Data(contentsOf: folder.appending(path: "starts-n\($0)")).count) ?? 0 }
    }

    private static func waitUntilWell(_ scene: Scene) async throws {
        try await eventually("the cluster is well") { try await scene.muster("status").status == 0 }
    }

    @Test func `a dry run foresees the refusal of a permit`() async throws {
        try await Scene.withManager { scene in
            try await scene.withHeartbeats([1, 2, 3], without: []) {
                try await Self.waitUntilWell(scene)
                #expect(try await scene.muster("permit", "n2").status == 0)
                let plan = try await scene.muster("upgrade", "n3", "--id", "v2", "--dry-run")
                #expect(plan.status == 6 && plan.out.contains("quorumAfter"), "\(plan.out)")
            }
        }
    }

    @Test func `a permit without a name prints the command that finishes it`() async throws {
        try await Scene.withManager { scene in
            try await scene.withHeartbeats([1, 2, 3], without: []) {
                try await Self.waitUntilWell(scene)
                let permit = try await scene.muster("permit", "n2")
                let named = try await scene.muster("permit", "n3", "-o", "name")
                #expect(
                    named.status == 6 && named.out.isEmpty && named.err.contains("refused"),
                    "\(named.err)")
                let advice = permit.out.firstMatch(of: #/`muster finish n2 --name ([^ `]+)/#)
                let name = String(try #require(advice, "\(permit.out)").1)
                #expect(try await scene.muster("release", "n2").status == 6)
                let finish = try await scene.muster(
                    "finish", "n2", "--name", name, "--settle", "0s")
                #expect(finish.status == 0, "\(finish.out)")
            }
        }
    }

    @Test func `a node that never restarts is upgraded only with --no-restart`() async throws {
        try await Scene.withManager { scene in
            try await scene.withHeartbeats([1, 2, 3], without: []) {
                try await Self.waitUntilWell(scene)
                let run = try await scene.muster(
                    "upgrade", "n3", "--id", "v2", "--run", "/bin/true", "--timeout", "3s")
                #expect(
                    run.status == 6 && run.out.contains("has not restarted within"), "\(run.out)")
                let plain = try await scene.muster(
                    "upgrade", "n3", "--id", "v2", "--run", "/bin/true", "--no-restart", "--settle",
                    "0s")
                #expect(plain.status == 0, "\(plain.out)")
            }
        }
    }

    @Test func `an upgrade stops at the first failed node, and continues from there`() async throws
    {
        try await Scene.withManager { scene in
            let starts = try Self.writeProgram(scene)
            try scene.write("", to: "broken")
            let words = ["upgrade", "n3", "n2", "--id", "v2", "--run", "restart", "--settle", "0s"]
            try await scene.withHeartbeats([1, 2, 3], without: [], serverStart: starts) {
                try await Self.waitUntilWell(scene)
                for more in [[], ["--run", "restart"]] {
                    let plan = try await scene.muster.run(
                        ["upgrade", "--id", "v2", "--dry-run", "-o", "name"] + more)
                    #expect(
                        plan.lines == ["n2", "n3", "n1"], "the leader is the last: \(plan.err)")
                }
                let first = try await scene.muster.run(words)
                #expect(first.status == 6, "\(first.out) \(first.err)")
                #expect(first.out.contains(/n3 +failed +restart has ended with exit code 1/))
                #expect(first.out.contains(/n2 +waiting +is not started yet/), "\(first.out)")
                let held = try await scene.muster("node", "n3", "-o", "json").json()
                #expect(held["heldUntil"] is String, "the failed node stays held: \(held)")
                try FileManager.default.removeItem(at: scene.folder.appending(path: "broken"))
                // A refusal is remembered under the id of its request.
                let refused = try await scene.muster(
                    "cancel", "n3", "--id", "upgrade-v2-n3-done")
                #expect(refused.status == 6, "\(refused.out)")
                let second = try await scene.muster.run(words)
                #expect(second.status == 0, "\(second.out) \(second.err)")
                let again = try await scene.muster.run(words)
                #expect(again.status == 0 && again.out.contains(/n2 +done/), "\(again.out)")
            }
            let done = try String(
                contentsOf: scene.folder.appending(path: "done"), encoding: .utf8)
            #expect(done == "orders/n3\norders/n3\norders/n2\n")
            let nodes = try await scene.muster("nodes", "-o", "json").json()["nodes"]
            let held = (nodes as? [[String: Any]])?.filter { $0["heldUntil"] != nil }
            #expect(held?.isEmpty == true, "no node is held")
            let why = try await scene.muster("why", "n3", "--all").out
            #expect(why.contains("requests: finish the work on n3, \"upgrade v2\""), "\(why)")
        }
    }
}
