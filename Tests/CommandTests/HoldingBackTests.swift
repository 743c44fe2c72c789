import Foundation
import MusterTesting
import Testing

/// The obstacles that hold a removal back, as `removals`, `status`, `nodes`, `node` and `why` show
/// them, and the state of the group after the removal.
@Suite(.timeLimit(.minutes(30)))
struct HoldingBackTests {
    /// Runs the body on a cluster with four voters and short delays. The policy requires four
    /// voters, so n4 cannot be removed.
    private func withFourVoters(_ body: (Scene) async throws -> Void) async throws {
        try await Scene.with { scene in
            try await scene.muster("topics", "create", "--partitions", "2")
            let four = Scene.event("groupObserved", Scene.report([1, 2, 3, 4]))
            try await scene.publish((1...4).map { Scene.nodeUp($0) } + [four])
            try await scene.running("--allow-short-removal-delay") {
                try await scene.withHeartbeats([1, 2, 3, 4], without: []) {
                    try await scene.waitUntilDecided()
                    try await scene.prepare(
                        "configure", "--cluster", "orders", "--voters-min", "4", "--lease", "5s",
                        "--heartbeat-interval", "500ms", "--removal-delay", "15s",
                        "--observation-age-max", "20s", "--change-limit", "2h", "--timeout", "10m")
                }
                // The other nodes are also heard if the test stalls between two of its phases.
                try await scene.withHeartbeats([1, 2, 3], without: [], index: nil) {
                    try await body(scene)
                }
            }
        }
    }

    private func removal(_ scene: Scene) async throws -> [String: Any] {
        let json = try await scene.muster("removals", "-o", "json").json()
        return (json["removals"] as? [[String: Any]])?.first ?? [:]
    }

    /// Waits until this obstacle holds the removal back, and checks the output of each command.
    private func expectHeldBack(_ scene: Scene, by code: String, saying words: String) async throws
    {
        var found: [String: Any] = [:]
        try await eventually("\(code) holds the removal back") {
            found = try await removal(scene)
            return (found["blocked"] as? [String: Any])?["code"] as? String == code
        }
        let phase = code == "stillInContact" ? "agentLost" : "held"
        #expect(found["phase"] as? String == phase && found["node"] as? String == "n4")
        let sentence = try #require((found["blocked"] as? [String: Any])?["sentence"] as? String)
        #expect(sentence.contains(words), "\(sentence)")
        let table = try await scene.muster("removals").out
        #expect(table.withoutTimes.contains(sentence.withoutTimes), "\(table)")
        let status = try await scene.muster("status")
        // Somebody works on a held node.
        #expect(status.status == (code == "held" ? 0 : 3), "\(status.out)")
        #expect(status.out.contains("the removal of n4 is blocked: "), "\(status.out)")
        #expect(status.out.contains("(\(code))"), "\(status.out)")
        let nodes = try await scene.muster("nodes").out
        #expect(nodes.contains(#/\nn4 .* blocked .*\[\w+\]/#), "\(nodes)")
        #expect(nodes.withoutTimes.contains(sentence.withoutTimes), "\(nodes)")
        let page = try await scene.muster("node", "n4").out
        let said = page.split(separator: "\n").first { $0.hasPrefix("blocked by ") }
        #expect(said?.contains(words) == true, "\(page)")
    }

    /// The rule that `why` shows for this obstacle.
    private func rule(_ scene: Scene, _ code: String) async throws -> String? {
        let story = Chapter(try await scene.muster("why", "n4", "--all").out)
        return story.blocks.last { $0.contains { $0.hasSuffix(" [\(code)]") } }?.last
    }

