import Foundation
import MusterTools
import Testing

/// The progress of a long run of `simulate`, and its results after a signal.
@Suite(.enabled(if: Sweeps.areWanted), .timeLimit(.minutes(30)))
struct SimulatingTests {
    @Test func `after SIGTERM, simulate prints the results of the finished schedules`() async throws
    {
        try await Scene.with { scene in
            let running = try scene.muster.simulator.start(
                "simulate", "--calm", "--schedules", "1000000", "--jobs", "2", "-o", "json")
            // If the progress line does not appear in time, a million schedules would run for
            // hours.
            defer { running.signal(SIGKILL) }
            try await running.until("of 1000000 schedules, 0 failed, after ")
            running.signal(SIGTERM)
            let run = try await running.end()
            #expect(run.status == 143 && !run.isSignal, "\(run.status) \(run.err)")
            let result = try run.json()
            let count = try #require(result["schedules"] as? Int)
            #expect(count > 0 && count < 1_000_000)
            #expect(result["decisions"] as? Int ?? 0 > count)
            #expect((result["events"] as? [Any])?.count ?? 0 > 20)
            #expect(run.err.contains("ended after \(count) of 1000000 schedules"), "\(run.err)")
        }
    }

    @Test func `after SIGINT, simulate --trace also prints its results`() async throws {
        try await Scene.with { scene in
            let running = try scene.muster.simulator.start(
                "simulate", "--trace", "--schedules", "1000000", "-o", "json")
            defer { running.signal(SIGKILL) }
            try await running.until("calm\n")
            running.signal(SIGINT)
            let run = try await running.end()
            #expect(run.status == 130 && !run.isSignal, "\(run.status)")
            #expect(try run.json()["schedules"] as? Int ?? 0 > 0)
        }
    }
}
