import Foundation
import MusterTesting
import Testing

/// The answers that operators read most: `status`, `why`, and the outcome of requests.
@Suite(.timeLimit(.minutes(30)))
struct AnswerTests {
    @Test func `status shows its time, no waiting inputs, and the number of quarantined inputs`()
        async throws
    {
        try await Scene.withManager { scene in
            // Inputs that are decided, or that contain nothing new, do not count as waiting.
            try await scene.muster("extend", "n1")
            try await scene.publish([Scene.event("groupObserved", Scene.report())])
            try await scene.waitUntilDecided()
            let before = try await scene.muster("status", "-o", "json").json()
            #expect(before["asOf"] is String && before["lastDecision"] is String, "\(before)")
            #expect(before["quarantined"] as? Int == 0 && before["quarantine"] == nil)
            try await scene.appendEvent(Array(#"{"broken"#.utf8))
            try await eventually("the broken input is in quarantine") {
                try await !scene.muster("quarantine", "list", "-o", "name").out.isEmpty
            }
            let status = try await scene.muster("status").out
            #expect(
                status.contains(/\nas of +(now|.* ago)\nlast decision +(now|.* ago)\n/), "\(status)"
            )
            let said = /\nquarantine +1 input could not be read; `muster quarantine list`/
            #expect(status.contains(said), "\(status)")
        }
    }

    @Test func `a group with fewer voters than the policy requires is degraded`() async throws {
        try await Scene.withManager { scene in
            try await scene.muster("configure", "--voters-min", "3")
            // The configuration shrinks without Muster, and `adopt` accepts two voters.
            let two = Scene.event("groupObserved", Scene.report([1, 2], index: 8))
            try await scene.publish([two, two])
            try await scene.waitUntilDecided()
            try await scene.muster("adopt")
            var found: [String: Any] = [:]
            try await eventually("the cluster is degraded") {
                try await scene.publish([Scene.heartbeat(1), Scene.heartbeat(2), two])
                let json = try await scene.muster("status", "-o", "json").json()
                found = (json["clusters"] as? [[String: Any]])?.first ?? [:]
                return found["health"] as? String == "degraded"
            }
            #expect(found["degraded"] as? [String] == ["g1"], "\(found)")
            let status = try await scene.muster("status").out
            #expect(status.contains("it has 2 voters and should have 3"), "\(status)")
        }
    }

    @Test func `why begins with the reason of a removal, and --all shows older decisions`()
        async throws
    {
        try await Scene.withManager { scene in
            try await eventually("n3 can be removed") {
                try await scene.muster("remove", "n3", "--dry-run").status == 0
            }
            try await scene.muster("configure", "--voters-min", "3")
            try await scene.muster(
                "remove", "n3", "--below-floor", "--reason", "broken disk", "--no-wait")
            _ = try await scene.command("removeMember")
            try await scene.carryOut(seeing: [1, 2], index: 8)
            _ = try await scene.command("stopMember")
            try await scene.carryOut(seeing: [1, 2], index: 8)
            try await scene.muster("wait", "--for", "node/n3=removed")
            try await eventually("the cluster is degraded, and status ends with 0") {
                let status = try await scene.muster("status", "-o", "json")
                let cluster = (try status.json()["clusters"] as? [[String: Any]])?.first
                return status.status == 0 && cluster?["health"] as? String == "degraded"
            }
            let why = try await scene.muster("why", "n3")
            let first =
                /^n3 was removed at 20\S+Z by lia \(claimed by .+\): "broken disk"(; its agent still runs)?\n/
            #expect(why.out.contains(first), "\(why.out)")
            #expect(why.lines.count < 20, "the output is too long: \(why.out)")
            #expect(why.out.contains("n3 was removed from g1"), "\(why.out)")
            #expect(
                why.out.contains("`muster why n3 --all`"), "\(why.out)")
            let all = try await scene.muster("why", "n3", "--all").out
            let begin = try #require(all.firstRange(of: "event    n3 is up"), "\(all)")
            let end = try #require(all.firstRange(of: "n3 was removed (request)"))
            #expect(begin.lowerBound < end.lowerBound, "oldest first: \(all)")
            let json = try await scene.muster("why", "n3", "-o", "json").json()
            #expect((json["answer"] as? String)?.hasPrefix("n3 was removed at ") == true)
            let story = try #require(json["story"] as? [String])
            #expect(
                story.contains { $0.contains("event    n3 is up") },
                "the story contains the oldest decision")
        }
    }

    @Test func `a request interrupted by SIGINT explains how to follow or cancel its change`()
        async throws
    {
        try await Scene.withManager { scene in
            try await eventually("n3 can be removed") {
                try await scene.muster("remove", "n3", "--dry-run").status == 0
            }
            let run = try scene.muster.start("remove", "n3", "--id", "r 1", "--timeout", "10m")
            _ = try await scene.command("removeMember")
            run.signal(SIGINT)
            let end = try await run.end()
            #expect(end.status == 130 && !end.isSignal, "\(end.status) \(end.err)")
            for said in [
                "remove n3: the request was sent and continues",
                "follow it: muster wait --for 'request/r 1=ended'", "cancel it: muster cancel n3",
            ] {
                #expect(end.err.contains(said), "\(said): \(end.err)")
            }
        }
    }

    @Test func `one command requests changes of several nodes, and the first refusal ends it`()
        async throws
    {
        try await Scene.withManager { scene in
            try await scene.publish([Scene.nodeUp(4), Scene.nodeUp(5)] + scene.beats)
            try await scene.muster("wait", "--for", "node/n4=up", "--for", "node/n5=up")
            let add = try await scene.muster("add", "n4", "n5", "--no-wait", "--id", "grow")
            #expect(add.status == 0, "\(add.out) \(add.err)")
            for node in ["n4", "n5"] {
                #expect(add.out.contains("add \(node) as voter: sent"), "\(add.out)")
                try await eventually("\(node) is joining") {
                    try await scene.muster("node", node).out.contains("joining")
                }
            }
            let json = try await scene.muster(
                "extend", "n1", "n2", "--dry-run", "-o", "json"
            ).json()
            #expect((json["sentence"] as? String)?.contains("removal of n1") == true, "\(json)")
            #expect(json["others"] == nil, "the first refusal ends the command")
            let two = try await scene.muster("hold", "n2", "n3", "--dry-run", "-o", "json").json()
            let others = try #require(two["others"] as? [[String: Any]], "\(two)")
            #expect((others.first?["sentence"] as? String)?.hasPrefix("hold n3") == true)
        }
    }

    @Test func `add and status say how to start the first server of a cluster`() async throws {
        try await Scene.with { scene in
            try await scene.muster("topics", "create", "--partitions", "2")
            let blank = (1...3).map { number in
                Scene.event(
                    "nodeUp",
                    #"{"cluster":"orders",\#(Scene.identity(number)),"boot":"\#(Scene.stores[number - 1])","#
                        + #""role":"voter","blank":true,"groupsVersion":"1","groups":[]}"#)
            }
            try await scene.running {
                try await scene.publish(blank)
                try await scene.withHeartbeats([1, 2, 3], without: [], index: nil) {
                    try await scene.muster("configure", "--cluster", "orders")
                    let add = try await scene.muster("add", "n1")
                    let said = "no server runs yet: start the first server on one node"
                    #expect(add.status == 6 && add.out.contains(said), "\(add.out)")
                    let status = try await scene.muster("status").out
                    #expect(status.contains(said), "\(status)")
                }
            }
        }
    }

    @Test func `tables fit a terminal with 80 columns, and -o wide adds columns`() async throws {
        try await Scene.withManager { scene in
            func shown(_ words: String) async throws -> [String] {
                let line = "stty cols 80 && \(Muster.executable.path()) \(words)"
                let script = "exec /usr/bin/script -qec '\(line)' /dev/null"
                let run = try Running(
                    [], scene.muster, environment: ["TERM": "xterm", "NO_COLOR": "1"],
                    through: ["/bin/sh", "-c", script, "sh"])
                return try await run.end().out.split(whereSeparator: \.isNewline).map(String.init)
            }
            for words in ["status", "nodes", "groups", "clusters", "at now", "log", "verify"] {
                let lines = try await shown(words)
                #expect(lines.count > 2, "\(words): \(lines)")
                let long = lines.filter { $0.count > 80 && !$0.contains(/\w{40}/) }
                #expect(long.isEmpty, "\(words): \(long)")
            }
            #expect(try await shown("nodes -o wide").contains { $0.contains("FLAP SCORE") })
        }
    }
}
