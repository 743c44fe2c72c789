import MusterListSimulation
import Testing

/// A few schedules of `muster simulate --lists`.
@Suite struct ListWorldTests {
    @Test(arguments: UInt64(1)...10)
    func `a random schedule breaks no promise`(seed: UInt64) async throws {
        try await ListWorld(seed: seed).run()
    }

    @Test func `a seed gives the same journal each time`() async throws {
        let (first, second) = (ListWorld(seed: 11), ListWorld(seed: 11))
        try await first.run()
        try await second.run()
        #expect(first.fingerprint == second.fingerprint)
        #expect(first.decisionCount > 20)
    }
}
