import Foundation
import MusterTesting
import Testing

/// Messages about nodes that stop, are replaced, or share a name, an address or a zone.
@Suite(.timeLimit(.minutes(30)))
struct OperationsTests {
    private func publish(_ scene: Scene, _ words: String...) async throws -> Muster.Run {
        let run = try await scene.muster.run(["publish"] + words + ["--cluster", "orders"])
        try #require(run.status == 0, "\(run.err)")
        return run
    }

    private func status(_ scene: Scene) async throws -> String {
        try await scene.muster("status", "-o", "json").out
    }

    @Test func `status shows the address of a second node with the same name`() async throws {
        try await Scene.withManager { scene in
            _ = try await publish(
                scene, "node-up", "--node", "n2", "--store", Scene.stores[8], "--address",
                "10.77.0.2:7000")
            try await eventually("status shows the address") {
                try await status(scene).contains("the other process has the address 10.77.0.2:7000")
            }
            let text = try await scene.muster("status").out
            #expect(text.contains(/10\.77\.0\.2:7000.*\n( +detail .*\n)? +since/), "\(text)")
        }
    }

    @Test func `node-stopping prints the time from which the node may be removed`() async throws {
        try await Scene.withManager { scene in
            let run = try await publish(
                scene, "node-stopping", "--node", "n3", "--store", Scene.stores[2])
            #expect(run.err.contains("n3 may be removed from 20"), "\(run.err)")
            #expect(run.err.contains("`muster hold n3 --for 2h --cluster orders`"), "\(run.err)")
            try await eventually("removals lists the announced stop") {
                let json = try await scene.muster("removals", "-o", "json").json()
                let rows = json["removals"] as? [[String: Any]] ?? []
                return rows.map { $0["phase"] as? String } == ["announced"]
                    && rows.allSatisfy { $0["due"] != nil }
            }
        }
    }

    @Test func `status reports nodes with the same address, and a zone with a majority of voters`()
        async throws
    {
        try await Scene.withManager { scene in
            for number in [1, 2] {
                _ = try await publish(
                    scene, "node-up", "--node", "n\(number)", "--store", Scene.stores[number - 1],
                    "--start", "2", "--zone", "a", "--address", "10.0.0.1:7000", "--group-on",
                    "id=g1,applied=100")
            }
            try await eventually("status reports both") {
                let text = try await status(scene)
                return text.contains("nodes n1 n2 announce the same address, 10.0.0.1:7000")
                    && text.contains("if zone a failed: it contains 2 of the 3 voters (n1 n2)")
            }
        }
    }

    @Test func `groups shows a group with one running voter as stopped`() async throws {
        try await Scene.withManager { scene in
            func say(_ node: Int, _ state: String, term: Int) async throws {
                _ = try await publish(
                    scene, "group-observed", "--node", "n\(node)", "--store",
                    Scene.stores[node - 1], "--group", "g1", "--state", state, "--term", "\(term)")
            }
            try await say(1, "candidate", term: 4)
            for node in [2, 3] { try await say(node, "stopped", term: 0) }
            // The agents still send heartbeats.
            try await scene.publish(scene.heartbeats)
            try await eventually("groups shows that g1 has stopped") {
                let json = try await scene.muster("groups", "-o", "json").json()
                let group = (json["groups"] as? [[String: Any]])?.first ?? [:]
                return group["oneMoreFailure"] as? String
                    == "changes nothing, because the group has no majority: 1 of 3 voters is "
                    + "healthy, and 2 are needed"
            }
        }
    }

    @Test func `a dry run of replace names the new member`() async throws {
        try await Scene.withManager { scene in
            _ = try await publish(
                scene, "node-up", "--node", "r4", "--store", Scene.stores[3], "--role", "replica",
                "--group-on", "id=g1,applied=100,learnersMax=2")
            var words = [
                "--node", "n1", "--store", Scene.stores[0], "--group", "g1", "--state", "leader",
                "--term", "3", "--leader", "n1", "--confirmed", "--change-permitted",
                "--configuration", "3.9", "--commit", "100", "--applied", "100",
            ]
            for node in ["n1", "n2", "n3", "r4"] {
                let role = node == "r4" ? "learner" : "voter"
                words += ["--member", "node=\(node),role=\(role),match=100,contact=0"]
            }
            try await eventually("r4 is named") {
                let run = try await scene.muster.run(
                    ["publish", "group-observed", "--cluster", "orders"] + words)
                try #require(run.status == 0, "\(run.err)")
                return try await scene.muster(
                    "replace", "n3", "--cluster", "orders", "--dry-run", "-o", "json"
                ).out.contains("the replacement of n3 by r4 starts")
            }
        }
    }
}
