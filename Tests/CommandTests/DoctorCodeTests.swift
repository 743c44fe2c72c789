import Foundation
import Testing

@Suite(.timeLimit(.minutes(30)))
struct DoctorCodeTests {
    @Test func `doctor and status have the same code for a missing manager`() async throws {
        try await Scene.withFacts { scene in
            try await scene.running { try await scene.waitUntilDecided() }
            try scene.sqlite("UPDATE records SET time = time - 60000 WHERE topic = 'snapshots'")
            for (command, list) in [("doctor", "checks"), ("status", "findings")] {
                let run = try await scene.muster(command, "-o", "json")
                let rows = try #require(run.json()[list] as? [[String: Any]])
                #expect(rows.contains { $0["code"] as? String == "noManager" }, "\(run.out)")
            }
        }
    }
}
