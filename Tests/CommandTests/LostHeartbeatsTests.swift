import Foundation
import MusterTesting
import Testing

/// A manager that starts on a log whose heartbeats are all gone.
@Suite(.timeLimit(.minutes(30)))
struct LostHeartbeatsTests {
    @Test func `the first heartbeat ends a gap, so that no silence counts from before it`()
        async throws
    {
        try await Scene.withFacts { scene in
            try await scene.publish(scene.heartbeats)
            try await scene.running {
                try await scene.prepare(
                    "configure", "--cluster", "orders", "--lease", "3s", "--heartbeat-interval",
                    "1s",
                    "--timeout", "10m")
            }
            func gapCount() async throws -> Int {
                try await scene.muster("log", "-o", "jsonl").lines.count {
                    $0.contains(#""event":"timeGap""#)
                }
            }
            let before = try await gapCount()
            try FileManager.default.removeItem(
                at: scene.folder.appending(path: "muster.db-heartbeats"))
            try await Task.sleep(for: .seconds(4))

            try await scene.running {
                try await scene.publish([Scene.heartbeat(1)])
                try await eventually("the gap is recorded") { try await gapCount() > before }
            }
            #expect(try await scene.muster("verify").status == 0)
        }
    }
}
