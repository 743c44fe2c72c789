internal import MusterFleet
package import MusterModel
internal import MusterTesting

/// The parameters of one schedule, derived from its seed: the numbers of nodes, groups and
/// processes, and the possible faults with their rates.
package struct ScheduleOptions: Sendable {
    package var managers: Int
    package var nodes: Int
    /// How many nodes are voters from the start.
    package var founders: Int
    package var groups: Int
    package var capabilities: Capabilities
    package var votersMin: UInt32
    package var windowMax: Int
    package var snapshotEvery: UInt64
    package var checkpointInterval: Duration
    package var removalDelay: Duration
    package var faults: [WorldFault.Kind]
    /// The mean time between two faults.
    package var faultInterval: Duration
    /// How many of a thousand appends fail.
    package var appendFaults: Int
    /// The mean time between two requests of operators; nil if there are none.
    package var operatorInterval: Duration?
    /// When the faults stop.
    package var calmAfter: Duration
    /// The speed of each monotonic clock, in thousandths: first managers, then agents.
    package var rates: [Int]
    package var policyChanges: [Duration] = []
    /// When the log is unreachable for minutes.
    package var outage: WorldFault?
    /// When nodes return with fewer entries, and when the clock of the log goes back or jumps.
    package var planned: [WorldFault] = []
    /// How many entries a leader keeps for lagging members.
    package var entriesKept: UInt64 = 10_000
    /// The numbers of the faults that are applied, starting with 1; nil for all.
    package var only: [Int]?
    /// The number of replicas of each group; 0: one on every node.
    package var replicas: UInt32 = 0
    /// The zones of the nodes, in turn; empty: none. Nodes without a zone have the empty one.
    package var zones: [String] = []
    /// Whether a node is in the next zone after each start of its agent.
    package var zonesChange = false
    /// Whether agents state the incarnations of groups.
    package var statesIncarnations = false
    /// The settings of rough schedules; without effect in others.
    package var rough = Roughness()
    package var bad = BadNodes()
    /// What the engine cannot tell.
    package var missing = MissingEvidence()
    /// Whether the leader says which members have caught up, and nobody tells an index.
    package var judgesMembers = false
    /// How many operators ask for permits and stop nodes.
    var stoppingOperators = 0
    /// Whether agents tell the start of their servers.
    var statesServerStart = false
    /// Whether the engine places streams on the members of the first group.
    var hasStreams = false
    /// Whether people create streams all the time, and the engine vetoes the removal of their last copies.
    var hasNewStreams = false
    /// Whether nodes start with earlier disks, snapshots and empty disks.
    var hasReturningDisks = false
    /// Those who report nonsense; nil if nobody does.
    var liars: Liars?
    /// Whether servers fail on a disk that was set back.
    var failsOnShortLog = false
    /// Whether agents report a stopped server, and the members that their server does not reach.
    var agentsReportProblems = false

    init(_ dice: inout SeededGenerator) {
        managers = dice.one(of: [1, 2, 2, 3])
        nodes = dice.one(of: [3, 3, 4, 5])
        founders = dice.one(of: [1, 2, 3, 3, 3])
        groups = dice.one(of: [1, 1, 2])
        capabilities = Capabilities(
            startsAfterAdd: dice.happens(perMille: 300),
            seed: dice.happens(perMille: 500) ? .external : .raft, learnersMax: 2,
            demote: dice.happens(perMille: 500))
        votersMin = UInt32(1 + dice.pick(3))
        windowMax = dice.one(of: [1, 4, 256])
        snapshotEvery = UInt64(dice.one(of: [8, 40, 1000]))
        checkpointInterval = .milliseconds(dice.one(of: [500, 2000, 5000]))
        removalDelay = .milliseconds(dice.one(of: [9000, 12_000]))
        faults = WorldFault.Kind.drawn.filter { _ in dice.happens(perMille: 350) }
        faultInterval = .milliseconds(dice.one(of: [500, 1200, 3000]))
        appendFaults = dice.one(of: [0, 20, 120])
        operatorInterval = dice.happens(perMille: 500) ? .milliseconds(3000) : nil
        calmAfter = .milliseconds(dice.one(of: [2500, 4500, 6500, 10_000]))
        let wrong = dice.happens(perMille: 300) ? [1000, 995, 1005] : [1000]
        rates = (0..<managers + nodes).map { _ in dice.one(of: wrong) }
    }

    /// Adds rare conditions. They have their own random numbers, so that the other schedules do not
    /// change.
    mutating func addRareConditions(_ seed: UInt64) {
        drawRareKinds(seed)
        var dice = SeededGenerator(seed: seed ^ 0x1EA9_5EC0_4D5E_ED00)
        let last = calmAfter.milliseconds
        var leaps: [Duration] = []
        if dice.happens(perMille: 150) {
            leaps = (0...dice.pick(2)).map { _ in dice.time(500, last) }
        }
        if dice.happens(perMille: 100) {
            policyChanges = (0...dice.pick(3)).map { _ in dice.time(1000, last) }
        }
        if dice.happens(perMille: 10) {
            outage = WorldFault(
                kind: .logAway, victim: 0, after: dice.time(1000, last),
                length: dice.time(90_000, 240_000))
        }
        plan(seed, perMille: 150, leaps: leaps)
        planMistakes(seed, perMille: 100)
        planHistories(seed, perMille: 200, isRough: false)
        addTruncation(seed)
        drawVersionSource(seed)
        if let outage { calmAfter = max(calmAfter, outage.after + outage.length + .seconds(5)) }
    }

    /// The parameters on one line, for failure reports.
    package var told: String {
        var parts = [
            "managers \(managers)", "nodes \(nodes)", "founders \(founders)", "groups \(groups)",
            "votersMin \(votersMin)", "windowMax \(windowMax)", "snapshotEvery \(snapshotEvery)",
            "checkpointInterval \(checkpointInterval.milliseconds) ms",
            "removalDelay \(removalDelay.milliseconds) ms", "appendFaults \(appendFaults)",
            "faultInterval \(faultInterval.milliseconds) ms",
            "calmAfter \(calmAfter.milliseconds) ms", "entriesKept \(entriesKept)",
            "seed \(capabilities.seed)", "startsAfterAdd \(capabilities.startsAfterAdd)",
            "demote \(capabilities.demote)", "rates \(rates)",
            "faults \(faults.map(\.rawValue).joined(separator: " "))",
        ]
        if let interval = operatorInterval { parts.append("operators \(interval.milliseconds) ms") }
        if capabilities.configurationVersion == .readPoint { parts.append("read points") }
        if !missing.isEmpty {
            parts.append("without \(missing.values.map(\.rawValue).joined(separator: " "))")
        }
        if capabilities.votesOnStart { parts.append("votesOnStart") }
        if hasStreams { parts.append(hasNewStreams ? "new streams" : "streams") }
        if stoppingOperators > 0 { parts.append("\(stoppingOperators) operators stop nodes") }
        if statesServerStart { parts.append("serverStart") }
        if failsOnShortLog { parts.append("servers fail on short logs") }
        if let liars { parts.append("x1 lies" + (liars.member.map { ", and n\($0 + 1)" } ?? "")) }
        if statesIncarnations { parts.append("incarnations") }
        if rough.pace > 1 { parts.append("pace \(rough.pace)") }
        if !bad.defects.isEmpty { parts.append(bad.told) }
        if replicas > 0 {
            parts += [
                "replicas \(replicas)", "zones \(zones)" + (zonesChange ? " change" : ""),
                "learnersMax \(capabilities.learnersMax)",
                "addNeedsAllVoters \(capabilities.addNeedsAllVoters)",
            ]
        }
        return parts.joined(separator: ", ")
    }

    /// How far clocks may differ from the log's clock between two records.
    package var tolerance: Duration {
        if rates.allSatisfy({ $0 == 1000 }) { return .zero }
        // Clocks are wrong by up to one in two hundred, and nothing corrects them while the log is
        // unreachable.
        return .milliseconds(100) + (outage?.length ?? .zero) / 200
    }

    /// How far a manager's estimate of the log's time may be ahead. Only heartbeats correct it, and
    /// faults that follow each other can stop all of them until shortly after the calm.
    var toleranceOfManagers: Duration {
        tolerance == .zero ? .zero : max(tolerance, (calmAfter + .seconds(5)) / 200)
    }

    /// Adds long races and short deadlines.
    mutating func makeRough(_ seed: UInt64) {
        rough = Roughness(seed: seed)
        calmAfter = max(calmAfter, rough.end)
        plan(seed, perMille: 300, leaps: rough.leaps)
        planMistakes(seed, perMille: 300)
        planHistories(seed, perMille: 500, isRough: true)
        checkpointInterval = rough.checkpointInterval
    }

    /// More nodes and groups with a number of replicas, zones, and three kinds of engine.
    mutating func makePlaced(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0x91AC_ED00_0000_0047)
        replicas = dice.one(of: [1, 2, 3, 3, 3])
        let more = 4 + dice.pick(3)
        rates += Array(repeating: 1000, count: max(0, more - nodes))
        nodes = max(nodes, more)
        groups = 2 + dice.pick(3)
        founders = dice.one(of: [1, 3, 3])
        planDeath(seed)
        // Half of the schedules have the plain cluster.
        if dice.happens(perMille: 500) { return }
        if dice.happens(perMille: 200) { replicas = dice.one(of: [4, 7]) }
        zones = dice.one(of: [[], ["a"], ["a", "b"], ["a", "b", "c"], ["a", "", "b"]])
        zonesChange = dice.happens(perMille: 300)
        switch dice.pick(3) {
        case 0: capabilities.addNeedsAllVoters = true
        case 1:
            // The server of a new voter must run before it is added.
            let seed = capabilities.startsAfterAdd ? .raft : capabilities.seed
            capabilities = Capabilities(seed: seed, learnersMax: 0)
        default: break
        }
    }

    /// In one of four schedules, a node is down until its removal is overdue. Other faults are
    /// rarer then, because most of them restart the deadline.
    private mutating func planDeath(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0xDEAD_0DE5_0000_001B)
        guard dice.happens(perMille: 250) else { return }
        let death = WorldFault(
            kind: .nodeCrash, victim: dice.pick(60), after: dice.time(6000, 14_000),
            length: removalDelay + dice.time(4000, 14_000))
        planned.append(death)
        faultInterval = .seconds(8)
        calmAfter = max(calmAfter, death.after + death.length)
    }

    /// In one of five schedules, chooses the kinds of faults again and prefers those that were
    /// rarely applied while something was in progress.
    private mutating func drawRareKinds(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0x5A4E_0F0F_0000_0035)
        guard dice.happens(perMille: 200) else { return }
        faults = WorldFault.Kind.drawn.filter { dice.happens(perMille: $0.rarity) }
    }

    /// Plans mistakes of people.
    private mutating func planMistakes(_ seed: UInt64, perMille: Int) {
        let last = max(3000, calmAfter.milliseconds)
        var dice = SeededGenerator(seed: seed ^ 0x0715_7A4E_0000_0044)
        guard dice.happens(perMille: perMille) else { return }
        planned += (0...dice.pick(4)).map { _ in
            WorldFault(
                kind: dice.one(of: [.wrongServer, .otherCluster, .lateFollowers]),
                victim: dice.pick(60), after: dice.time(1500, last), length: dice.time(2000, 9000))
        }
    }

    /// Plans logs that lose entries, and a clock of the log that goes back, each with its own
    /// random numbers, and a clock that jumps at the given times.
    private mutating func plan(_ seed: UInt64, perMille: Int, leaps: [Duration]) {
        let last = max(3000, calmAfter.milliseconds)
        func draw(_ salt: UInt64, _ one: (inout SeededGenerator) -> WorldFault) -> [WorldFault] {
            var dice = SeededGenerator(seed: seed ^ salt)
            guard dice.happens(perMille: perMille) else { return [] }
            return (0...dice.pick(4)).map { _ in one(&dice) }
        }
        planned = draw(0x5406_7106_0000_0058) { dice in
            WorldFault(
                kind: .logShortened, victim: dice.pick(60), after: dice.time(1500, last),
                length: dice.time(300, 9000))
        }
        planned += draw(0x5E7B_ACC5_0000_0116) { dice in
            WorldFault(
                kind: .clockBack, victim: 0, after: dice.time(1500, last), length: .seconds(2))
        }
        planned += leaps.map {
            WorldFault(kind: .clockLeap, victim: 0, after: $0, length: .seconds(2))
        }
    }

    /// Adds logs that are truncated, with their own random numbers. Engines without snapshots keep
    /// all entries that an absent node may need.
    private mutating func addTruncation(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0x7A11_C07E_0000_0061)
        let sendsSnapshots = capabilities.seed == .raft || capabilities.startsAfterAdd
        entriesKept = dice.one(
            of: sendsSnapshots ? [10_000, 400, 100, 30] : [10_000, 10_000, 1500])
        if !sendsSnapshots && outage != nil { entriesKept = 100_000 }
    }

    /// Some engines, such as etcd, give a configuration no version of its own.
    private mutating func drawVersionSource(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0x4EAD_9017_0000_0063)
        if dice.happens(perMille: 250) { capabilities.configurationVersion = .readPoint }
    }

    /// Removes all faults.
    package mutating func makeCalm() {
        faults = []
        bad = BadNodes()
        planned = []
        policyChanges = []
        outage = nil
        appendFaults = 0
        operatorInterval = nil
    }
}

/// A fault in a simulated world.
package struct WorldFault: Sendable {
    /// The kinds of faults.
    package enum Kind: String, CaseIterable, Sendable {
        case managerCrash, managerPause, managerCut, journalLag, ownershipOverlap
        case producerReplaced
        case nodeCrash, nodePause, nodeCut, partition, diskLost, agentCrash, agentCut
        case oldIncarnation
        case logAway, massOutage, drift, hostileBytes, staleObservation, duplicatedInput
        case clockLeap, logShortened, clockBack
        case wrongServer, otherCluster, lateFollowers
        case serverStop, strayCluster, groupRecreated
        case diskCopied, diskSwapped

        /// Faults that occur repeatedly. The schedule sets the times of the others.
        static let drawn = allCases.filter { !planned.contains($0) }
        private static let planned: [Self] = [
            .clockLeap, .logShortened, .clockBack, .wrongServer, .otherCluster, .lateFollowers,
            .serverStop, .strayCluster, .groupRecreated, .diskCopied, .diskSwapped,
        ]
    }

    package var kind: Kind
    /// The manager or node that is affected.
    package var victim: Int
    /// When it begins, if the schedule sets this.
    package var after: Duration = .zero
    package var length: Duration
}
