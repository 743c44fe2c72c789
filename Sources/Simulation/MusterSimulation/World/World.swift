internal import MusterAgent
internal import MusterCore
package import MusterFleet
internal import MusterJournal
package import MusterLog
internal import MusterManager
package import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterViews
internal import MusterWire

/// Muster with one cluster and its own clock: the real loops of managers and agents, a
/// simulated log and a model of Raft groups. One seed determines everything random.
///
/// ```
///  faults and requests ──► calm: faults end, a person follows advice ──► converged ──► restart of all processes
/// ```
///
/// The world takes one `WorldEvent` after another from its queue. Its extensions make things happen: they
/// run managers, agents and groups, and apply faults. The types in the folder `Judges` only read the world,
/// and answer with a `Judgement`. Those in `Checks` read the journal. The first breach ends the schedule.
///
/// For example, a fault crashes n3, and a manager decides to remove it. `JournalReference` makes that decision
/// again. When the leader's agent proposes the removal, `ChangeJudge` counts the voters that really run.
package struct World {
    /// A broken promise and its time.
    package struct Violation: Error, CustomStringConvertible {
        package let description: String
    }

    static let cluster = ClusterID(unchecked: "orders")
    /// The number of partitions when the journal was created.
    static let partitions: Int32 = 2
    /// A number of partitions with which the cluster would belong to another one.
    private static let partitionsGrown: Int32 = 5
    static let dawn = Timestamp(milliseconds: 1_700_000_000_000)
    /// How long everything may take to converge after the faults have stopped.
    static let patience: Duration = .seconds(150)

    package internal(set) var options: ScheduleOptions
    var dice: SeededGenerator
    var now = World.dawn
    /// How far the clock of the log is ahead of the world's time.
    var leap: Duration = .zero
    /// The largest value that `leap` has had.
    var logClockLeadMax: Duration = .zero
    /// Whether the clock of the log ever went back.
    var hasLogClockGoneBack = false
    package internal(set) var step = 0
    var queue = EventQueue<WorldEvent>()
    var log: SimulatedLog
    var reference: JournalReference
    /// The reader of the other cluster, if there is one.
    var neighbour: JournalReference?
    var managers: [SimulatedManager] = []
    var nodes: [SimulatedMachine] = []
    package internal(set) var groups = SortedMap<GroupID, SimulatedGroup>()
    var groupsSteppedAt = World.dawn
    var isCalm = false
    var isOver = false
    /// The groups whose members somebody changed without Muster.
    var drifted: Set<GroupID> = []
    /// The nodes whose role somebody changed by hand. They keep it.
    var nodesWithRoleSetByHand: Set<NodeID> = []
    /// Logs that lost entries, by store.
    var shortLogs: [StoreID: [ShortLog]] = [:]
    /// The nodes whose agent has observed the server of another one.
    var strayed: Set<NodeID> = []
    /// The nodes whose announcement reached the log late, after it had seemed lost.
    var announcedLate: Set<NodeIdentity> = []
    var histories = WorldHistories()
    /// The members that each group has really had, the oldest first.
    var pastMembers = SortedMap<GroupID, [SortedMap<NodeID, SimulatedGroup.Seat>]>()
    var committed = SortedMap<GroupID, UInt64>()
    /// Whether a group lost acknowledged writes by the vote of a short log, or a disk that it needs.
    var hasLostWrites = false
    var repairJudge: RepairJudge?
    /// How many moves were started until the faults stopped.
    var movesBeforeCalm = 0
    var faults = 0
    /// The applied faults with their numbers, for failure reports.
    package internal(set) var story: [String] = []
    /// The leader of each group before the present one, and until when followers still name it.
    var earlierLeaders = SortedMap<GroupID, NodeID>()
    var leadersLateUntil = World.dawn
    /// Until when the log is unreachable.
    var logAwayUntil = World.dawn
    var requests = 0
    var operators: [StoppingOperator] = []
    var outages = Outages()
    var streams = SimulatedStreams()
    var copyJudge = CopyJudge()
    var diagnosisMemory = DiagnosisJudge.Memory()
    /// The policy that people want.
    private(set) var wantedPolicy = PolicyPatch()
    var settledSince: Timestamp?
    var personMemory = SimulatedPerson.Memory()
    /// Whether the agents were restarted after the world had converged.
    var hasRestartedProcesses = false
    package internal(set) var coverage = WorldCoverage()
    let decoder = CloudEventReader()
    /// The records that agents read, in order; nil for unreadable ones.
    var commandsRead: [AgentInput?] = []
    var membersRead: [AgentInput?] = []
    /// Receives everything that happens, line by line.
    var trace: ((String) -> Void)?
    /// Receives the story in the notation of the test scripts, line by line.
    var narrator: ((String) -> Void)?
    /// Receives the number of decisions and the groups as they really are, after each step.
    package var witness: ((Int, SortedMap<GroupID, SimulatedGroup>) -> Void)?
    /// A condition that must hold after each step, in addition to the promises.
    var condition: ((WorldCoverage) -> Breach?)?

    package init(seed: UInt64, change: (inout ScheduleOptions) -> Void = { _ in }) {
        dice = SeededGenerator(seed: seed)
        var options = ScheduleOptions(&dice)
        options.addRareConditions(seed)
        change(&options)
        self.options = options
        let header = JournalHeader(
            log: Identifier(high: 7, low: seed), partitions: UInt32(Self.partitions))
        reference = JournalReference(
            header: header, cluster: Self.cluster, tolerance: options.toleranceOfManagers)
        log = SimulatedLog(
            width: options.rough.isGrown ? Self.partitionsGrown : Self.partitions)
        if options.rough.hasNeighbour {
            let name = Self.neighbour(of: reference.home)
            neighbour = JournalReference(
                header: header, cluster: name, tolerance: options.toleranceOfManagers)
        }
        for partition in 0..<Self.partitions {
            let record = header.outgoing(partition: UInt32(partition))
            _ = log.append(NewRecord(record, partition), at: now)
        }
        managers = (0..<options.managers).map { _ in SimulatedManager() }
        addNodes()
        wantedPolicy = firstPolicy
    }

    private mutating func addNodes() {
        for number in 0..<options.nodes {
            let id = NodeID(unchecked: "n\(number + 1)")
            let identity = NodeIdentity(node: id, store: identifier(), start: Incarnation(0))
            nodes.append(SimulatedMachine(identity: identity))
        }
        for number in 0..<options.groups {
            let id = GroupID(unchecked: "g\(number + 1)")
            // Placed groups begin on different nodes.
            let first = options.replicas > 0 ? number : 0
            let seats = (0..<options.founders).map { (first + $0) % nodes.count }
            let voters = seats.map { (nodes[$0].identity.node, nodes[$0].identity.store) }
            groups[id] = SimulatedGroup(
                id: id, capabilities: options.capabilities, voters: voters, commit: 100,
                bytes: 20_000_000)
            groups.update(id) { $0.entriesKept = options.entriesKept }
            for index in seats {
                nodes[index].servers[id] = SimulatedNode.Server(isRunning: true, log: 100)
            }
        }
    }

    mutating func identifier() -> Identifier { Identifier(high: dice.next(), low: dice.next()) }

    var sinceDawn: Duration { now - Self.dawn }

    /// A clock that began at dawn, and counts so many microseconds in a millisecond.
    func clock(rate: Int) -> Duration {
        Duration(attoseconds: Int128(sinceDawn.milliseconds * Int64(rate)) * 1_000_000_000_000)
    }

    /// The time of the log's clock, which records carry.
    var logNow: Timestamp { now + leap }

    func violation(_ promise: Promise, _ text: String) -> Violation {
        let place = "(step \(step), after \(sinceDawn.milliseconds) ms)"
        return Violation(description: "\(promise.rawValue): \(text) \(place)")
    }

    /// - Parameter manager: the one that broke the promise, if it was one of them.
    func demand(_ breach: Breach?, of manager: Int? = nil) throws {
        guard let breach else { return }
        throw violation(breach.promise, (manager.map { "M\($0): " } ?? "") + breach.text)
    }

    /// Counts the cases, and throws the first breach among them.
    mutating func demand(_ judgements: [Judgement], about subject: JudgeTally.Subject)
        throws(Violation)
    {
        guard let breach = coverage.judges.count(judgements, of: subject) else { return }
        throw violation(breach.promise, breach.text)
    }

    mutating func add(_ event: WorldEvent, in delay: Duration) {
        queue.add(event, at: now + delay)
    }

    /// Adds a line with the time to the story, in the notation of the test scripts.
    func narrate(_ text: @autoclosure () -> String) {
        guard let narrator else { return }
        let moment = sinceDawn.milliseconds
        let rest = String(1000 + moment % 1000).dropFirst()
        narrator("+\(moment / 1000).\(rest)s \(text())")
    }

    func tell(_ text: @autoclosure () -> String) {
        if let trace { trace("\(sinceDawn.milliseconds) ms \(text())") }
    }

    // MARK: Running

    /// Runs the schedule to its end.
    ///
    /// - Throws: `Violation`.
    package mutating func run() async throws {
        planFirstEvents()
        try await advance(until: nil)
        try compareStates()
        try await compareLoads()
        // A schedule that people have to finish ends while inputs may still arrive.
        let isQuiet =
            settledSince != nil && managers.allSatisfy { $0.loop?.busyClusters.isEmpty ?? true }
        try demand(
            reference.skipped(isQuiet: isQuiet) ?? neighbour?.skipped(isQuiet: isQuiet)
                ?? unanswered)
    }

    mutating func planFirstEvents() {
        for index in managers.indices { add(.beginManager(index), in: dice.time(0, 500)) }
        for index in nodes.indices {
            nodes[index].isUp = true
            add(.beginAgent(index), in: dice.time(100, index < 3 ? 1000 : 5000))
        }
        add(.raft, in: .milliseconds(200))
        configure()
        if !options.faults.isEmpty { add(.fault, in: dice.time(500, 4000)) }
        for fault in options.rough.absences + options.planned {
            add(.planned(fault), in: fault.after)
        }
        for moment in options.policyChanges { add(.policy, in: moment) }
        if let outage = options.outage { add(.planned(outage), in: outage.after) }
        for moment in options.rough.wishes { add(.wish, in: moment) }
        if neighbour != nil { add(.neighbour, in: dice.time(300, 2000)) }
        if let interval = options.operatorInterval { add(.operators, in: interval) }
        beginStoppingOperators()
        beginStreams()
        beginJudgingRepair()
        if options.liars != nil { add(.lies, in: .seconds(2)) }
        add(.calm, in: options.calmAfter)
    }

    /// - Parameter end: nil for the end of the schedule.
    mutating func advance(until end: Timestamp?) async throws {
        while !isOver, end.map({ now < $0 }) ?? true, let (at, event) = queue.next() {
            now = max(now, at)
            if isStale(event) { continue }
            step += 1
            try await happen(event)
            witness?(reference.count, groups)
            try demand(breach ?? condition?(coverage))
            if step % 200 == 0 {
                try compareStates()
                try demand(deadlock ?? overlookedChange)
            }
        }
    }

    /// Whether the check was replaced by a later one.
    private func isStale(_ event: WorldEvent) -> Bool {
        switch event {
        case .manager(let index): managers[index].turnAt != now || managers[index].process == nil
        case .agent(let index): nodes[index].turnAt != now || nodes[index].process == nil
        default: false
        }
    }

    private mutating func happen(_ event: WorldEvent) async throws {
        switch event {
        case .manager(let index): try turnManager(index)
        case .beginManager(let index): try await beginManager(index)
        case .assign(let index, let partitions, let division):
            assign(index, partitions, division: division)
        case .agent(let index): try turnAgent(index)
        case .beginAgent(let index): beginAgent(index)
        case .land(let record, let sender): land(record, from: sender)
        case .raft: try stepGroups()
        case .work(let index, let epoch, let work): goOn(index, epoch, work)
        case .fault: beginFault()
        case .over(let fault): endFault(fault)
        case .operators: operate()
        case .stopper(let index): try turn(ofOperator: index)
        case .streamUser: useStreams()
        case .lies: tellLies()
        case .neighbour: disturbNeighbour()
        case .wish: requestChangeOfLeader()
        case .planned(let fault): make(fault)
        case .policy: changePolicy()
        case .calm where isCalm: break
        case .calm:
            try demandRepair()
            becomeCalm()
        case .look: try look()
        }
    }

    // MARK: The log

    /// How many partitions each of its topics has.
    package var partitions: Int32 { log.width }

    /// What lies in a partition of its log.
    package func records(of partition: TopicPartition) -> [LogRecord] {
        log.records[partition] ?? []
    }

    /// Appends a record and wakes its readers.
    @discardableResult
    mutating func append(_ record: NewRecord) -> Appended {
        let found = log.append(record, at: logNow)
        readForAgents(found)
        let sequence = reference.decisions.count
        if reference.note(found, in: log), reference.decisions.count > sequence {
            coverage.note(reference.newest)
            judgeNewestDecision()
            tell("decided \(reference.decisions.count): \(reference.newest)")
            for event in reference.newest {
                narrate(EventNotation.line(event))
                noteRolesLeftToPeople(event, before: reference.states[sequence])
                noteExpiry(event)
                if options.hasReturningDisks { noteVoters(event) }
                if options.hasStreams {
                    judgeCopies(after: event, before: reference.states[sequence])
                }
                if !isCalm { repairJudge?.note(event, before: reference.states[sequence]) }
            }
        }
        _ = neighbour?.note(found, in: log)
        wakeReaders(of: found)
        return Appended(offset: found.position.offset, appended: logNow)
    }

    private mutating func judgeNewestDecision() {
        let judge = BeliefJudge(world: self)
        if judge.isRealGroupGivenUp { hasLostWrites = true }
        demandOfNewestDecision([judge.judgement], about: .beliefs)
        demandOfNewestDecision(EndingJudge(world: self).judgements, about: .endings)
    }

    /// Counts the cases. A breach among them ends the schedule after this step.
    mutating func demandOfNewestDecision(
        _ judgements: [Judgement], about subject: JudgeTally.Subject
    ) {
        if let breach = coverage.judges.count(judgements, of: subject) {
            reference.failNewest(breach.promise, breach.text)
        }
    }

    private mutating func wakeReaders(of record: LogRecord) {
        let partition = record.position.partition
        for index in managers.indices where managers[index].reads[partition] != nil {
            wakeManager(index, in: dice.time(10, 250))
        }
        guard partition.partition == reference.home else { return }
        switch partition.topic {
        case .commands:
            // Other agents see the record when they read next.
            guard case .command(let read)?? = commandsRead.last,
                let index = machineIndex(of: read.command.executor.node)
            else { return }
            if nodes[index].process != nil { wakeAgent(index, in: dice.time(5, 150)) }
        case .members:
            for index in nodes.indices where nodes[index].process != nil {
                wakeAgent(index, in: dice.time(50, 800))
            }
        default: return
        }
    }

    /// Sends a message that comes neither from an agent nor from a manager.
    mutating func send(
        _ content: InputMessage.Content, of cluster: ClusterID = World.cluster,
        from source: String, in delay: Duration
    ) {
        requests += 1
        let origin = EventOrigin(id: "\(source)-\(requests)", source: "/muster/\(source)")
        let partition = dice.happens(perMille: 50) && !isCalm ? anotherPartition : reference.home
        let message = InputMessage(cluster, content)
        add(.land(NewRecord(message.outgoing(origin), partition)), in: delay)
    }

    // MARK: Every way to fold is one fold

    /// Checks that the whole state of each manager equals the state after the accepted records that
    /// it has read.
    private func compareStates() throws {
        for (index, manager) in managers.enumerated() {
            guard let loop = manager.loop else { continue }
            try demand(disagreement(with: loop, whole: true), of: index)
        }
    }

    /// Checks that loaders with and without snapshots get the same states as the record-by-record
    /// fold.
    private func compareLoads() async throws {
        let copy = try log.memoryLog()
        var loader = ProjectionLoader()
        for (usesSnapshots, promise) in [(false, Promise.readersAgree), (true, .snapshotsAgree)] {
            loader.usesSnapshots = usesSnapshots
            let reader = try await loader.load(copy).reader
            for known in [reference, neighbour].compactMap({ $0 }) {
                let state = known.count == 0 ? nil : known.state
                if reader.state(of: known.cluster) == state { continue }
                throw violation(promise, "a loader comes to another state of \(known.cluster)")
            }
        }
    }
}
