import Foundation
import MusterTesting
import Testing

/// The progress of a request, its outcome, and the proof of a refusal.
@Suite(.timeLimit(.minutes(30)))
struct RequestTests {
    /// Runs the body when n3 can be removed.
    private func withRemovable(_ body: (Scene) async throws -> Void) async throws {
        try await Scene.withManager { scene in
            try await eventually("n3 can be removed") {
                try await scene.muster("remove", "n3", "--dry-run").status == 0
            }
            try await body(scene)
        }
    }

    @Test func `a terminal shows a live line for each group, and a pipe only the outcome`()
        async throws
    {
        try await withRemovable { scene in
            let words = ["remove", "n3", "--id", "r1", "--timeout", "10m"]
            let terminal = try scene.terminal(words)
            try await terminal.until("sent to n1")
            #expect(terminal.out.contains("remove n3, 0 of 1 groups done"), "\(terminal.out)")
            #expect(terminal.out.contains("g1  removing the member: sent to n1"))
            #expect(terminal.out.contains("\u{1B}[1m"), "a terminal has colours")
            try await scene.carryOut(seeing: [1, 2], index: 8)
            try await eventually("n3 is told to stop") {
                try await scene.outstanding().contains { $0["action"] as? String == "stopMember" }
            }
            try await scene.carryOut(seeing: [1, 2], index: 8)
            let end = try await terminal.end()
            #expect(end.status == 0, "\(end.out)")
            #expect(end.out.contains("remove n3: done after"), "\(end.out)")
            #expect(end.out.contains("n3 was removed (request)"), "\(end.out)")
            #expect(!end.out.contains("the member is removed"), "finished steps are not printed")
            let pipe = try await scene.muster("remove", "n3", "--id", "r1")
            #expect(pipe.status == 0 && pipe.out.contains("remove n3: done"), "\(pipe.out)")
            #expect(!pipe.err.contains("\r") && !pipe.err.contains("\u{1B}"), "\(pipe.err)")
            try await checkRemoved(scene)
        }
    }

    /// Checks requests for the removed node, and how `why` explains the removal.
    private func checkRemoved(_ scene: Scene) async throws {
        let again = try await scene.muster("remove", "n3")
        #expect(again.status == 6 && again.out.contains("n3 is not a member"), "\(again.out)")
        let back = try await scene.muster("add", "n3", "--dry-run").out
        #expect(back.contains("n3 has data from before its removal"), "\(back)")
        let extend = try await scene.muster("extend", "n3")
        #expect(extend.status == 6 && extend.out.contains("refused (nothingToCancel)"))
        let joined = try await scene.muster("wait", "--for", "node/n3=removed", "--timeout", "1s")
        #expect(joined.status == 0, "\(joined.out)")
        let why = try await scene.muster("why", "n3", "--all").out
        for said in [
            "requests: remove n3", "proof    g1: removeVoter n3, now 3 of 3 healthy (2 needed)",
            "command  removeMember n3 in g1, by n1", "outcome  the agent reported success after",
            "a voter is removed only if a majority of the other voters is healthy",
            "n3 was removed (request)",
        ] {
            #expect(why.contains(said), "\(said): \(why)")
        }
        // The short id of a command, as sentences print it: the number of its decision, and its
        // index there.
        let found = try #require(why.firstMatch(of: /removeMember n3 in g1, by n1 \((\d+:\d+):/))
        let place = String(found.output.1)
        let command = try await scene.muster("why", place).out
        #expect(command.hasPrefix("command \(place) of orders"), "\(command)")
        #expect(command.contains("outcome  the agent reported success after"), "\(command)")
        let request = try await scene.muster("why", "r1").out
        #expect(request.contains("request r1 is accepted"), "\(request)")
        let none = try await scene.muster("why", "\(place)9")
        #expect(none.status == 5 && none.err.contains("has no command"), "\(none.err)")
    }

