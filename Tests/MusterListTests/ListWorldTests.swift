import MusterListSimulation
import Testing

/// A few schedules of `scripts/simulate --lists`.
@Suite struct ListWorldTests {
    @Test(arguments: UInt64(1)...10)
    func `a random schedule breaks no promise`(seed: UInt64) async throws {
        try await ListWorld(seed: seed).run()
    }

    /// These have found faults of the rules or of the world.
    @Test(arguments: [
        27_010_830_570, 27_010_831_249, 27_010_831_406, 27_010_831_806,
        27_010_841_327, 27_010_841_614, 27_010_841_982, 27_010_831_129, 27_010_850_137,
        27_010_850_495, 27_010_860_003, 27_010_871_613, 27_010_890_161, 27_010_890_882,
        27_010_890_961, 27_010_891_197, 27_010_900_167, 27_010_910_051, 27_010_910_127,
    ])
    func `a kept schedule breaks no promise`(seed: UInt64) async throws {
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
