import Foundation
import Testing

/// Answers say that they lack the inputs that wait for a manager.
@Suite(.timeLimit(.minutes(30)))
struct WaitingInputsTests {
    @Test func `the covered time ends at the oldest waiting input`() async throws {
        try await Scene.withList {
            try await $0.join("n1", "n2")
        } then: { scene in
            let joined = try #require(try await scene.periods[1]["from"])
            #expect(try await !scene.muster("nodes").err.contains("behind"))
            try await scene.publish([Scene.lifecycle("nodeLeaving", "n2")])
            try await scene.publish([Scene.lifecycle("nodeUp", "n3")])
            let asked = Date.now.formatted(
                Date.ISO8601FormatStyle(includingFractionalSeconds: true))
            let early = try await scene.members("--at", asked)
            #expect(early.map { $0["node"] } == ["n1", "n2"])
            #expect(
                early.allSatisfy { $0["warning"]?.contains("2 inputs wait") == true }, "\(early)")
            #expect(try await scene.members("--at", joined).allSatisfy { $0["warning"] == nil })
            #expect(try await scene.muster("nodes").err.contains("behind: 2 inputs wait"))
            for words in [
                ["at", asked], ["diff", "1", asked], ["readiness", "--until", asked],
                ["log", "--until", asked],
            ] {
                let run = await scene.muster.runInProcess(words)
                #expect(
                    run.status == 0 && run.err.contains("can still change"), "\(words): \(run.err)")
            }

            try await scene.running { try await scene.waitUntilDecided() }
            let left = try #require(try await scene.periods[1]["to"])
            #expect(early.allSatisfy { $0["coveredUntil"] == left }, "\(early)")
            let late = try await scene.members("--at", asked)
            #expect(late.map { $0["node"] } == ["n1"] && late[0]["warning"] == nil, "\(late)")
            #expect(try await !scene.muster("nodes").err.contains("behind"))
        }
    }
}