    @Test func `add, promote and replace are refused while the node is being removed`() async throws
    {
        try await withRemovable { scene in
            let removal = try await scene.muster("remove", "n3", "--no-wait")
            #expect(removal.status == 0, "\(removal.err)")
            try await eventually("the removal begins") {
                try await scene.muster("node", "n3").out.contains("removing")
            }
            for words in [["add", "n3"], ["promote", "n3"], ["replace", "n3"]] {
                let run = try await scene.muster.run(words)
                #expect(run.status == 6, "\(words): \(run.out)")
                let busy = /busy\): n3 is being removed \(since [\d:]{8} UTC, requested by lia\)\n/
                #expect(run.out.contains(busy), "\(run.out)")
            }
        }
    }

    @Test func `a request for a removal in progress joins it, and says who requested it first`()
        async throws
    {
        try await withRemovable { scene in
            try await scene.muster("remove", "n3", "--id", "r1", "--no-wait")
            try await eventually("the removal begins") {
                try await scene.muster("node", "n3").out.contains("removing")
            }
            let first = #"n3 is being removed \(since \d\d:\d\d:\d\d UTC, requested by lia\)"#
            let joins = try Regex(first + "; this request waits for the end of the same change\n")
            let dry = try await scene.muster("remove", "n3", "--as", "bo", "--dry-run")
            #expect(dry.status == 0 && dry.out.contains(joins), "\(dry.out)")
            // The flags of the new request take effect at once. The request waits for the end of
            // the same removal.
            var waiting: [Running] = []
            for (id, flag) in [("r2", "--held"), ("r3", "--below-floor")] {
                waiting.append(
                    try scene.muster.start(
                        "remove", "n3", "--as", "bo", "--id", id, flag, "--reason", "x",
                        "--timeout", "10m"))
                var story = ""
                try await eventually("request \(id) is accepted") {
                    story = try await scene.muster("why", "n3", "--all").out
                    return story.contains("request \(id) is accepted")
                }
                let answer = try Chapter(story).decision("event request \(id) is accepted")
                let line =
                    /^joins n3 is being removed \(since .* lia\); this request waits for the end/
                #expect(answer.contains { $0.contains(line) }, "\(answer)")
            }
            let terminal = try scene.terminal(
                ["remove", "n3", "--as", "bo", "--id", "r4", "--timeout", "10m"])
            try await terminal.until(" UTC, requested by lia")
            let said = "request r4 is accepted; the change of n3 will answer it"
            #expect(try await scene.muster("log").out.contains(said))
            try await carryOutRemoval(scene)
            let end = try await terminal.end()
            #expect(end.status == 0 && end.out.contains("remove n3: done after"), "\(end.out)")
            for run in waiting {
                let end = try await run.end()
                #expect(end.status == 0 && end.out.contains(joins), "\(end.out)")
            }
            for id in ["r1", "r2", "r3"] {
                let run = try await scene.muster("remove", "n3", "--id", id)
                #expect(run.status == 0, "\(id): \(run.out)")
            }
        }
    }

    private func carryOutRemoval(_ scene: Scene) async throws {
        try await scene.carryOut(seeing: [1, 2], index: 8)
        _ = try await scene.command("stopMember")
        try await scene.carryOut(seeing: [1, 2], index: 8)
    }

    @Test func `NO_COLOR turns colours off, and TERM=dumb also turns live lines off`() async throws
    {
        try await withRemovable { scene in
            try await scene.muster("remove", "n3", "--id", "r1", "--no-wait")
            _ = try await scene.command("removeMember")
            let plain = try scene.terminal(
                ["remove", "n3", "--id", "r1", "--timeout", "1s"], environment: ["NO_COLOR": "1"])
            let end = try await plain.end()
            #expect(end.status == 8, "\(end.out)")
            #expect(end.out.contains("sent to n1") && !end.out.contains("\u{1B}[1m"))
            let dumb = try scene.terminal(
                ["wait", "--for", "change/n3=ended", "--timeout", "500ms"],
                environment: ["TERM": "dumb"])
            let said = try await dumb.end()
            #expect(said.status == 8 && !said.out.contains("\u{1B}"), "\(said.out)")
        }
    }

    @Test func `a request that times out shows the current step in the group`() async throws {
        try await withRemovable { scene in
            try await scene.muster("remove", "n3", "--id", "r1", "--no-wait")
            _ = try await scene.command("removeMember")
            let run = try await scene.muster(
                "remove", "n3", "--id", "r1", "--timeout", "1s", "-o", "json")
            #expect(run.status == 8 && !run.err.contains("\u{1B}"), "\(run.err)")
            let json = try run.json()
            #expect(json["outcome"] as? String == "accepted")
            let steps = try #require(json["steps"] as? [[String: Any]])
            let step = try #require(steps.first, "\(run.out)")
            #expect(steps.count == 1 && step["group"] as? String == "g1")
            #expect(step["step"] as? String == "remove")
            #expect(step["executor"] as? String == "n1")
            let id = try #require(step["command"] as? String)
            let why = try await scene.muster("why", id)
            #expect(why.status == 0 && why.out.contains("lia requests: remove n3"), "\(why.out)")
            #expect(why.out.contains("command  removeMember n3 in g1"), "\(why.out)")
            let busy = try await scene.muster("add", "n3", "--role", "replica")
            #expect(busy.status == 6 && busy.out.contains("refused"), "\(busy.out)")
            #expect(busy.out.contains("(busy): n3 is being removed (since "), "\(busy.out)")
            let cut = String(id.dropLast()) + (id.hasSuffix("0") ? "1" : "0")
            let wrong = try await scene.muster("why", cut)
            #expect(wrong.status == 5 && wrong.err.contains("has no command"), "\(wrong.err)")
        }
    }

    @Test func `a refused removal shows its proof, its rule and an alternative`() async throws {
        try await withRemovable { scene in
            try await scene.muster("configure", "--voters-min", "3")
            for words in [["remove", "n3"], ["remove", "n3", "--dry-run"]] {
                let run = try await scene.muster.run(words)
                #expect(run.status == 6, "\(run.out)")
                for said in [
                    "remove n3: refused (floor): without n3, g1 has 2 voters, but it must keep 3",
                    "3 of 3 ok", "2 of 2 ok", "no voter may fail",
                    "seen: g1 led by n1 in term 3, members as of entry 7",
                    "rule: a group must keep the minimum number of voters of the policy, and a "
                        + "majority of its target size (voters-min 3)",
                    #"muster remove n3 --below-floor --reason "…""#,
                ] {
                    #expect(run.out.contains(said), "\(said): \(run.out)")
                }
            }
            let why = try await scene.muster("why", "n3", "--all").out
            let sentence = "without n3, g1 has 2 voters, but it must keep 3"
            let block = try Chapter(why).decision("event request ID was refused")
            #expect(
                block.first
                    == "request lia requests: remove n3 (requests/P/N); source /muster/cli (claimed, not proved)",
                "\(block)")
            #expect(block.contains("evidence n3 was last heard LENGTH before"), "\(block)")
            #expect(
                block.suffix(3) == [
                    "proof g1: removeVoter n3, now 3 of 3 healthy (2 needed): n1 n2 n3, after 2 of "
                        + "2 (2 needed), at least 3 must remain; refused (floor): \(sentence); based on "
                        + "the view of n1 in term 3, members as of entry 7, LENGTH old",
                    "event request ID was refused: \(sentence) [floor]",
                    "rule a group must keep the minimum number of voters of the policy, and a "
                        + "majority of its target size (voters-min 3); rule 4.3",
                ], "\(block)")
            // `why` with the decision's number shows the same, and every considered node.
            let answer = try await scene.muster("remove", "n3", "-o", "json").json()
            let number = try #require(answer["seq"] as? String)
            let alone = Chapter(try await scene.muster("why", number).out)
            let refused = try alone.decision("event request ID was refused")
            #expect(refused.suffix(3) == block.suffix(3), "\(refused)")
            for node in ["n1", "n2", "n3"] {
                #expect(refused.contains("evidence \(node) was last heard LENGTH before"))
            }
            let forced = try await scene.muster("remove", "n3", "--below-floor", "--dry-run")
            #expect(forced.status == 0 && forced.out.contains("possible"), "\(forced.out)")
            for warned in [
                "on request, g1 keeps 2 voters, fewer than the required 3",
                "g1 will have 2 voters, which survive no failure, as 1 would",
            ] {
                #expect(forced.out.contains(warned), "\(warned): \(forced.out)")
            }
        }
    }

    @Test func `a removal refused by the floor names a node that could replace the voter`()
        async throws
    {
        try await withRemovable { scene in
            try await scene.muster("configure", "--voters-min", "3")
            let alone = try await scene.muster("remove", "n3").out
            #expect(
                alone.contains("first start and add another node, which can replace"), "\(alone)")
            let node = Scene.nodeUp(4).replacing(#""node":"n4""#, with: #""node":"n 4""#)
            try await scene.publish([node] + scene.beats)
            try await scene.muster("wait", "--for", "node/n 4=up")
            for words in [["remove", "n3"], ["remove", "n3", "--dry-run"]] {
                let run = try await scene.muster.run(words)
                let line = "\nto replace n3 by n 4, run `muster replace n3 --with 'n 4'`; to do it "
                #expect(run.status == 6 && run.out.contains(line), "\(run.out)")
            }
        }
    }

    @Test func `refused requests name the unknown node, group, cluster or option`() async throws {
        try await Scene.withManager { scene in
            let onNodes = ["add", "remove", "cancel", "extend", "promote", "demote", "replace"]
            for word in onNodes {
                let node = try await scene.muster(word, "n9")
                #expect(node.status == 5 && node.out.contains("there is no node n9"), "\(node.out)")
                let cluster = try await scene.muster(word, "n1", "--cluster", "other")
                #expect(cluster.status == 5 && cluster.err.contains("no cluster \"other\""))
                let flag = try await scene.muster(word, "n1", "--below-flor")
                #expect(flag.status == 64 && flag.err.contains("--below-flor"), "\(flag.err)")
            }
            let near = try await scene.muster("remove", "N3")
            #expect(near.status == 5 && near.out.contains("did you mean n3?"), "\(near.out)")
            let member = try await scene.muster("add", "n1")
            #expect(member.status == 0 && member.out.contains("voter: done, it was so already"))
            #expect(try await scene.outstanding().isEmpty, "adding a member issues no command")
            let refused = try await scene.muster("why", "n9", "--all")
            #expect(refused.status == 0, "why finds the refused request: \(refused.err)")
            #expect(
                refused.out.contains("requests: remove n9") && refused.out.contains("unknownNode"))
            #expect(try await scene.muster("why", "n8", "--all").status == 5)
            for words in [["transfer", "g1", "n9"], ["transfer", "g9", "n1"]] {
                let run = try await scene.muster.run(words)
                #expect(run.status == 5 && run.out.contains("there is no"), "\(run.out)")
            }
            let flag = try await scene.muster("remove", "n3", "--below-flor")
            #expect(flag.err.contains("--below-floor"), "\(flag.err)")
        }
    }

    @Test func `add refuses a node whose engine belongs to another cluster`() async throws {
        try await Scene.withManager { scene in
            func up(_ number: Int, _ engine: String) -> String {
                Scene.nodeUp(number).replacingOccurrences(
                    of: #""blank":false"#,
                    with: #""blank":false,"engine":{"cluster":"\#(engine)","recoveryEpoch":"1"}"#)
            }
            try await scene.publish([up(4, "ours"), up(5, "theirs")])
            try await scene.waitUntilDecided()
            let run = try await scene.muster("add", "n5", "--wipe", Scene.stores[4])
            #expect(run.status == 6 && run.out.contains("refused (foreign)"), "\(run.out)")
            let node = try await scene.muster("node", "n5")
            #expect(node.status == 0 && node.out.contains("foreign"), "\(node.out)")
            #expect(
                try await scene.outstanding().isEmpty,
                "no command is issued, so the disk stays unchanged")
        }
    }
}
