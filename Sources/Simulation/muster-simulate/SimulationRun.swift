import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterSimulation
import Synchronization

/// One run of `simulate`: it runs the schedules, reduces those that fail, and reports the results
/// so far if a signal ends it.
final class SimulationRun: Sendable {
    /// The results of a run.
    struct Found: Sendable {
        var summary = Simulation.Summary()
        /// The story of each failed schedule, by its seed.
        var stories: [UInt64: [String]] = [:]
        /// The signal that ended the run; nil if it was completed.
        var signal: StopSignal?
    }

    private let call: Invocation
    private let simulation: Simulation
    private let only: [Int]?
    private let begun = ContinuousClock.now
    /// When the progress is reported next: first after a few seconds, then at growing intervals.
    private let next = Mutex(Duration.seconds(5))

    init(_ call: Invocation) {
        self.call = call
        only = call.numbers("only")?.map { Int($0) }
        var simulation = Simulation(
            seed: UInt64(call.number("seed") ?? 1), schedules: Int(call.number("schedules") ?? 1),
            jobs: call.flag("trace") ? 1 : Int(call.number("jobs") ?? 1), isCalm: call.flag("calm"),
            isRough: call.flag("rough"))
        simulation.isPlaced = call.flag("placed")
        simulation.hasBadNodes = call.flag("bad-nodes")
        simulation.isWeak = call.flag("weak")
        simulation.hasStops = call.flag("stops")
        simulation.hasCopies = call.flag("copies")
        simulation.hasReturningDisks = call.flag("disks")
        simulation.hasLiars = call.flag("liars")
        simulation.hasLists = call.flag("lists")
        simulation.stopsAtFailure = call.flag("first")
        simulation.kept = call.numbers("kept")?.map { UInt64($0) } ?? []
        self.simulation = simulation
    }

    /// The time since the run began.
    var elapsed: Duration { ContinuousClock.now - begun }

    /// Runs all schedules. The first signal ends the run after the current schedules. The second
    /// signal ends the process.
    func run() async throws -> Found {
        let found = Mutex(Found())
        let work = Service("simulation") { [self] in
            let summary = await schedules()
            found.withLock { $0.summary = summary }
            let (reduced, stories) = await explain(summary)
            found.withLock {
                $0.summary = reduced
                $0.stories = stories
            }
        }
        let cause: StopCause
        do {
            cause = try await ServiceRun([work], stopLimit: nil, logger: call.logger).run()
        } catch let failure as ServiceFailure {
            throw failure.error
        }
        var result = found.withLock { $0 }
        if case .signal(let signal) = cause {
            result.signal = signal
            let ended = result.summary.schedules
            call.output.note("ended after \(ended) of \(simulation.schedules) schedules")
        }
        return result
    }

    private func schedules() async -> Simulation.Summary {
        if !call.flag("trace") && only == nil { return await simulation.run(progress: report) }
        if !call.flag("trace") { return await simulation.run(only: only) }
        return await simulation.run(
            only: only, trace: { [call] line in call.output.note("\(line)") })
    }

    /// Reports failures immediately, and the progress from time to time.
    private func report(_ progress: Simulation.Progress) {
        if let failed = progress.failure {
            call.output.note("seed \(failed.seed) fails: \(failed.failure ?? "")")
        }
        let elapsed = elapsed
        let isDue = next.withLock { next in
            if elapsed < next { return false }
            next = elapsed + max(.seconds(5), elapsed / 20)
            return true
        }
        if !isDue { return }
        let time = elapsed.milliseconds
        let count = simulation.schedules
        let left = time / Int64(progress.ended) * Int64(max(0, count - progress.ended))
        call.output.note(
            """
            \(progress.ended) of \(count) schedules, \(progress.failed) failed, after \
            \(DurationText.text(milliseconds: time)); about \
            \(DurationText.text(milliseconds: left)) left
            """)
    }

    /// Reduces the faults of the first three failed schedules, and returns their stories.
    private func explain(
        _ summary: Simulation.Summary
    ) async -> (Simulation.Summary, [UInt64: [String]]) {
        var (summary, stories) = (summary, [UInt64: [String]]())
        if call.flag("first") { return (summary, stories) }
        for index in summary.failures.indices.prefix(3) {
            if only == nil, !simulation.isCalm, !call.flag("trace") {
                summary.failures[index] = await simulation.reduce(summary.failures[index])
            }
            let outcome = summary.failures[index]
            stories[outcome.seed] = await simulation.tell(outcome)
        }
        return (summary, stories)
    }
}
