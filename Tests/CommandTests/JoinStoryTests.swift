import Foundation
import MusterTesting
import Testing

/// The steps of a join, as `node`, the live lines, `status` and `why` show them, and a removal that
/// stalls.
@Suite(.timeLimit(.minutes(30)))
struct JoinStoryTests {
    /// The step of n4's change in g1, from `muster node`.
    private func step(_ scene: Scene) async throws -> [String: Any] {
        let change = try await scene.muster("node", "n4", "-o", "json").json()["saga"]
        let steps = (change as? [String: Any])?["steps"] as? [[String: Any]]
        return steps?.first ?? [:]
    }

    private func waitForStep(
        _ name: String, _ phase: String, _ scene: Scene, telling lines: [String] = []
    ) async throws -> [String: Any] {
        var found: [String: Any] = [:]
        try await eventually("the step \(name) is \(phase)") {
            if !lines.isEmpty { try await scene.publish(lines) }
            found = try await step(scene)
            return found["step"] as? String == name && found["phase"] as? String == phase
        }
        return found
    }

    @Test func `a repeated add with the same id shows every step of the join`() async throws {
        try await Scene.withManager { scene in
            try await scene.muster("configure", "--stabilization", "1s", "--trust-delay", "1s")
            try await scene.publish([Scene.nodeUp(4)])
            try await scene.muster("wait", "--for", "node/n4=up")
            let asked = try await scene.muster("add", "n4", "--id", "a1", "--no-wait")
            #expect(asked.status == 0, "\(asked.err)")
            let terminal = try scene.terminal(["add", "n4", "--id", "a1", "--timeout", "10m"])
            try await start(scene, terminal)
            try await catchUp(scene, terminal)
            try await promote(scene, terminal)
            let end = try await terminal.end()
            #expect(end.status == 0 && end.out.contains("add n4 as voter: done"), "\(end.out)")
            try await checkExplanation(scene)
        }
    }