    @Test func `a removal is held back by a hold, a pause, contact and the floor, and then done`()
        async throws
    {
        try await withFourVoters { scene in
            try await scene.withHeartbeats([1, 2, 3], without: [4]) {
                try await eventually("the removal is scheduled") {
                    try await removal(scene)["node"] as? String == "n4"
                }
                try await checkHold(scene)
                try await checkPause(scene)
            }
            // The leader has contact with n4 again, but the agent of n4 stays silent.
            try await scene.withHeartbeats([1, 2, 3], without: [4], reaching: [4]) {
                try await expectHeldBack(
                    scene, by: "stillInContact", saying: "only the agent is down")
                let rule = try await rule(scene, "stillInContact")
                #expect(
                    rule == "rule a silent node is removed only if the leaders of its groups have "
                        + "no contact with it; rule 6.7")
            }
            try await scene.withHeartbeats([1, 2, 3], without: [4]) { try await checkFloor(scene) }
            try await scene.withHeartbeats([1, 2, 3], without: [], index: 8) {
                try await checkAfterRemoval(scene)
            }
        }
    }

    private func checkHold(_ scene: Scene) async throws {
        try await scene.muster("hold", "n4", "--reason", "new disk")
        try await expectHeldBack(scene, by: "held", saying: "n4 is held until ")
        let rule = try await rule(scene, "held")
        #expect(rule?.hasPrefix("rule automation does not change a held node") == true)
        try await scene.muster("release", "n4")
    }

    private func checkPause(_ scene: Scene) async throws {
        try await scene.muster("pause")
        try await expectHeldBack(scene, by: "paused", saying: "automation is paused until ")
        let rule = try await rule(scene, "paused")
        #expect(rule?.hasPrefix("rule during a pause automation only observes") == true)
        try await scene.muster("resume")
        let story = Chapter(try await scene.muster("why", "n4", "--all").out)
        let paused = try story.decision("event automation is paused")
        #expect(
            paused.first
                == "request lia requests: pause automation for LENGTH (requests/P/N); source /muster/cli (claimed, not proved)"
        )
    }

    /// Checks that the floor holds the removal back after its deadline.
    private func checkFloor(_ scene: Scene) async throws {
        let words = "without n4, g1 has 3 voters, but it must keep 4"
        try await expectHeldBack(scene, by: "floor", saying: words)
        let advice =
            "or start a new node, which can replace n4. When its agent runs, this finding shows the next step\n"
            + "  to do   if n4 does not return: to remove n4 nevertheless, run `muster remove n4 --below-floor --reason"
        let status = try await scene.muster("status").out
        #expect(status.contains(advice), "\(status)")
        let story = Chapter(try await scene.muster("why", "n4", "--all").out)
        let held = try story.decision("event the removal of n4 is blocked: \(words) [floor]")
        let seen =
            "evidence n1 led g1 in term 3, as it reported LENGTH before; entry 100 was committed; "
            + "n4 at entry 100, without contact for LENGTH"
        #expect(held.first == "timer the removal deadline of n4", "\(held)")
        #expect(held.contains { $0.hasPrefix(seen) }, "\(held)")
        #expect(
            held.contains {
                $0.hasPrefix("proof g1: removeVoter n4, now 3 of 4 healthy (3 needed): n1 n2 n3")
                    && $0.contains("after 3 of 3 (2 needed), at least 4 must remain; refused")
                    && $0.contains("refused (floor): \(words)")
            }, "\(held)")
        #expect(
            held.last
                == "rule a group must keep the minimum number of voters of the policy, and a "
                + "majority of its target size (voters-min 4); rule 4.3")
        // With a lower floor, the removal is proposed first. In mode `act` it is carried out.
        try await scene.muster("configure", "--voters-min", "3", "--removal", "propose")
        try await checkProposed(scene)
        try await scene.muster("configure", "--removal", "act")
        _ = try await scene.command("removeMember")
    }

    private func checkProposed(_ scene: Scene) async throws {
        var found: [String: Any] = [:]
        try await eventually("the removal is proposed") {
            found = try await removal(scene)
            return found["phase"] as? String == "proposed"
        }
        let number = try await scene.muster("proposals", "-o", "name").lines
        #expect(number == [found["proposal"] as? String], "\(found)")
        let status = try await scene.muster("status").out
        #expect(
            status.contains("proposed: remove n4") && status.contains("`muster proposals`"),
            "\(status)")
    }

    /// Checks the state after the removal: the group is degraded, but `status` ends with 0.
    private func checkAfterRemoval(_ scene: Scene) async throws {
        try await eventually("n4 is removed") {
            try await scene.carryOut(seeing: [1, 2, 3], index: 8)
            return try await scene.muster(
                "wait", "--for", "node/n4=removed", "--timeout", "1s"
            ).status == 0
        }
        var run = try await scene.muster("status", "-o", "json")
        try await eventually("status ends with 0") {
            run = try await scene.muster("status", "-o", "json")
            return run.status == 0
        }
        let cluster = try #require((try run.json()["clusters"] as? [[String: Any]])?.first)
        #expect(cluster["health"] as? String == "degraded", "\(cluster)")
        #expect(cluster["degraded"] as? [String] == ["g1"], "\(cluster)")
        let notices = try run.json()["notices"] as? [[String: Any]] ?? []
        #expect(
            notices.map { $0["sentence"] as? String } == [
                "group g1 is degraded: it has 3 voters and had 4; add a node"
            ])
        let node = try await scene.muster("node", "n4", "-o", "json").json()
        #expect((node["tombstone"] as? [String: Any])?["reason"] as? String == "silence")
        #expect(node["flapScore"] as? Int ?? 0 > 0, "\(node)")
        try await checkBacktest(scene)
        try await checkTargetSize(scene)
    }

    /// The policy allows two voters, but the group's target size is four, so three must remain.
    private func checkTargetSize(_ scene: Scene) async throws {
        try await scene.muster("configure", "--voters-min", "2")
        var run = try await scene.muster("remove", "n3", "--dry-run")
        try await eventually("the floor prevents the removal of n3") {
            run = try await scene.muster("remove", "n3", "--dry-run")
            return run.out.contains("(floor)")
        }
        #expect(
            run.out.contains("g1 has a target size of 4 voters, so 3 must remain\n"), "\(run.out)")
        #expect(run.out.contains("the target size of each group, run `muster adopt`"), "\(run.out)")
        try await scene.muster("adopt")
        let after = try await scene.muster("remove", "n3", "--dry-run")
        #expect(after.status == 0, "\(after.out)")
    }

    /// After a heartbeat of n4, a back-test counts the removal as wrong. With a longer delay there
    /// is no removal.
    private func checkBacktest(_ scene: Scene) async throws {
        try await scene.publish([Scene.heartbeat(4)])
        try scene.write("removal-delay: 5h\n", to: "patient.yaml")
        let run = try await scene.muster("backtest", "--policy", "patient.yaml", "-o", "json")
        #expect(run.status == 0, "\(run.err)")
        let json = try run.json()
        let removals = try #require(json["removals"] as? [[String: Any]])
        #expect(removals.map { $0["node"] as? String } == ["n4"], "\(run.out)")
        #expect(removals.first?["verdict"] as? String == "onlyRecorded")
        #expect(removals.first?["recordedWas"] as? String == "wrong", "\(run.out)")
        #expect(removals.first?["otherWas"] == nil && removals.first?["heardAgain"] is String)
        let spares = try #require(json["spares"] as? [[String: Any]])
        // With n4 silent, none of the other three voters may fail. On a busy machine, more nodes
        // may have been silent for a moment.
        let spare = try #require(spares.first?["recorded"] as? Int)
        #expect(spare <= 0 && spares.first?["other"] as? Int == spare, "\(run.out)")
        let table = try await scene.muster("backtest", "--policy", "patient.yaml").out
        #expect(table.contains(/n4 +\S+Z +wrong +- +- +\S+Z +onlyRecorded\n/), "\(table)")
        #expect(table.contains(/removalDelay +15 s +5 h\n/), "\(table)")
    }
}
