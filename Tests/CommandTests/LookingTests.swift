import Foundation
import MusterTesting
import Testing

/// The output of `removals`, `status`, `node`, `why` and `wait` while nodes are silent or a change
/// is in progress.
@Suite(.timeLimit(.minutes(30)))
struct LookingTests {
    /// Runs `body` while n1 and n2 send heartbeats and the removal of n3 is scheduled, and `then`
    /// after all heartbeats have ended.
    private func withSilence(
        _ body: (Scene) async throws -> Void, then: (Scene) async throws -> Void
    ) async throws {
        try await Scene.with { scene in
            try await scene.muster("topics", "create", "--partitions", "2")
            try await scene.running {
                try await scene.publish(scene.facts)
                // n1 and n2 are also heard if the test stalls between the two phases.
                try await scene.withHeartbeats([1, 2], without: [], index: nil) {
                    try await scene.withHeartbeats([3], without: [], index: nil) {
                        try await scene.waitUntilDecided()
                        try await scene.prepare(
                            "configure", "--cluster", "orders", "--voters-min", "2", "--lease",
                            "5s", "--heartbeat-interval", "500ms", "--removal-delay", "10m",
                            "--observation-age-max", "20s", "--timeout", "10m")
                    }
                    try await scene.withHeartbeats([1, 2], without: [3]) {
                        try await eventually("the removal of n3 is scheduled") {
                            try await !scene.muster("removals", "-o", "name").out.isEmpty
                        }
                        try await body(scene)
                    }
                }
                try await then(scene)
            }
        }
    }

    @Test func `removals shows the time left, a new deadline, and the freeze if all are silent`()
        async throws
    {
        try await withSilence { scene in
            let removals = try await scene.muster("removals", "-o", "json").json()
            let rows = try #require(removals["removals"] as? [[String: Any]])
            let first = try #require(rows.first)
            #expect(first["node"] as? String == "n3" && first["phase"] as? String == "waiting")
            let left = try #require(first["left"] as? Int)
            #expect(left > 0 && left <= 600_000)
            #expect(first["unreached"] is Int, "\(first)")
            try await eventually("the time left decreases") {
                let again = try await scene.muster("removals", "-o", "json").json()["removals"]
                return try #require((again as? [[String: Any]])?.first?["left"] as? Int) < left
            }
            let watch = try scene.muster.start("removals", "--watch", "-o", "jsonl")
            try await watch.until("\"waiting\"")
            let screen = try scene.terminal(["removals", "--watch"])
            try await screen.until("UNREACHED")
            let due = first["due"] as? String ?? ""
            let extend = try await scene.muster("extend", "n3", "--by", "2h")
            #expect(extend.status == 0 && extend.out.contains("done"), "\(extend.out)")
            try await eventually("both watchers show the new deadline") {
                watch.out.split(separator: "\n").contains { !$0.contains(due) }
                    && screen.out.contains("2 h")
            }
            #expect(screen.out.contains("\u{1B}[H\u{1B}[J") && !watch.out.contains("\u{1B}"))
            for run in [watch, screen] {
                run.signal(SIGINT)
                try await run.end()
            }
            try await checkOtherPages(scene)
        } then: { scene in
            try await eventually("the cluster is frozen") {
                try await scene.muster("removals", "-o", "json").out.contains("\"frozen\"")
            }
            let removals = try await scene.muster("removals")
            #expect(removals.out.contains("Muster itself may be cut off"), "\(removals.out)")
            let status = try await scene.muster("status", "-o", "json")
            #expect(status.status == 3)
            let clusters = try status.json()["clusters"] as? [[String: Any]]
            let health = clusters?.first?["health"] as? String
            #expect(health == "frozen" || health == "lost", "\(status.out)")
            #expect((clusters?.first?["frozen"] as? String)?.contains("are silent") == true)
            let thawed = try await scene.muster(
                "wait", "--for", "cluster/orders=thawed", "--timeout", "200ms")
            #expect(thawed.status == 8 && thawed.out.contains("frozen"), "\(thawed.out)")
            try await checkBacktest(scene)
        }
    }

