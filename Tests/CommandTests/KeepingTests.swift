import Foundation
import MusterTesting
import Testing

/// Commands that hold nodes, pause automation, decide proposals and set the policy, with a running
/// manager.
@Suite(.timeLimit(.minutes(30)))
struct KeepingTests {
    /// Runs a command, and checks its exit code and a part of its output.
    private func expect(
        _ scene: Scene, _ words: [String], _ status: Int32, _ sentence: String
    ) async throws {
        let run = try await scene.muster.run(words)
        #expect(run.status == status, "\(words): \(run.status) \(run.out) \(run.err)")
        #expect((run.out + run.err).contains(sentence), "\(words): \(run.out) \(run.err)")
    }

    /// Creates a proposal to add n4.
    ///
    /// - Returns: the proposal's number.
    private func proposedJoin(_ scene: Scene) async throws -> String {
        try await expect(
            scene, ["configure", "--join", "propose", "--join-policy", "open"], 0, ": done")
        try await scene.publish([Scene.nodeUp(4)] + scene.beats)
        var proposed: [String] = []
        try await eventually("the join is proposed") {
            proposed = try await scene.muster("proposals", "-o", "name").lines
            return !proposed.isEmpty
        }
        return proposed[0]
    }

    @Test func `a held node is changed only with --held, and release ends the hold`() async throws {
        try await Scene.withManager { scene in
            try await expect(
                scene, ["hold", "n3", "--dry-run"], 0, ": possible; nothing was changed")
            try await expect(
                scene, ["hold", "n3", "--for", "30m", "--reason", "new disk"], 0, ": done")
            let node = try await scene.muster("node", "n3", "-o", "json").json()
            #expect(node["heldUntil"] != nil)
            let status = try await scene.muster("status")
            #expect(status.status == 0, "a hold is not a problem: \(status.out)")
            #expect(status.out.contains(/node n3 is held until .*: new disk/), "\(status.out)")
            try await expect(scene, ["hold", "n2"], 6, "if n2 is held, only 1 of 3 voters of g1 ")
            try await expect(scene, ["hold", "n9"], 5, "there is no node n9")
            try await expect(
                scene, ["hold", "n3", "--for", "25h"], 6, "a hold or a pause can last")
            try await expect(
                scene, ["remove", "n3", "--below-floor"], 64,
                "--below-floor overrides a policy and needs a reason")
            try await expect(
                scene, ["remove", "n3", "--below-floor", "--reason", "small"], 6,
                "muster remove n3 --below-floor --held --reason")
            try await expect(
                scene, ["remove", "n3", "--cluster", "orders"], 6,
                "muster remove n3 --cluster orders --held --reason")
            try await expect(scene, ["transfer", "g7", "n3"], 5, "there is no group g7")
            try await expect(scene, ["replace", "n3", "--with", "n9"], 5, "there is no node n9")
            try await expect(
                scene, ["remove", "n3", "--held", "--dry-run"], 0,
                ": possible; nothing was changed")
            try await expect(scene, ["hold", "n3", "--as", "bob"], 0, ": done")
            try await expect(scene, ["release", "n3", "--as", "bob"], 0, "n3 is not released yet")
            try await expect(scene, ["release", "n3", "--reason", "done"], 0, ": done")
            try await expect(scene, ["release", "n3"], 6, "n3 is not held")
        }
    }

    @Test func `pause and resume work, and requests that have nothing to do are refused`()
        async throws
    {
        try await Scene.withManager { scene in
            try await expect(scene, ["resume"], 6, "automation is not paused")
            try await expect(scene, ["pause", "--for", "5m"], 0, ": done")
            let cluster = try await scene.muster("clusters", "-o", "json").json()
            let found = try #require(cluster["clusters"] as? [[String: Any]])
            #expect(found.first?["pausedUntil"] != nil)
            let status = try await scene.muster("status").out
            #expect(status.contains("automation is paused until "), "\(status)")
            try await expect(scene, ["resume"], 0, ": done")
            try await expect(scene, ["retry", "n1"], 6, "n1 has no stalled change")
            try await expect(scene, ["approve", "7"], 6, "there is no proposal 7")
            try await expect(scene, ["adopt"], 0, ": done")
            try await expect(scene, ["adopt", "--identity-of", "n9"], 5, "no node n9")
            try await expect(scene, ["forget", "n1"], 6, "n1 is a member")
            try await expect(scene, ["forget", "n9"], 5, "no node n9")
            try await expect(scene, ["proposals"], 0, "no proposals")
        }
    }

