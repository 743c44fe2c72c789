import Foundation
import MusterCommandLine
import Testing

/// The stories that `why` tells, for the journals of scripts.
@Suite struct CausalStoryTests {
    private static let three = """
        cluster n1 n2 n3 groups g1 g2
        policy join=listed
        wait 20s

        """
    private static let four = three + "up n4\nrequest add n4\nwait 2m\n"
    private static let placed = """
        cluster n1 n2 n3 n4
        found g1 n1 n2 n3
        policy join=open replicas=3
        wait 20s

        """

    private func story(of name: String, after script: String) async throws -> [ResultValue] {
        let page = try await ScriptedLog.result("why", name, after: script)
        return try #require(page["episode"]?.elements)
    }

    /// The subject, the script, and parts of the story in their order.
    private static let stories: [(String, String, [String])] = [
        ("n4", four, ["ann (claimed) asked for it", "a voter of g1 and g2", "finished joining"]),
        (
            "n4", four + "silence n4\nwait 20m",
            ["last heard", "counted as down", "had not reached n4", "removed from g1 and g2"]
        ),
        (
            "n4", three + "up n4\nwait 5s\nrequest replace n3 n4\nwait 2m",
            ["replacement of n3 by n4", "n3 was removed from"]
        ),
        (
            "n1", placed + "request drain n1\nwait 1m",
            ["ann (claimed) began to drain", "from n1 to n4", "removed from g1"]
        ),
        ("g1", placed + "request move g1 n2 n4\nwait 1m", ["from n2 to n4", "n4 became a voter"]),
        ("g1", placed + "policy placement=observe\nhand add n4 g1\nwait 1m", ["outside of Muster"]),
    ]

    @Test(arguments: stories)
    func `a story tells causes before their effects`(name: String, script: String, parts: [String])
        async throws
    {
        let lines = try await story(of: name, after: script)
        let places = try parts.map { part in
            try #require(lines.firstIndex { "\($0)".contains(part) }, "\(part) in \(lines)")
        }
        #expect(places == places.sorted())
        #expect(lines.allSatisfy { $0["at"] != nil && $0["decisions"]?.elements.isEmpty == false })
    }

    @Test func `the log says that a transfer moves the leadership, not the node`() async throws {
        let script = Self.three + "request transfer g1 n2\nwait 1m"
        let log = try await ScriptedLog.result("log", "--event", "sagaStarted", after: script)
        #expect("\(log)".contains("the transfer of the leadership to n2 starts"))
    }

    @Test func `a story leaves out earlier episodes`() async throws {
        let lines = try await story(of: "n4", after: Self.four + "silence n4\nwait 20m")
        #expect("\(lines.prefix(1))".contains("last heard"))
        #expect(!"\(lines)".contains("join"))
    }

    @Test func `a new disk under a removed name is not taken for the old node`() async throws {
        let script = Self.four + "silence n4\nwait 20m\ndisk n4\nwait 10s"
        let page = try await ScriptedLog.result("why", "n4", after: script)
        #expect("\(try #require(page["summary"]))".contains("now runs on another disk"))
    }

    @Test func `a new problem does not continue the story of an earlier one`() async throws {
        let script =
            "trouble n3 diskFull\nwait 20s\ntrouble n3 over\nwait 1m\ntrouble n3 serverDown\nwait 5s"
        #expect(try await story(of: "n3", after: Self.three + script).count == 1)
    }

    @Test func `a disk that moves have refilled is no part of the next story`() async throws {
        let script =
            Self.placed
            + "request drain n4\nsilence n3\nwait 40s\ndisk n3\nwait 5m\ntrouble n3 serverDown\nwait 5s"
        #expect(try await story(of: "n3", after: script).count == 1)
    }

    @Test func `the story of a node leaves out the spreading of leaders`() async throws {
        let script = Self.placed + "found g2 n1 n2 n3\nfound g3 n1 n2 n3\nwait 5m"
        var stories = ""
        for name in ["n2", "n3", "g1", "g2", "g3"] {
            let told = "\(try await story(of: name, after: script))"
            #expect(name.hasPrefix("g") || !told.contains("leadership"))
            stories += told
        }
        #expect(stories.contains("hand the leadership"))
    }

    @Test func `a removal by hand of a silent node is not credited to Muster`() async throws {
        let page = try await ScriptedLog.result(
            "why", "n1", after: Self.placed + "silence n1\nwait 1m\nhand remove n1 g1\nwait 10m")
        #expect(String(describing: page["summary"]).contains("not by Muster"))
    }

    @Test func `a wait that has ended has its length, once for all groups`() async throws {
        let waits = try await story(of: "n4", after: Self.four).filter {
            $0["refusal"] == .text("notCaughtUp")
        }
        #expect(waits.count == 1)
        #expect("\(waits)".contains(/waited \d/))
    }

    @Test func `a wait that lasts ends the story, with its code beside it`() async throws {
        let lines = try await story(of: "n3", after: Self.three + "silence n3\nwait 20m")
        let last = try #require(lines.last)
        let sentence = String(describing: last["sentence"])
        #expect(last["refusal"] == .text("floor"))
        #expect(sentence.contains("has been waiting") && !sentence.contains("floor"))
    }

    @Test func `why has the findings of status about its node`() async throws {
        let page = try await ScriptedLog.result(
            "why", "n3", after: Self.three + "silence n3\nwait 20m")
        #expect(page["findings"]?.elements.isEmpty == false)
        #expect(String(describing: page["narrative"]).contains("to do:"))
    }
}
