import Foundation
import MusterTesting
import Testing

/// The health of groups and clusters in `groups -o wide`, `status` and its exit code.
@Suite(.timeLimit(.minutes(30)))
struct HealthTests {
    /// Waits until `groups` shows this effect of one more failure in g1, and checks the number of
    /// spare voters.
    private func expect(_ scene: Scene, _ consequence: String, spare: Int) async throws {
        var group: [String: Any] = [:]
        try await eventually("one more failure \(consequence)") {
            let json = try await scene.muster("groups", "-o", "json").json()
            group = (json["groups"] as? [[String: Any]])?.first ?? [:]
            return group["oneMoreFailure"] as? String == consequence
        }
        #expect(group["spare"] as? Int == spare, "\(group)")
        let wide = try await scene.muster("groups", "-o", "wide").out
        let rows = wide.split(separator: "\n")
        #expect(rows.contains { $0.contains("  " + consequence + "  ") }, "\(wide)")
    }

    private func status(_ scene: Scene) async throws -> (code: Int32, health: String, out: String) {
        let run = try await scene.muster("status", "-o", "json")
        let cluster = (try run.json()["clusters"] as? [[String: Any]])?.first
        return (run.status, cluster?["health"] as? String ?? "", run.out)
    }

    private func publishView(_ scene: Scene, _ members: [Int], index: Int, away: [Int] = [])
        async throws
    {
        let ages = Dictionary(uniqueKeysWithValues: away.map { ($0, 7_200_000) })
        let view = Scene.event("groupObserved", Scene.report(members, index: index, away: ages))
        try await scene.publish(members.map { Scene.heartbeat($0) } + [view, view])
    }

    private func publishState(_ scene: Scene, _ state: String, of nodes: [Int]) async throws {
        let own = #"{"group":"g1","state":"\#(state)","term":"3"}"#
        let reports = nodes.map {
            #"{"cluster":"orders",\#(Scene.identity($0)),"groups":[\#(own)]}"#
        }
        try await scene.publish(reports.map { Scene.event("groupObserved", $0) })
    }