    @Test func `a proposed join is listed, and approve sends its request`() async throws {
        try await Scene.withManager { scene in
            let number = try await proposedJoin(scene)
            try await expect(scene, ["proposals"], 0, "add n4 as voter")
            let story = Chapter(try await scene.muster("why", "n4", "--all").out)
            #expect(
                try story.decision("event proposed").suffix(2) == [
                    "event proposed: add n4 as voter; it waits for an approval",
                    "rule in the mode propose, Muster prepares a request, and a person approves it "
                        + "(join propose)",
                ])
            try await expect(
                scene, ["approve", number, "--dry-run"], 0, ": possible; nothing was changed")
            try await expect(scene, ["approve", number, "--no-wait"], 0, ": sent")
            try await eventually("the join begins") {
                try await scene.muster("node", "n4").out.contains("joining")
            }
            try await expect(scene, ["approve", number], 6, "there is no proposal")
        }
    }

    @Test func `in the mode observe, why shows the join that is not done, and nothing is proposed`()
        async throws
    {
        try await Scene.withManager { scene in
            try await expect(
                scene, ["configure", "--join", "observe", "--join-policy", "open"], 0, ": done")
            try await scene.publish([Scene.nodeUp(4)] + scene.beats)
            try await eventually("why shows the join that is not done") {
                try await scene.muster("why", "n4", "--all").out.contains(
                    "Muster does not add n4 as voter")
            }
            let story = Chapter(try await scene.muster("why", "n4", "--all").out)
            #expect(
                try story.decision("event Muster does not add n4 as voter").last
                    == "rule in the mode observe, Muster only reports what it would do "
                    + "(join observe)")
            try await expect(scene, ["proposals"], 0, "no proposals")
            try await expect(
                scene, ["proposals", "--all"], 0, "the policy only observes")
            // Who switches automation on learns what follows, before and afterwards.
            for more in [["--dry-run"], []] {
                try await expect(
                    scene, ["configure", "--join", "act"] + more, 0, "n4 joins immediately")
            }
        }
    }

    @Test func `a dry run of adopt lists the members that would no longer count`() async throws {
        try await Scene.withManager { scene in
            let nodes = (1...3).map { number in
                Scene.nodeUp(number)
                    .replacing(#""start":"1""#, with: #""start":"2""#)
                    .replacing(
                        #""role""#,
                        with: #""engine":{"cluster":"\#(number < 3 ? "old" : "other")","#
                            + #""recoveryEpoch":"0"},"role""#)
            }
            try await scene.publish(nodes)
            try await scene.waitUntilDecided()
            try await expect(
                scene, ["adopt", "--identity-of", "n3", "--dry-run"], 0,
                "no longer counted, because they have other data: n1 n2; to return to their data, "
                    + "run `muster adopt --identity-of n1`")
        }
    }

    @Test func `the approval of an outdated proposal is refused with the reason`() async throws {
        try await Scene.withManager { scene in
            let number = try await proposedJoin(scene)
            let identity = ["--node", "n4", "--store", Scene.stores[3], "--start", "1"]
            let stopping = try await scene.muster.run(
                ["publish", "node-stopping", "--cluster", "orders"] + identity)
            #expect(stopping.status == 0, "\(stopping.err)")
            try await eventually("the proposal is over") {
                try await scene.muster("proposals", "-o", "name").out.isEmpty
            }
            try await expect(
                scene, ["approve", number], 6, "there is no proposal \(number) to approve: n4 is")
        }
    }

    @Test func `the log says if no voter may fail during a copy`() async throws {
        try await Scene.withManager { scene in
            try await expect(scene, ["configure", "--join-policy", "open"], 0, ": done")
            // The engine's data is copied from outside, and the leader has no contact with n3.
            let nodes = (1...4).map {
                Scene.nodeUp($0)
                    .replacing(#""groupsVersion":"1""#, with: #""groupsVersion":"2""#)
                    .replacing(#""capabilities":{}"#, with: #""capabilities":{"seed":"external"}"#)
            }
            let report = Scene.event("groupObserved", Scene.report(away: [3: 7_200_000]))
            try await scene.publish([report, report] + nodes)
            try await eventually("the copy is commanded") {
                try await scene.muster("log").out.contains("syncGroup n4")
            }
            try await expect(scene, ["log"], 0, "; no voter of g1 may fail during the copy")
        }
    }

    @Test func `invalid policies, long reasons and changes of an old version are refused`()
        async throws
    {
        try await Scene.withManager { scene in
            try await expect(
                scene, ["configure", "--voters-min", "5", "--voters-max", "3"], 6,
                "votersMin 5 is over votersMax 3")
            try await expect(
                scene, ["configure", "--removal-delay", "59s", "--lease", "10s"], 6,
                "under the minimum of 60000 ms")
            try await expect(scene, ["configure", "--voters-mn", "3"], 64, "--voters-min")
            let story = String(repeating: "x", count: 66_000)
            try await expect(scene, ["pause", "--reason", story], 64, "65536 are allowed")
            let cluster = try await scene.muster("clusters", "-o", "json").json()
            let found = try #require(cluster["clusters"] as? [[String: Any]])
            let version = try #require(found.first?["membershipVersion"] as? String)
            try await expect(
                scene, ["configure", "--voters-max", "5", "--if-version", version], 0,
                "votersMax: 5 (was 7)")
            let log = try await scene.muster("log", "-o", "wide").out
            #expect(log.contains("lia requests: configure the policy (votersMax 5)"), "\(log)")
            try await expect(
                scene, ["configure", "--voters-max", "9", "--if-version", version], 6,
                "the membership has version")
        }
    }
}
