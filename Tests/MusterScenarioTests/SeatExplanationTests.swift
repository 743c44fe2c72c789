import Foundation
import MusterCommandLine
import Testing

/// What commands say about the seats of a group, for the journals of scripts.
@Suite struct SeatExplanationTests {
    private static let four = """
        cluster n1 n2 n3 n4
        found g1 n1 n2 n3
        policy join=open replicas=3
        wait 20s

        """

    private static let origins: [(String, String, String)] = [
        ("request move g1 n1 n4", "request", "from n1 to n4, because ann asked for it"),
        ("request drain n1", "move", "from n1 to n4, because n1 is gone, leaves or is drained"),
        ("policy replicas=4", "move", "because the group has too few replicas"),
        ("policy placement=observe\nhand add n4 g1", "hand", "changed the group by hand"),
    ]

    @Test(arguments: origins)
    func `why explains each member`(script: String, origin: String, words: String) async throws {
        let page = try await ScriptedLog.result(
            "why", "g1", after: Self.four + script + "\nwait 1m")
        let seats = try #require(page["seats"]?.elements)
        let last = try #require(seats.last)
        #expect(seats.dropLast().allSatisfy { $0["origin"] == .text("observed") })
        #expect(last["node"] == .text("n4") && last["origin"] == .text(origin))
        #expect("\(last)".contains(words) && "\(page["shown"]?.elements ?? [])".contains(words))
    }

    @Test func `why explains members that are older than the newest decisions`() async throws {
        let moves = "request move g1 n2 n4\nwait 1m\nrequest move g1 n4 n2\nwait 1m\n"
        let script = Self.four + String(repeating: moves, count: 4)
        let seats =
            try await ScriptedLog.result("why", "g1", after: script)["seats"]?.elements ?? []
        #expect(
            seats.map { $0["origin"] } == ["observed", "request", "observed"].map { .text($0) })
    }

    @Test func `why explains each wanted seat`() async throws {
        let script = Self.four + "lag n4 500\nrequest move g1 n2 n4\nwait 5s"
        let seats =
            try await ScriptedLog.result("why", "g1", after: script)["seats"]?.elements ?? []
        let wanted = seats.filter { $0["want"] != nil }
        #expect(wanted.map { $0["node"] } == [.text("n2"), .text("n4")])
        #expect(wanted.map { $0["want"] } == [.text("out"), .text("voter")])
        #expect(wanted.allSatisfy { "\($0)".contains("it waits") && $0["by"] == .text("ann") })
    }

    @Test func `why names who has added a node that is in every group`() async throws {
        let script = """
            cluster n1 n2 n3 groups g1
            policy join=listed
            wait 5s
            up n4
            request add n4
            wait 1m
            """
        let seat = try await ScriptedLog.result("why", "g1", after: script)["seats"]?.elements.last
        #expect(seat?["origin"] == .text("request") && seat?["by"] == .text("ann"))
    }

    @Test(arguments: ["proposals", "status"])
    func `a proposal of moves says how to see them`(command: String) async throws {
        let script = Self.four + "policy replicas=4 placement=propose\nwait 5s"
        let page = String(describing: try await ScriptedLog.result(command, after: script))
        #expect(page.contains("place --dry-run"))
    }
}
