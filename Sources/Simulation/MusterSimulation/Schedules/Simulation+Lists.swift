internal import MusterListSimulation
internal import MusterModel
internal import MusterTesting

extension Simulation {
    /// Runs the schedule of one seed in a `ListWorld`.
    func runLists(
        _ seed: UInt64, only: [Int]?, trace: ((String) -> Void)?, narrator: ((String) -> Void)?
    ) async -> Outcome {
        let world = ListWorld(seed: seed)
        (world.only, world.trace, world.narrator) = (isCalm ? [] : only, trace, narrator)
        var failure: String?
        do {
            try await world.run()
        } catch {
            failure = "\(error)"
        }
        var coverage = WorldCoverage()
        coverage.faults = world.faultCounts
        for command in world.histories.flatMap(\.published.distinctCommands) {
            coverage.commands[command.action, default: 0] += 1
        }
        var dice = SeededGenerator(seed: seed)
        var options = ScheduleOptions(&dice)
        options.only = only
        return Outcome(
            seed: seed, steps: world.stage.stepCount, decisions: world.decisionCount, voids: 0,
            fingerprint: world.fingerprint, simulated: world.stage.now - ListStage.dawn,
            coverage: coverage, failure: failure, options: options, parameters: world.summary,
            story: world.faults)
    }
}