    /// Checks that a back-test with another policy finds the same freeze, and the same number of
    /// spare voters.
    private func checkBacktest(_ scene: Scene) async throws {
        try scene.write("removal-delay: 20m\n", to: "policy.yaml")
        let run = try await scene.muster("backtest", "--policy", "policy.yaml", "-o", "json")
        let json = try run.json()
        let freezes = try #require(json["freezes"] as? [[String: Any]], "\(run.err)")
        // On a busy machine, there may be more freezes.
        let freeze = try #require(freezes.first, "\(run.out)")
        #expect(freezes.allSatisfy { $0["verdict"] as? String == "same" }, "\(run.out)")
        #expect((freeze["silent"] as? [String])?.contains("n3") == true)
        #expect(freeze["recorded"] is String && freeze["journal"] is String)
        let spares = try #require(json["spares"] as? [[String: Any]])
        #expect(spares.map { $0["group"] as? String } == ["g1"], "\(run.out)")
        let spare = try #require(spares.first?["recorded"] as? Int)
        #expect(spare <= 0 && spares.first?["other"] as? Int == spare, "\(run.out)")
    }

    /// Checks the output of other commands while n3 is silent.
    private func checkOtherPages(_ scene: Scene) async throws {
        let node = try await scene.muster("node", "n3", "-o", "json").json()
        let removal = try #require(node["removal"] as? [String: Any])
        #expect(removal["phase"] as? String == "waiting")
        #expect(node["silent"] is Int && node["status"] as? String == "down", "\(node)")
        // A node that goes down gets a flap score of 1000. The score halves in ten minutes.
        let score = try #require(node["flapScore"] as? Int)
        #expect(score > 0 && score <= 1000 && node["damped"] as? Bool == false)
        let all = try await scene.muster("nodes", "-o", "json").json()["nodes"]
        let scores = (all as? [[String: Any]])?.map { $0["flapScore"] as? Int ?? -1 } ?? []
        #expect(scores.count == 3 && scores[0] == 0 && scores[1] == 0 && scores[2] > 0)
        let groups = try #require(node["groups"] as? [[String: Any]])
        #expect(groups.first?["lag"] as? Int == 0 && groups.first?["healthy"] as? Bool == false)
        #expect(groups.first?["committed"] as? String == "100", "\(groups)")
        let events = try #require(node["events"] as? [[String: Any]])
        #expect(events.count <= 10)
        let sentences = events.compactMap { $0["sentence"] as? String }
        for said in ["n3 is up", "n3 is suspected", "n3 is down", "n3 will be removed at"] {
            #expect(sentences.contains { $0.hasPrefix(said) }, "\(said): \(sentences)")
        }
        let wide = try await scene.muster("groups", "-o", "wide")
        #expect(wide.out.contains("stops the group: it needs each of n1 n2"), "\(wide.out)")
        let status = try await scene.muster("status")
        #expect(status.status == 3 && status.out.contains("member n3 is down"), "\(status.out)")
        #expect(
            status.out.contains(
                "group g1 has 2 of 3 voters healthy (unhealthy: n3); one more failure"),
            "\(status.out)")
        try checkExplanation(try await scene.muster("why", "n3", "--all").out)
    }

    /// Checks how `why` explains a silence: the last heartbeat, the leader's view, and the rules.
    private func checkExplanation(_ why: String) throws {
        #expect(why.contains("a person can postpone a removal"), "\(why)")
        let story = Chapter(why)
        #expect(
            try story.decision("event n3 is up") == [
                "fact n3 reports that it is up (events/P/N); source /test (claimed, not proved)",
                "event n3 is up (voter, start 1)",
            ])
        let suspected = try story.decision("event n3 is suspected")
        #expect(
            suspected.prefix(2) == [
                "timer the times of the last heartbeats",
                "evidence n3 was last heard LENGTH before",
            ], "\(suspected)")
        #expect(
            suspected.suffix(4) == [
                "event n3 is suspected, because it is silent",
                "rule a node that is silent for 1 lease is suspected (lease 5 s)",
                "event the last known entries of n3: g1 100",
                "rule Muster records the last known log entry of a silent node; if the node comes "
                    + "back with fewer entries, it must not vote",
            ], "\(suspected)")
        let down = try story.decision("event n3 is down")
        let seen =
            "evidence n1 led g1 in term 3, as it reported LENGTH before; entry 100 was committed; "
            + "n3 at entry 100, without contact for LENGTH"
        #expect(down.contains { $0.hasPrefix(seen) }, "\(down)")
        #expect(
            down.suffix(4) == [
                "event n3 is down, last heard TIME",
                "rule a node that is silent for 3 leases is down (lease 5 s)",
                "event n3 will be removed at TIME unless it returns",
                "rule a silent member is removed after the removal delay, if its leaders had no "
                    + "contact with it during the whole delay and a majority is healthy without it "
                    + "(removal-delay 10 m)",
            ], "\(down)")
    }

    @Test func `a silent node that its leader still reaches is shown as agentLost`() async throws {
        try await Scene.withFacts { scene in
            try await scene.running {
                try await scene.withHeartbeats([1, 2], without: [3], reaching: [3]) {
                    let run = try await scene.muster(
                        "configure", "--cluster", "orders", "--voters-min", "2", "--lease", "5s",
                        "--heartbeat-interval", "500ms", "--removal-delay", "10m",
                        "--observation-age-max", "20s")
                    try #require(run.status == 0, "\(run.out) \(run.err)")
                    try await eventually("the agent of n3 is lost") {
                        let removals = try await scene.muster("removals", "-o", "json").json()
                        let rows = removals["removals"] as? [[String: Any]]
                        return rows?.first?["phase"] as? String == "agentLost"
                    }
                    let text = try await scene.muster("removals").out
                    #expect(text.contains("only the agent is down"), "\(text)")
                }
            }
        }
    }

    @Test func `a member without any heartbeat is shown as unknown, and can be removed`()
        async throws
    {
        try await Scene.with { scene in
            try await scene.muster("topics", "create", "--partitions", "2")
            let view = Scene.event("groupObserved", Scene.report())
            try await scene.publish([Scene.nodeUp(1), Scene.nodeUp(2), view])
            try await scene.running {
                try await scene.withHeartbeats([1, 2], without: [], index: nil) {
                    try await scene.waitUntilDecided()
                    try await scene.prepare(
                        "configure", "--cluster", "orders", "--voters-min", "2", "--lease", "20m",
                        "--removal-delay", "2h", "--observation-age-max", "2h", "--change-limit",
                        "2h", "--timeout", "10m")
                }
                try await scene.publish([Scene.heartbeat(1), Scene.heartbeat(2), view, view])
                try await scene.waitUntilDecided()
                try await checkNeverHeard(scene)
                let removal = try await scene.muster("remove", "n3", "--no-wait")
                #expect(removal.status == 0, "\(removal.out)")
                let command = try await scene.command("removeMember")
                // The leader's view shows the effect before an agent reports an outcome.
                let without = Scene.event("groupObserved", Scene.report([1, 2], index: 8))
                try await scene.publish([without, without])
                let gone = try await scene.muster("wait", "--for", "node/n3=removed")
                #expect(gone.status == 0, "\(gone.out)")
                let why = try await scene.muster("why", command["id"] as? String ?? "").out
                #expect(why.contains("    outcome  observed after "), "\(why)")
            }
        }
    }

    private func checkNeverHeard(_ scene: Scene) async throws {
        let nodes = try await scene.muster("nodes").out
        #expect(nodes.contains(/n3 +member +unknown +- +voter +g1 +agentSilent/), "\(nodes)")
        let page = try await scene.muster("node", "n3")
        #expect(page.status == 0 && page.out.contains("unknown"), "\(page.out) \(page.err)")
        let why = try await scene.muster("why", "n3", "--all").out
        #expect(why.hasPrefix("n3 is member and has never sent a heartbeat, in g1\n"), "\(why)")
        let status = try await scene.muster("status").out
        #expect(
            status.contains(
                /member n3 has never sent a heartbeat\n(  .*\n)*  to do   start its agent/),
            "\(status)")
        #expect(status.contains(/orders +\w+ +acts +3 +3 +2\b/), "\(status)")
    }

    @Test func `a node that asks to leave but has to stay is listed with the reason`() async throws
    {
        try await Scene.withManager { scene in
            try await scene.muster("configure", "--voters-min", "3")
            let wish = #"{"cluster":"orders",\#(Scene.identity(3)),"reason":"retired"}"#
            try await scene.publish([Scene.event("nodeLeaving", wish)] + scene.beats)
            let why = "without n3, g1 has 2 voters, but it must keep 3"
            try await eventually("the removal is blocked") {
                let removals = try await scene.muster("removals").out
                return removals.contains(/n3 +leave +blocked +- +- .*without n3/)
            }
            let status = try await scene.muster("status")
            #expect(status.status == 3, "\(status.out)")
            let advised =
                why
                + "; start a new node, which can replace n3. When its agent runs, this finding shows the next step; to remove n3 nevertheless, run "
                + "`muster remove n3 --below-floor --reason \"…\"`"
            let said =
                "n3 asks to be removed, but is needed: "
                + advised.replacing("; ", with: "\n  to do   ")
            #expect(
                status.out.replacing(/\n  (risk|detail|since) .*/, with: "").contains(said),
                "\(status.out)")
            let story = try await scene.muster("why", "n3", "--all").out
            #expect(story.contains("; its removal is blocked: " + advised), "\(story)")
            #expect(story.contains("event    n3 cannot be removed: " + why), "\(story)")
        }
    }

    @Test func `status reports a missing manager as soon as a decision is due`() async throws {
        try await Scene.withManager { scene in
            let well = try await scene.muster("status")
            #expect(well.status == 0, "\(well.out)")
        }
        try await Scene.withFacts { scene in
            // If the nodes were down before the manager stops, no decision would become due.
            try await scene.runningWithHeartbeats {
                try await scene.waitUntilDecided()
                try await scene.muster(
                    "configure", "--cluster", "orders", "--lease", "4s", "--heartbeat-interval",
                    "1s")
            }
            // No manager runs, and no heartbeat arrives. A decision is due after the lease.
            try await eventually("status reports the missing manager") {
                let run = try await scene.muster("status")
                return run.status == 3 && run.out.contains("no manager makes decisions for orders")
            }
        }
    }

    @Test func `status warns if a group with one voter less would survive as many failures`()
        async throws
    {
        try await Scene.withManager { scene in
            let before = try await scene.muster("status").out
            #expect(!before.contains("which survive"), "\(before)")
            let four = Scene.event("groupObserved", Scene.report([1, 2, 3, 4], index: 8))
            try await scene.publish([Scene.nodeUp(4), four, four])
            try await eventually("the group has four voters") {
                try await scene.muster("status").out.contains(
                    "group g1 has 4 voters, which survive 1 failure, as 3 would")
            }
        }
    }

    @Test func `after the first view of a new leader, status ends with 0 but remove is refused`()
        async throws
    {
        try await Scene.withManager { scene in
            let view = Scene.event(
                "groupObserved",
                Scene.report().replacing(#""term":"3","leader""#, with: #""term":"4","leader""#))
            try await scene.publish([view])
            try await eventually("the new leader is seen") {
                let groups = try await scene.muster("groups", "-o", "json").json()
                let group = (groups["groups"] as? [[String: Any]])?.first
                let trouble = group?["unusable"] as? [String: Any]
                return trouble?["code"] as? String == "newTerm" && group?["spare"] == nil
            }
            let sentence = "n1 leads g1 since term 4 and has reported only once"
            let status = try await scene.muster.run(["status"])
            #expect(status.status == 0 && status.out.contains(sentence), "\(status.out)")
            #expect(!status.out.contains("lost"), "\(status.out)")
            let early = try await scene.muster.run(["remove", "n3", "--dry-run"])
            #expect(early.status == 6 && early.out.contains(sentence), "\(early.out) \(early.err)")

            try await scene.publish([view])
            try await eventually("n3 can be removed") {
                try await scene.muster.run(["remove", "n3", "--dry-run"]).status == 0
            }
        }
    }

    @Test func `why explains a group, a decision, and a node with the same name as a group`()
        async throws
    {
        try await Scene.withManager { scene in
            let group = try await scene.muster("why", "g1", "--all")
            #expect(group.status == 0, "\(group.err)")
            #expect(
                group.out.hasPrefix(
                    "g1 is led by n1 in term 3, voters n1 n2 n3 as of entry 7 of term 3"))
            #expect(group.out.contains("n1 leads g1 in term 3"), "\(group.out)")
            let named = try await scene.muster("why", "group/g1", "-o", "json").json()
            #expect(named["kind"] as? String == "group")
            let decision = try await scene.muster("why", "1", "-o", "json").json()
            #expect(decision["kind"] as? String == "decision" && decision["name"] as? String == "1")
            let all = try #require(decision["decisions"] as? [[String: Any]])
            #expect(all.count == 1 && all[0]["seq"] as? String == "1")
            let far = try await scene.muster("why", "4711")
            #expect(far.status == 5 && far.err.contains("the newest is"), "\(far.err)")
            try await scene.publish([
                Scene.nodeUp(4).replacingOccurrences(of: #""node":"n4""#, with: #""node":"g1""#)
            ])
            try await scene.muster("wait", "--for", "node/g1=up")
            let both = try await scene.muster("why", "g1", "--all")
            #expect(both.status == 64 && both.err.contains("node/g1 or group/g1"), "\(both.err)")
            #expect(try await scene.muster("why", "node/g1").out.contains("g1 is not a member"))
        }
    }

    @Test func `wait refuses invalid conditions with examples of valid ones`() async throws {
        try await Scene.withManager { scene in
            let wrong: [(wish: String, says: String)] = [
                ("n1=up", "node/NAME=WORD"), ("node/n1", "node/NAME=WORD"),
                ("node/n1=green", "joined, empty, known"), ("group/g1=up", "leader, healthy"),
                ("saga/n1=begun", "ended"), ("request/x=done", "answered, ended"),
                ("cluster/orders=well", "configured, thawed, quiet"), ("seq=0", "seq=41"),
                ("seq=-1", "seq=41"), ("node/a\u{1B}[31m=up", "U+001B"),
            ]
            for (wish, says) in wrong {
                let run = try await scene.muster("wait", "--for", wish)
                #expect(run.status == 64 && run.err.contains(says), "\(wish): \(run.err)")
                #expect(!run.err.contains("\u{1B}"), "\(wish)")
            }
            try await scene.muster("extend", "n1", "--id", "e1")
            let held = try await scene.muster(
                "wait", "--for", "node/n1=joined", "--for", "group/g1=healthy", "--for",
                "saga/n1=ended", "--for", "request/e1=ended", "--for", "cluster/orders=quiet",
                "--for", "seq=1")
            #expect(held.status == 0, "\(held.out)")
            let unknown = try await scene.muster(
                "wait", "--for", "saga/n9=ended", "--for", "group/g9=leader", "--timeout", "100ms")
            #expect(unknown.status == 8 && unknown.out.contains("unknown"), "\(unknown.out)")
        }
    }
}
