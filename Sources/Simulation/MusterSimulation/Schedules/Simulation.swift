internal import MusterModel

/// Runs schedules, each with its own seed, in several tasks. The result does not depend on the number
/// of tasks.
package struct Simulation: Sendable {
    /// The seed of the first schedule. The others have the next ones.
    package var seed: UInt64
    package var schedules: Int
    package var jobs: Int
    /// Whether there are no faults.
    package var isCalm: Bool
    /// Whether races are long and deadlines short.
    package var isRough: Bool
    /// Whether the groups have their replicas on some of the nodes.
    package var isPlaced = false
    /// Whether they have, and some nodes are half broken.
    package var hasBadNodes = false
    /// Whether the engines lack some of the evidence.
    package var isWeak = false
    /// Whether operators ask for permits and stop nodes.
    package var hasStops = false
    /// Whether the engine has protected groups, and people replace nodes all the time.
    package var hasCopies = false
    /// Whether nodes start with earlier disks, snapshots and empty disks.
    package var hasReturningDisks = false
    /// Whether an outsider and a member report nonsense.
    package var hasLiars = false
    /// Whether the clusters are member lists. No other mode applies then.
    package var hasLists = false
    /// Whether the run ends at the first failure.
    package var stopsAtFailure = false
    /// An additional condition for each schedule.
    package var demand: (@Sendable (WorldCoverage) -> Breach?)?
    /// Seeds that are run first, for example those that have failed before.
    package var kept: [UInt64] = []

    package init(
        seed: UInt64 = 1, schedules: Int = 1, jobs: Int = 1, isCalm: Bool = false,
        isRough: Bool = false
    ) {
        self.isCalm = isCalm
        self.isRough = isRough
        self.seed = seed
        self.schedules = schedules
        self.jobs = jobs
    }

    /// The result of one schedule.
    package struct Outcome: Sendable {
        package var seed: UInt64
        package var steps: Int
        package var decisions: Int
        package var voids: Int
        /// The beginning of the hash of its last decision, which depends on the whole journal.
        package var fingerprint: UInt64
        package var simulated: Duration
        package var coverage: WorldCoverage
        /// What is wrong; nil if nothing is.
        package var failure: String?
        /// The parameters of the schedule and the faults that were applied. For lists, only the
        /// faults apply.
        package var options: ScheduleOptions
        /// The parameters in words.
        package var parameters: String
        package var story: [String]
    }

    /// The results of all schedules. Its size does not depend on their number.
    package struct Summary: Sendable {
        package var schedules = 0
        package var steps = 0
        package var decisions = 0
        package var voids = 0
        /// Two programs have the same one if they write the same journals for these seeds.
        package var fingerprint: UInt64 = 0
        package var simulated: Duration = .zero
        package var coverage = WorldCoverage()
        package var failed = 0
        /// The first failed schedules, in order of their numbers.
        package var failures: [Outcome] = []

        /// How many failed schedules are kept.
        package static let failuresMax = 20

        package init() {}

        /// Adds the result of one schedule.
        package mutating func add(_ outcome: Outcome) {
            schedules += 1
            steps += outcome.steps
            decisions += outcome.decisions
            voids += outcome.voids
            fingerprint &+= outcome.fingerprint
            simulated += outcome.simulated
            coverage.add(outcome.coverage)
            guard outcome.failure != nil else { return }
            failed += 1
            if failures.count < Self.failuresMax { failures.append(outcome) }
        }
    }

    /// Whether a mode is on that is not about placement.
    private var hasOtherModes: Bool {
        isRough || isWeak || hasStops || hasCopies || hasReturningDisks || hasLiars
    }

    /// Runs the schedule of one seed.
    ///
    /// - Parameters:
    ///   - only: the numbers of the faults that are applied; nil for all.
    ///   - trace: receives everything that happens, line by line.
    ///   - narrator: receives the story in the notation of the test scripts, line by line.
    package func run(
        _ seed: UInt64, only: [Int]? = nil, trace: ((String) -> Void)? = nil,
        narrator: ((String) -> Void)? = nil
    ) async -> Outcome {
        if hasLists { return await runLists(seed, only: only, trace: trace, narrator: narrator) }
        var world = World(seed: seed) {
            if isRough { $0.makeRough(seed) }
            if isPlaced || hasBadNodes || hasStops && seed % 4 == 0 { $0.makePlaced(seed) }
            if hasBadNodes { $0.addBadNodes(seed, mayBeAlone: !hasOtherModes) }
            if isWeak || hasStops && seed % 5 == 0 { $0.makeWeak(seed) }
            if hasStops { $0.addStops(seed) }
            if hasCopies { $0.addStreams(seed) }
            if hasReturningDisks { $0.addReturningDisks(seed) }
            if hasLiars { $0.addLiars(seed) }
            if isCalm { $0.makeCalm() }
            $0.only = only
        }
        world.trace = trace
        world.narrator = narrator
        world.condition = demand
        var failure: String?
        do {
            try await world.run()
        } catch {
            failure = "\(error)"
        }
        return Outcome(
            seed: seed, steps: world.step, decisions: world.reference.count,
            voids: world.reference.voids, fingerprint: world.state.head.hash.words.0,
            simulated: world.now - World.dawn,
            coverage: world.coverage, failure: failure, options: world.options,
            parameters: world.options.told,
            story: world.story)
    }

    /// The story of a schedule in the notation of the test scripts: faults, decisions, commands,
    /// and at the end the failure.
    package func tell(_ outcome: Outcome) async -> [String] {
        var lines: [String] = []
        let again = await run(
            outcome.seed, only: outcome.options.only, narrator: { lines.append($0) })
        if let failure = again.failure { lines.append("BROKEN: \(failure)") }
        return lines
    }

    /// Finds a small set of faults with which the schedule fails, by leaving out one after another.
    /// The final failure may differ from the first one. If the task is cancelled, the faults left
    /// so far are returned.
    package func reduce(_ outcome: Outcome) async -> Outcome {
        var best = outcome
        var left = best.numbers
        var size = max(1, left.count / 2)
        while !left.isEmpty {
            var index = 0
            while index < left.count, !Task.isCancelled {
                var fewer = left
                fewer.removeSubrange(index..<min(index + size, left.count))
                let next = await run(outcome.seed, only: fewer)
                if next.failure == nil {
                    index += size
                } else {
                    best = next
                    left = fewer.filter(next.numbers.contains)
                }
            }
            if size == 1 || Task.isCancelled { break }
            size /= 2
        }
        return best
    }

    /// The progress of a run.
    package struct Progress: Sendable {
        /// How many schedules have ended, and how many of them have failed.
        package var ended = 0
        package var failed = 0
        /// The result of the schedule that ended last, if it failed.
        package var failure: Outcome?
    }

    /// Runs the schedules with the seeds of `kept` and then those from `seed` on. Results are added
    /// in order, whichever ends first.
    ///
    /// If the task is cancelled, no more schedules start, and the summary contains those that have
    /// ended.
    ///
    /// - Parameters:
    ///   - tell: called after each schedule.
    ///   - only: the numbers of the faults that are applied; nil for all.
    ///   - trace: receives everything that happens, line by line.
    package func run(
        progress tell: @Sendable (Progress) -> Void = { _ in }, only: [Int]? = nil,
        trace: (@Sendable (String) -> Void)? = nil
    ) async -> Summary {
        await withTaskGroup(of: (index: Int, outcome: Outcome).self) { group in
            var (summary, progress, begun) = (Summary(), Progress(), 0)
            // The results that wait for those of earlier schedules.
            var waiting: [Int: Outcome] = [:]
            while true {
                while begun < kept.count + schedules, begun - progress.ended < max(1, jobs),
                    !Task.isCancelled, !stopsAtFailure || progress.failed == 0
                {
                    let seed =
                        begun < kept.count ? kept[begun] : seed &+ UInt64(begun - kept.count)
                    group.addTask { [begun] in
                        (begun, await run(seed, only: only, trace: trace))
                    }
                    begun += 1
                }
                guard let (index, outcome) = await group.next() else { return summary }
                progress.ended += 1
                if outcome.failure != nil { progress.failed += 1 }
                progress.failure = outcome.failure == nil ? nil : outcome
                tell(progress)
                waiting[index] = outcome
                while !stopsAtFailure || summary.failed == 0,
                    let next = waiting.removeValue(forKey: summary.schedules)
                {
                    summary.add(next)
                }
            }
        }
    }
}

extension Simulation.Outcome {
    package var numbers: [Int] {
        story.compactMap { line in Int(line.prefix { $0 != ":" }) }
    }
}
