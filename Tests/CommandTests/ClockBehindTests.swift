import Foundation
import Testing

/// Answers of commands when the times of records differ from the clock.
@Suite(.timeLimit(.minutes(30)))
struct ClockBehindTests {
    @Test func `a report counts although the newest heartbeat is a minute older`() async throws {
        try await Scene.withManager { scene in
            try scene.sqlite("UPDATE records SET time = time - 60000", file: "muster.db-heartbeats")
            let report = Scene.event("groupObserved", Scene.report(learners: [4: 40], index: 8))
            try await scene.publish([Scene.nodeUp(4), report])
            try await scene.waitUntilDecided()
            try await scene.publish([report])
            let page = try await scene.muster("node", "n4").out
            #expect(page.contains(/\ng1 +learner +no +- +- +60 +0 ms/), "\(page)")
        }
    }

    @Test func `status shows how far the log's clock is behind until it has caught up`()
        async throws
    {
        try await Scene.withFacts { scene in
            try await scene.running {
                try await scene.muster(
                    "configure", "--cluster", "orders", "--lease", "60s", "--removal-delay", "10m")
            }
            let before = try await scene.muster("status")
            #expect(!before.out.contains("clockBehind"), "\(before.out)")
            // A difference of less than a lease is ignored. Decisions keep the time that they
            // contain.
            for (back, isBehind) in [(30_000, false), (3_570_000, true)] {
                try scene.sqlite("UPDATE records SET time = time - \(back)")
                let run = try await scene.muster("status")
                #expect(run.out.contains("clockBehind") == isBehind, "\(run.out)")
                #expect(!isBehind || run.status == 3)
            }
            let sequence = try #require(
                try await scene.muster("verify", "-o", "name").lines.first?
                    .firstMatch(of: /([0-9]+):/)?.output.1)
            let run = try await scene.muster("status", "-o", "json")
            let problems = try #require(try run.json()["problems"] as? [[String: Any]])
            let sentences = problems.compactMap { $0["sentence"] as? String }
            let began = "the clock of the log is "
            let ended = " behind decision \(sequence); no deadline passes until it has caught up"
            #expect(
                sentences.contains { $0.hasPrefix(began) && $0.contains(ended) }, "\(sentences)")
            try scene.sqlite("UPDATE records SET time = time + 3600000")
            let after = try await scene.muster("status")
            #expect(!after.out.contains("clockBehind"), "\(after.out)")
        }
    }
}
