internal import MusterLog
internal import MusterModel
internal import MusterTesting

/// One random schedule for member lists: services, operators and managers around a log.
///
/// The seed determines everything. Faults happen for a few minutes. Then they end, each list has to
/// converge, and the judges compare what was published with what has really happened.
package final class ListWorld {
    private static let faultPeriod = Duration.seconds(180)
    private static let helpInterval = Duration.seconds(15)

    package let stage: ListStage
    /// The numbers of the faults that happen; nil: all.
    package var only: [Int]?
    /// Gets the faults and the commands, line by line.
    package var narrator: ((String) -> Void)?
    /// Gets the faults, all records and the managers' log lines.
    package var trace: ((String) -> Void)?
    /// The faults so far, each with its number before a colon.
    package private(set) var faults: [String] = []
    package private(set) var faultCounts: [String: Int] = [:]
    package private(set) var decisionCount = 0

    private var dice: SeededGenerator
    private var managers: ManagerGroup
    private let services: [SimulatedService]
    private let serviceFaults: [ServiceFaults]
    /// The times in which an append of a manager was under way although it had failed.
    private var lateAppends: [ClosedRange<Timestamp>] = []
    /// How many appends of managers go wrong, in thousandths.
    private let appendFaults: Int
    private var narratedCounts: [String: Int] = [:]

    package init(seed: UInt64) {
        var dice = SeededGenerator(seed: seed)
        var options = ListStage.Options()
        options.seed = dice.next()
        options.partitions = Int32(1 + dice.pick(3))
        options.latencyMax = dice.one(of: [3, 20, 80])
        options.windowMax = dice.one(of: [1, 4, 256])
        options.snapshotEvery = dice.one(of: [4, 30, 1000])
        let stage = ListStage(options)
        managers = ManagerGroup(size: 1 + dice.pick(3), on: stage, seed: dice.next())
        services = ["orders", "cache", "jobs"].prefix(1 + dice.pick(3)).map {
            SimulatedService(ClusterPlan(name: $0, &dice), on: stage, seed: dice.next())
        }
        serviceFaults = services.map { ServiceFaults(of: $0, on: stage) }
        appendFaults = dice.one(of: [0, 20, 100])
        (self.stage, self.dice) = (stage, dice)
    }

    /// What has happened in each cluster.
    package var histories: [ClusterHistory] { services.map(\.history) }

    /// What the seed has chosen, in words.
    package var summary: String {
        let log = "\(managers.size) managers, \(stage.log.width) partitions"
        return ([log + ", \(appendFaults) of 1000 appends go wrong"] + services.map(\.plan.summary))
            .joined(separator: "; ")
    }

    /// A hash of the journal.
    package var fingerprint: UInt64 {
        let records = stage.log.partitions(of: .journal).flatMap { stage.log.records[$0] ?? [] }
        return records.reduce(0) { $0 &* 31 &+ SHA256.hash(of: $1.value ?? []).words.0 }
    }

    /// Plays the schedule, and judges it.
    ///
    /// - Throws: the first `ListBreach`, or the error of a record that cannot be read.
    package func run() async throws {
        if trace != nil { stage.trace = { [unowned self] in trace?("\(time) \($0)") } }
        try await setUp()
        try await playFaults()
        try await converge()
        let answers = try await JournalAnswers(stage.log)
        decisionCount = answers.decisionCount
        for service in services {
            for (index, request) in service.history.requests.enumerated() {
                service.history.requests[index].outcome = answers.outcomes[request.id]
            }
            service.history.overlaps = managers.handovers + lateAppends
            try service.history.judge()
        }
        try await JournalJudge.judge(stage.log)
    }

    // MARK: Phases

    private func setUp() async throws {
        for service in services where [.explicit, .before].contains(service.plan.setUp) {
            try person(service).configure()
        }
        for _ in 0..<3 { try await pass(.seconds(1)) }
        for faults in serviceFaults {
            for name in faults.service.plan.nodes where dice.happens(perMille: 800) {
                faults.startFirst(name, &dice)
            }
        }
    }

    private func playFaults() async throws {
        var appendDice = SeededGenerator(seed: dice.next())
        if only != [] && only != [0] {
            stage.fate = { [unowned self] topic in
                guard appendDice.happens(perMille: appendFaults) else { return .written }
                let fate = appendDice.one(of: AppendFate.allCases)
                if fate == .late, topic == .members {
                    lateAppends.append(stage.now...stage.now + .seconds(3))
                }
                return fate
            }
            for service in services {
                (service.copyFailures, service.outbox.partitionChanges) = (150, 200)
            }
        }
        let end = stage.now + Self.faultPeriod
        var number = 0
        while stage.now < end {
            // After a short step, the fault meets the work that the last one has caused.
            let isQuick = dice.happens(perMille: 250)
            try await pass(isQuick ? dice.time(1, 60) : dice.time(300, 1000))
            for service in services where service.plan.setUp == .after {
                let isConfigured = service.history.requests.contains { $0.action == "configure" }
                if dice.happens(perMille: 30), !isConfigured { try person(service).configure() }
            }
            guard dice.happens(perMille: 100 + 100 * services.count) else { continue }
            number += 1
            // Its own generator keeps the other faults the same if this one is left out.
            var faultDice = SeededGenerator(seed: dice.next())
            guard only?.contains(number) ?? true else { continue }
            let fault = faultDice.one(of: ListFault.weighted)
            let subject = try await apply(fault, &faultDice)
            faults.append("\(number): \(fault.name) \(subject)")
            faultCounts[fault.name, default: 0] += 1
            tell("fault \(number): \(fault.name) \(subject)")
            for service in services { try service.flush() }
        }
        stage.fate = { _ in .written }
        for service in services { (service.copyFailures, service.outbox.partitionChanges) = (0, 0) }
        for faults in serviceFaults { faults.dropSteps() }
    }

    /// Ends when all lists have stayed right for a while, or when they have had enough time.
    private func converge() async throws {
        tell("the faults end")
        let hasDefaults = services.contains { [.after, .never].contains($0.plan.setUp) }
        let end = stage.now + .seconds(hasDefaults ? 2400 : 900)
        var (nextHelp, lastWrong) = (stage.now, stage.now)
        var lastSettled = stage.now
        while stage.now < end {
            guard try await pass(dice.time(800, 1000)) else { continue }
            lastSettled = stage.now
            let wrong = services.filter { !ConvergenceJudge(history: $0.history).hasConverged }
            if !wrong.isEmpty { lastWrong = stage.now }
            if stage.now - lastWrong > .seconds(5) { return }
            guard nextHelp <= stage.now else { continue }
            nextHelp = stage.now + Self.helpInterval
            for service in services { try person(service).releaseSuccessors() }
            for service in wrong {
                try person(service).switchAutomationOn()
                try person(service).help()
            }
        }
        if end - lastSettled > .seconds(60) {
            throw ListBreach(.convergence, "the managers stay busy: \(stage.unfinishedWork)")
        }
    }

    /// Lets time pass, and then the managers' group and the services work.
    ///
    /// - Returns: whether everything was settled before that work.
    @discardableResult
    private func pass(_ duration: Duration) async throws -> Bool {
        try stage.wait(duration)
        let isDecided = stage.isSettled
        if isDecided { for service in services { service.outbox.noteDecided() } }
        let isSettled = isDecided && services.allSatisfy(\.outbox.isEmpty)
        if isSettled { for service in services { service.rest() } }
        try await managers.work()
        for (service, faults) in zip(services, serviceFaults) {
            try service.work()
            faults.work()
            try service.flush()
            guard let narrator else { continue }
            let (name, commands) = (service.plan.name, service.history.published.distinctCommands)
            for command in commands.dropFirst(narratedCounts[name] ?? 0) {
                narrator("\(time) \(name): \(command.meaning)")
            }
            narratedCounts[name] = commands.count
        }
        return isSettled
    }

    // MARK: Faults

    /// - Returns: whom the fault concerns, in words.
    private func apply(_ fault: ListFault, _ dice: inout SeededGenerator) async throws -> String {
        let faults = dice.one(of: serviceFaults)
        let service = faults.service
        let duration = dice.time(200, dice.one(of: [2000, 10_000, 45_000]))
        switch fault {
        case .node(let fault):
            return "\(service.plan.name) "
                + (try faults.apply(fault, for: duration, seed: dice.next()))
        case .request: return "\(service.plan.name) " + (try person(service).sendAnyRequest(&dice))
        case .approval:
            try await person(service).approve(&dice)
            return service.plan.name
        case .manager(let fault):
            let number = dice.pick(managers.size)
            managers.apply(fault, to: number, for: duration)
            return "m\(number), \(duration.milliseconds) ms"
        case .logAway:
            takeLogAway(for: duration, &dice)
            return "\(duration.milliseconds) ms"
        }
    }

    /// After a long outage, the clients need a while to connect again, as rule 10.15 allows.
    private func takeLogAway(for duration: Duration, _ dice: inout SeededGenerator) {
        if stage.isLogAway { return }
        stage.logAwayUntil = stage.now + duration
        for service in services {
            service.history.outages.append(stage.now...stage.logAwayUntil)
            guard duration > SilenceJudge.gapMin else { continue }
            service.disconnectedUntil = stage.logAwayUntil + dice.time(0, 5000)
        }
    }

    private func person(_ service: SimulatedService) -> SimulatedOperator {
        SimulatedOperator(service: service, stage: stage)
    }

    private var time: String { "+\((stage.now - ListStage.dawn).milliseconds)ms" }

    private func tell(_ text: String) {
        narrator?("\(time) \(text)")
        trace?("\(time) \(text)")
    }
}