    @Test func `groups shows the effect of one more failure for each number of spare voters`()
        async throws
    {
        try await Scene.withManager { scene in
            try await expect(
                scene, "is tolerated: 2 of 3 voters remain, and then no other may fail",
                spare: 1)
            let wide = try await scene.muster("groups", "-o", "wide").out
            let row = /g1 +n1 +n1 n2 n3 +- +n1 n2 n3 +2 +1 +- +orders +3 +3\.7 +\S+ +3 +2\b/
            #expect(wide.contains(row), "\(wide)")
            #expect(try await status(scene).health == "well")

            try await publishView(scene, [1, 2, 3], index: 7, away: [2])
            try await expect(scene, "stops the group: it needs each of n1 n3", spare: 0)
            let one = try await status(scene)
            #expect(one.code == 3 && one.health == "troubled", "\(one.out)")
            #expect(
                one.out.contains(
                    "group g1 has 2 of 3 voters healthy (unhealthy: n2); one more failure stops the "
                        + "group: it needs each of n1 n3"), "\(one.out)")

            try await publishState(scene, "stopped", of: [2, 3])
            try await publishView(scene, [1, 2, 3], index: 7, away: [2, 3])
            try await expect(
                scene,
                "changes nothing, because the group has no majority: 1 of 3 voters is healthy, and "
                    + "2 are needed", spare: -1)
            let lost = try await status(scene)
            #expect(lost.code == 3 && lost.health == "lost", "\(lost.out)")

            try await publishState(scene, "follower", of: [2, 3])
            try await scene.publish([Scene.nodeUp(4), Scene.nodeUp(5)])
            try await publishView(scene, [1, 2, 3, 4, 5], index: 8)
            try await expect(
                scene, "is tolerated: 4 of 5 voters remain, and then 1 may fail", spare: 2)

            try await publishView(scene, [1], index: 9)
            try await expect(scene, "stops the group, because it has only one voter", spare: 0)
            #expect(
                try await status(scene).out.contains(
                    "group g1 is healthy, but one more failure stops the group, because it has only "
                        + "one voter"))
        }
    }

    @Test func `a group whose leader reports no view has no number of spare voters`() async throws {
        try await Scene.withManager { scene in
            let report =
                #"{"cluster":"orders",\#(Scene.identity(1)),"groups":[{"group":"g2","#
                + #""state":"leader","term":"3","leader":"n1"}]}"#
            let up = Scene.nodeUp(1).replacing(
                #""groupsVersion":"1""#, with: #""groupsVersion":"2""#
            )
            .replacing(#""group":"g1""#, with: #""group":"g2""#)
            try await scene.publish([up, Scene.event("groupObserved", report)])
            try await scene.waitUntilDecided()
            let json = try await scene.muster("groups", "-o", "json").json()
            let groups = try #require(json["groups"] as? [[String: Any]])
            let group = try #require(groups.first { $0["group"] as? String == "g2" })
            #expect(group["leader"] as? String == "n1" && group["spare"] == nil, "\(group)")
        }
    }

    @Test func `removals are blocked if so many nodes fall silent that the manager may be blind`()
        async throws
    {
        try await Scene.with { scene in
            try await scene.muster("topics", "create", "--partitions", "2")
            let all = Array(1...12)
            let view = Scene.event("groupObserved", Scene.report(all))
            try await scene.running {
                try await scene.publish(all.map { Scene.nodeUp($0) } + [view])
                try await scene.withHeartbeats(all, without: []) {
                    try await scene.waitUntilDecided()
                    // The manager is blind from the first to the fourth lease of the silence, and
                    // the nodes are down after the third. The test must see both at once.
                    try await scene.prepare(
                        "configure", "--cluster", "orders", "--lease", "20s",
                        "--heartbeat-interval", "500ms", "--removal-delay", "10m",
                        "--observation-age-max", "20s", "--timeout", "10m")
                }
                try await scene.withHeartbeats(Array(1...7), without: Array(8...12)) {
                    try await checkBlindness(scene)
                }
            }
        }
    }

    private func checkBlindness(_ scene: Scene) async throws {
        let words = "5 of the 12 nodes that the manager serves fell silent at once"
        var run = try await scene.muster("status", "-o", "json")
        try await eventually("the manager counts as blind") {
            run = try await scene.muster("status", "-o", "json")
            return run.out.contains("removals are blocked: ")
        }
        let cluster = try #require((try run.json()["clusters"] as? [[String: Any]])?.first)
        #expect(run.status == 3 && cluster["health"] as? String == "frozen", "\(run.out)")
        #expect((cluster["frozen"] as? String)?.hasPrefix(words) == true, "\(run.out)")
        let thawed = try await scene.muster(
            "wait", "--for", "cluster/orders=thawed", "--timeout", "100ms")
        #expect(thawed.status == 8 && thawed.out.contains("fell silent at once"), "\(thawed.out)")
        let diff = try await scene.muster("diff", "1", "now").out
        #expect(diff.contains(/cluster +orders +sight +- +5 of the 12 nodes/), "\(diff)")
        var removals = ""
        try await eventually("the removal of n8 is listed") {
            removals = try await scene.muster("removals").out
            return removals.contains("n8")
        }
        #expect(removals.contains(/n8 +silence +frozen\b/) && removals.contains(words))
    }

    @Test func `why only names the nodes that fell silent together with a node`() async throws {
        try await Scene.withManager { scene in
            try await scene.withHeartbeats([1], without: [], index: nil) {
                // The last heartbeats of n2 and n3 differ a little. A shorter lease that both have
                // already missed makes them suspect in one decision.
                try await ContinuousClock().sleep(for: .seconds(2))
                try await scene.prepare(
                    "configure", "--cluster", "orders", "--lease", "2s", "--heartbeat-interval",
                    "500ms", "--timeout", "10m")
                var why = ""
                try await eventually("n2 is suspected") {
                    why = try await scene.muster("why", "n2", "--all").out
                    return why.contains("n2 is suspected")
                }
                #expect(why.contains(/also +the same events for (n1 )?n3/), "\(why)")
                #expect(!why.contains("n3 is suspected"), "\(why)")
            }
        }
    }

    @Test func `wait checks the cluster that its condition names`() async throws {
        try await Scene.withManager { scene in
            try await scene.publish([Scene.nodeUp(7, cluster: "other")])
            let other = try await scene.muster(
                "wait", "--for", "cluster/other=thawed", "--for", "cluster/orders=configured")
            #expect(other.status == 0, "\(other.out) \(other.err)")
            let standalone = try await scene.muster(
                "wait", "--for", "cluster/other=configured", "--timeout", "100ms")
            #expect(standalone.status == 8 && standalone.out.contains("no policy"))
            let typo = try await scene.muster(
                "wait", "--for", "cluster/ordres=thawed", "--timeout", "100ms")
            #expect(
                typo.status == 8 && typo.out.contains("the cluster does not exist yet"),
                "\(typo.out)")
            let any = try await scene.muster("wait", "--for", "node/n1=up")
            #expect(any.status == 64 && any.err.contains("--cluster"), "\(any.err)")
        }
    }
}
