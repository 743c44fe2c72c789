import Foundation
import MusterTesting
import Testing

/// What `status`, `replace` and `why` say about the copies of protected groups.
@Suite(.timeLimit(.minutes(30)))
struct LastCopyCommandTests {
    private static func inventory(of number: Int, _ group: String) -> String {
        Scene.event(
            "groupObserved",
            #"{"cluster":"orders",\#(Scene.identity(number)),"groups":[],"inventory":{"protected":["#
                + #"{"count":1,"kind":"stream","storage":"disk",\#(group)}]}}"#)
    }

    private static let emptyStart = [
        Scene.event("nodeStopping", #"{"cluster":"orders",\#(Scene.identity(3))}"#),
        Scene.event(
            "nodeUp",
            #"{"cluster":"orders","node":"n3","store":"\#(Scene.stores[8])","start":"1","#
                + #""boot":"\#(Scene.stores[8])","role":"voter","blank":true,"groupsVersion":"1","#
                + #""groups":[]}"#),
    ]

    private func status(_ scene: Scene, after lines: [String]) async throws -> (Int32, String) {
        try await scene.publish(lines)
        try await scene.waitUntilDecided()
        let run = try await scene.muster("status")
        return (run.status, run.out.split(whereSeparator: \.isWhitespace).joined(separator: " "))
    }

    @Test func `a last copy waits for a person, and why tells who gave it up`() async throws {
        try await Scene.withManager { scene in
            let audit = Self.inventory(
                of: 3, #""names":["APP/audit log"],"copies":["n3"],"needed":1"#)
            let (code, said) = try await status(scene, after: [audit] + Self.emptyStart)
            #expect(
                code == 3 && said.contains("the last copy of the stream APP/audit log"), "\(said)")
            #expect(
                said.contains("muster replace n3 --with n3 '--risk-group=APP/audit log' --reason"))

            let replace = ["replace", "n3", "--with", "n3", "--reason", "the disk has burnt"]
            #expect(try await scene.muster.run(replace).status == 6)
            let accepted = try await scene.muster.run(
                replace + ["--risk-group=APP/audit log", "--no-wait"])
            #expect(accepted.status == 0, "\(accepted.out) \(accepted.err)")
            try await eventually("the loss is recorded") {
                try await scene.muster("why", "APP/audit log").out.contains(
                    "lia has given up the last copy")
            }
            let ofNode = try await scene.muster("why", "n3").lines[0]
            #expect(ofNode.contains("APP/audit log on n3 was given up"), "\(ofNode)")
        }
    }

    @Test func `changes tells that a removal waits for the copies of the engine`() async throws {
        try await Scene.withManager { scene in
            try await scene.prepare("remove", "n3", "--no-wait")
            try await scene.waitUntilDecided()
            let group = #""names":["s"],"copies":["n1"],"behind":["n2"],"needed":1,"wanted":2"#
            let stopping = Scene.event(
                "nodeStopping", #"{"cluster":"orders",\#(Scene.identity(3))}"#)
            try await eventually("the member is being removed") {
                try await scene.muster("commands").out.contains("removeMember")
            }
            let without = Scene.event("groupObserved", Scene.report([1, 2], index: 8))
            try await scene.publish([Self.inventory(of: 1, group), stopping, without])
            try await eventually("the wait is shown") {
                try await scene.muster("changes", "-o", "json").out.contains(
                    "still making copies of the stream s")
            }
        }
    }

    @Test func `a count that the engine does not reach is a problem`() async throws {
        try await Scene.withManager { scene in
            let group =
                #""names":["zoned"],"copies":["n1","n2"],"needed":2,"wanted":3,"proved":true"#
            let (code, said) = try await status(scene, after: [Self.inventory(of: 1, group)])
            #expect(code == 3 && said.contains("the stream zoned (2 of 3 copies work)"), "\(said)")
            #expect(!said.contains("weaker proof"))
            #expect(try await scene.muster("why", "APP/zoned").status == 5)
        }
    }

    @Test func `copies without a position have a weaker proof, which is no problem`() async throws {
        try await Scene.withManager { scene in
            let group = #""names":["old"],"copies":["n1","n2","n3"],"needed":2"#
            let (code, said) = try await status(scene, after: [Self.inventory(of: 1, group)])
            #expect(code == 0 && said.contains("the stream old have a weaker proof"), "\(said)")
        }
    }
}