    @Test func `no sentence calls a member of an engine without learners a learner`() async throws {
        try await Scene.withManager { scene in
            let nodes = (1...4).map {
                Scene.nodeUp($0)
                    .replacing(#""groupsVersion":"1""#, with: #""groupsVersion":"2""#)
                    .replacing(#""capabilities":{}"#, with: #""capabilities":{"learnersMax":0}"#)
            }
            try await scene.publish(nodes)
            try await scene.muster("wait", "--for", "node/n4=up")
            try await scene.muster("add", "n4", "--no-wait")
            try await scene.say("commandSucceeded", of: scene.command("startMember"))
            try await scene.say("commandSucceeded", of: scene.command("addMember"))
            try await eventually("n4 has joined") {
                try await scene.publish([
                    Scene.event("groupObserved", Scene.report([1, 2, 3, 4], index: 8))
                ])
                let wait = ["wait", "--for", "node/n4=joined", "--timeout", "1s"]
                return try await scene.muster.run(wait).status == 0
            }
            let story = Chapter(try await scene.muster("why", "n4", "--all").out)
            let added = try story.decision("command addMember")
            #expect(added.contains("command addMember n4 as voter in g1, by n1 (COMMAND)"))
            #expect(added.contains { $0.contains("rule the engine has no learners") }, "\(added)")
            let done = try story.decision("event n4 in g1: it is a member")
            #expect(!done.joined().contains("learner"), "\(done)")
        }
    }

    @Test func `a live line says that a damped node is not promoted`() async throws {
        try await Scene.withManager { scene in
            try await scene.muster(
                "configure", "--stabilization", "1s", "--trust-delay", "1s",
                "--heartbeat-interval", "100ms")
            try await scene.publish([Scene.nodeUp(4)])
            let down = #"{"cluster":"orders","node":"n4","observer":"n1","reason":"no ping"}"#
            // The score decreases with time, so a slow machine needs more rounds.
            try await eventually("n4 is damped") {
                try await waitForLiveness("up", scene, telling: Scene.heartbeat(4))
                try await waitForLiveness(
                    "suspect", scene, telling: Scene.event("nodeReportedDown", down))
                let node = try await scene.muster("node", "n4", "-o", "json").json()
                return node["damped"] as? Bool == true
            }
            try await waitForLiveness("up", scene, telling: Scene.heartbeat(4))
            try await scene.muster("add", "n4", "--id", "a1", "--no-wait")
            let terminal = try scene.terminal(["add", "n4", "--id", "a1", "--timeout", "10m"])
            try await start(scene, terminal)
            try await catchUp(scene, terminal)
            let level = Scene.event("groupObserved", Scene.report(learners: [4: 100], index: 8))
            _ = try await waitForStep("promote", "ready", scene, telling: [level])
            try await terminal.until("promoting to voter: waits, n4 has lost contact")
            let page = try await scene.muster("node", "n4").out
            let row =
                /g1 +promote +ready .* n4 has lost contact too often \(score \d+\); it counts.* \[damped\]/
            #expect(page.contains(row), "\(page)")
            terminal.signal(SIGTERM)
            _ = try await terminal.end()
        }
    }

    private func waitForLiveness(_ liveness: String, _ scene: Scene, telling line: String)
        async throws
    {
        try await eventually("n4 is \(liveness)") {
            try await scene.publish([line])
            let node = try await scene.muster("node", "n4", "-o", "json").json()
            return node["status"] as? String == liveness
        }
    }

    private func start(_ scene: Scene, _ terminal: Running) async throws {
        let first = try await waitForStep("start", "issued", scene)
        #expect(first["group"] as? String == "g1" && first["executor"] as? String == "n4")
        #expect(first["attempt"] as? Int == 1 && first["command"] is String, "\(first)")
        let page = try await scene.muster("node", "n4", "-o", "json").json()
        let change = try #require(page["saga"] as? [String: Any])
        #expect(page["membership"] as? String == "joining")
        #expect(change["kind"] as? String == "join" && change["principal"] as? String == "lia")
        #expect(change["phase"] as? String == "active" && change["reason"] as? String == "request")
        try await terminal.until("g1  starting the server: sent to n4")
        #expect(terminal.out.contains("join n4, 0 of 1 groups done"), "\(terminal.out)")
        try await scene.say("commandSucceeded", of: scene.command("startMember"))
        let second = try await waitForStep("learner", "issued", scene)
        #expect(second["executor"] as? String == "n1", "\(second)")
        try await terminal.until("adding to the group: sent to n1")
    }

    private func catchUp(_ scene: Scene, _ terminal: Running) async throws {
        try await scene.say("commandSucceeded", of: scene.command("addMember"))
        let behind = Scene.event("groupObserved", Scene.report(learners: [4: 40], index: 8))
        var waits = try await waitForStep("catchUp", "ready", scene, telling: [behind])
        try await eventually("the step says what it waits for") {
            waits = try await step(scene)
            return waits["waitsFor"] != nil
        }
        let refusal = try #require(waits["waitsFor"] as? [String: Any])
        #expect(refusal["code"] as? String == "notCaughtUp")
        let sentence =
            "n4 has not kept up with g1 for long enough (0 ms of 1 s); it has entry 40, "
            + "and entry 100 is committed"
        #expect(refusal["sentence"] as? String == sentence)
        try await terminal.until("catching up: waits, n4 has entry 40")
        try await eventually("the page shows how far n4 is behind") {
            try await scene.publish([behind])
            let page = try await scene.muster("node", "n4").out
            return page.contains(/\ng1 +learner +no +- +- +60 +0 ms/)
        }
        let wide = try await scene.muster("groups", "-o", "json").json()["groups"]
        let group = try #require((wide as? [[String: Any]])?.first)
        #expect(group["learners"] as? [String] == ["n4"] && group["version"] as? String == "3.8")
        #expect(group["closed"] as? Bool == false, "the change was observed: \(group)")
    }

    private func promote(_ scene: Scene, _ terminal: Running) async throws {
        let level = Scene.event("groupObserved", Scene.report(learners: [4: 100], index: 8))
        _ = try await waitForStep("promote", "issued", scene, telling: [level])
        let command = try await scene.command("promoteMember")
        let id = try #require(command["id"] as? String)
        try await scene.say("commandOutcomeUnknown", of: command)
        _ = try await waitForStep("promote", "inDoubt", scene)
        try await terminal.until(
            "promoting to voter: outcome unknown, waiting for an observation")
        let status = try await scene.muster("status")
        #expect(status.status == 3, "\(status.out)")
        #expect(
            status.out.contains(
                "the join of n4 in g1: the outcome of command \(id) is unknown; g1 is not changed "
                    + "until it is known"), "\(status.out)")
        let voters = Scene.event("groupObserved", Scene.report([1, 2, 3, 4], index: 9))
        try await eventually("n4 has joined") {
            try await scene.publish([voters])
            return try await scene.muster(
                "wait", "--for", "node/n4=joined", "--timeout", "1s"
            ).status == 0
        }
    }

    /// Checks how `why` explains the join afterwards.
    private func checkExplanation(_ scene: Scene) async throws {
        let page = try await scene.muster("node", "n4", "-o", "json").json()
        let events = try #require(page["events"] as? [[String: Any]])
        let names = events.compactMap { $0["event"] as? String }
        #expect(names.count == 10 && names.contains("nodeJoined"), "the last ten: \(names)")
        let story = Chapter(try await scene.muster("why", "n4", "--all").out)
        let view = "based on the view of n1 in term 3, members as of entry 8, LENGTH old"
        #expect(
            try story.decision("command promoteMember") == [
                "timer the progress of the change of n4 in g1",
                "evidence n4 was last heard LENGTH before",
                "evidence n1 led g1 in term 3, as it reported LENGTH before; entry 100 was "
                    + "committed; n4 (learner) at entry 100, in contact, caught up for LENGTH",
                "proof g1: promote n4, now 3 of 3 healthy (2 needed): n1 n2 n3, after 4 of 4 (3 "
                    + "needed), at least 2 must remain; allowed; g1 will have 4 voters, which "
                    + "survive 1 failure, as 3 would; \(view)",
                "command promoteMember n4 in g1, by n1 (COMMAND)",
                "rule a learner is promoted if it has caught up, and if a majority of the larger "
                    + "group is healthy without it (stabilization 1 s)",
                "outcome unknown after LENGTH; Muster observes the group and does not repeat the "
                    + "command (decision N), observed after LENGTH (decision N)",
            ])
        let refused = try story.decision("event n4 cannot take part")
        #expect(
            refused.suffix(2) == [
                "event n4 cannot take part: n4 is not in the list of nodes that may "
                    + "join; it joins only by request [notListed]",
                "rule only listed nodes join automatically (join-policy listed); rule 1.7",
            ], "\(refused)")
        #expect(
            try story.decision("fact n4 carried out").first
                == "fact n4 carried out command COMMAND (events/P/N); source /test (claimed, not proved)"
        )
        #expect(
            try story.decision("command addMember").suffix(3) == [
                "command addMember n4 as learner in g1, by n1 (COMMAND)",
                "rule a new member is a learner first; learners do not count for majorities "
                    + "(learners-max 16)",
                "outcome the agent reported success after LENGTH (decision N)",
            ])
        let request = try story.decision("event the join of n4 starts")
        #expect(
            request.first
                == "request lia requests: add n4 as voter (requests/P/N); source /muster/cli (claimed, not proved)",
            "\(request)")
        #expect(
            try story.decision("event n4 in g1: the change waits").suffix(2) == [
                "event n4 in g1: the change waits: n4 has not kept up with g1 for long enough "
                    + "(LENGTH of 1 s); it has entry 40, and entry 100 is committed [notCaughtUp]",
                "rule a learner has caught up if it had the entries of the previous view in every "
                    + "view during this time (stabilization 1 s); rule 4.4",
            ])
    }

    @Test func `a change stalls if an agent refuses its command for good, and retry completes it`()
        async throws
    {
        try await Scene.withManager { scene in
            try await eventually("n3 can be removed") {
                try await scene.muster("remove", "n3", "--dry-run").status == 0
            }
            try await scene.muster("remove", "n3", "--id", "r1", "--no-wait")
            let command = try await scene.command("removeMember")
            let id = try #require(command["id"] as? String)
            let terminal = try scene.terminal(["remove", "n3", "--id", "r1", "--timeout", "10m"])
            try await terminal.until("sent to n1")
            try await scene.say(
                "commandFailed", of: command,
                #","detail":"no space left","code":"rejected","retryable":false"#)
            let why = "the command to remove n3 was rejected"
            // The waiting command ends with the reason at once. The change stays, and is retried
            // later.
            let end = try await terminal.end()
            #expect(end.status == 6, "\(end.out)")
            #expect(
                end.out.contains(
                    "remove n3: accepted, but failed (commandRejected): "
                        + "the command to remove n3 was rejected"), "\(end.out)")
            #expect(
                end.out.contains(#"the command is not repeated, "no space left""#), "\(end.out)")
            try await checkStalled(scene, why, id)
            let retry = try scene.terminal(["retry", "n3", "--timeout", "10m"])
            try await carryOutRemoval(scene)
            let done = try await retry.end()
            #expect(done.status == 0, "\(done.out)")
            #expect(done.out.contains("retry the stalled change of n3: done"), "\(done.out)")
            let page = try await scene.muster("node", "n3", "-o", "json").json()
            let tombstone = try #require(page["tombstone"] as? [String: Any], "\(page)")
            #expect(tombstone["reason"] as? String == "request")
        }
    }

    @Test func `a step that fails again and again is a problem with its last reason`() async throws
    {
        try await Scene.withManager { scene in
            try await eventually("n3 can be removed") {
                try await scene.muster("remove", "n3", "--dry-run").status == 0
            }
            try await scene.muster("remove", "n3", "--no-wait")
            var last = ""
            for number in 1...3 {
                var next: [String: Any]?
                try await eventually("attempt \(number)") {
                    try await scene.publish(scene.beats)
                    next = try await scene.outstanding().first {
                        $0["action"] as? String == "removeMember" && $0["id"] as? String != last
                    }
                    return next != nil
                }
                let command = try #require(next)
                last = try #require(command["id"] as? String)
                try await scene.say(
                    "commandFailed", of: command,
                    #","detail":"reason \#(number)","code":"failed","retryable":true"#)
            }
            try await eventually("status has the failures and the last reason") {
                let status = try await scene.muster("status").out
                return status.contains("has failed 3 times")
                    && status.contains("the agent said: reason 3")
            }
        }
    }

    private func carryOutRemoval(_ scene: Scene) async throws {
        _ = try await scene.command("removeMember")
        try await scene.carryOut(seeing: [1, 2], index: 8)
        _ = try await scene.command("stopMember")
        try await scene.carryOut(seeing: [1, 2], index: 8)
    }

    private func checkStalled(_ scene: Scene, _ why: String, _ id: String) async throws {
        let status = try await scene.muster("status", "-o", "json")
        #expect(status.status == 3)
        let cluster = try #require((try status.json()["clusters"] as? [[String: Any]])?.first)
        #expect(cluster["stalled"] as? [String] == ["n3"], "\(cluster)")
        #expect(cluster["health"] as? String == "troubled")
        #expect(status.out.contains("the removal of n3 is stalled: \(why)"), "\(status.out)")
        let removals = try await scene.muster("removals", "-o", "json").json()["removals"]
        let removal = try #require((removals as? [[String: Any]])?.first)
        #expect(removal["phase"] as? String == "stalled" && removal["retry"] is String)
        #expect((removal["blocked"] as? [String: Any])?["sentence"] as? String == why)
        let page = try await scene.muster("node", "n3").out
        #expect(page.contains(/phase +stalled\n/) && page.contains(/next attempt +in\b/), "\(page)")
        #expect(page.contains(/trouble +the command to remove n3 was rejected/), "\(page)")
        #expect(page.contains(/g1 +remove +failed\b/), "\(page)")
        let past = try await scene.muster("at", "now", "--time-format", "iso").out
        #expect(past.contains(/n3 +remove +- +request +lia +\S+ +stalled +the command/), "\(past)")
        let chain = Chapter(try await scene.muster("why", id).out)
        #expect(
            try chain.decision("command removeMember").suffix(3) == [
                "command removeMember n3 in g1, by n1 (COMMAND)",
                "rule a voter is removed only if a majority of the other voters is healthy and "
                    + "enough voters remain (voters-min 2)",
                "outcome failed (the engine rejected the command; the command is not repeated) "
                    + "after LENGTH (decision N)",
            ])
        let story = Chapter(try await scene.muster("why", "n3", "--all").out)
        let block = try story.decision("event n3: the change is stalled")
        for said in [
            "event n3: the change is stalled until TIME: \(why) [commandRejected]",
            "rule a stalled change keeps its completed steps; it is tried again when the node "
                + "restarts, or after this time (stall-retry 10 m)",
        ] {
            #expect(block.contains(said), "\(block)")
        }
    }
}
