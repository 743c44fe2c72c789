internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterWire

/// The loop of one manager with an in-memory log, on one thread: the cost of decisions without that
/// of a real log.
package struct LoopBenchmark {
    package init() {}

    /// A new node joins in each of `services` services: it starts, its join starts, and its first
    /// command is issued.
    ///
    /// - Returns: the seconds, and the number of decisions.
    package func sustained(_ services: Int) throws -> (seconds: Double, decisions: Int) {
        let services = (0..<services).map { SampleService($0) }
        var world = try founded(services)
        // A new manager waits for a new heartbeat.
        world.moment += .milliseconds(1)
        world.append(services.map(\.joined))
        let (before, decided) = (world.worked, world.end(.journal))
        try world.work()
        let commands = world.end(.commands)
        guard commands == services.count else {
            throw BenchmarkFailure("\(commands) commands for \(services.count) newcomers")
        }
        let seconds = (world.worked - before) / .seconds(1)
        return (seconds, world.end(.journal) - decided)
    }

    /// Reads `count` heartbeats of a thousand services.
    ///
    /// - Returns: the seconds.
    package func heartbeats(_ count: Int) throws -> Double {
        let services = (0..<1000).map { SampleService($0) }
        var world = try founded(services)
        world.append((0..<count).map { services[$0 % services.count].heartbeat($0) })
        let before = world.worked
        try world.work()
        return (world.worked - before) / .seconds(1)
    }

    /// A fleet without changes. Every node sends a heartbeat every three seconds, and reports all
    /// its groups every two seconds.
    ///
    /// - Returns: the processor time of the loop as a share of the log's time.
    package func fleet(
        _ count: Int, nodeCount: Int = 9, groupCount: Int = 16, seconds: Int = 30
    ) throws -> Double {
        let services = (0..<count).map {
            SampleFleet($0, nodeCount: nodeCount, groupCount: groupCount)
        }
        var world = try LoopWorld()
        // In parts, as from a real log. Otherwise the waiting records would use most of the memory.
        for start in stride(from: 0, to: count, by: 50) {
            for service in services[start..<min(start + 50, count)] {
                world.append(service.founded)
            }
            try world.work()
        }
        var (before, decided) = (world.worked, 0)
        // The first seconds do not count, because the state of nodes and groups is created then.
        for second in 0..<(seconds + 6) {
            if second == 6 { (before, decided) = (world.worked, world.end(.journal)) }
            world.moment = .seconds(second)
            for service in services {
                if second % 3 == 0 { world.append(service.beats(second)) }
                if second % 2 == 0 { world.append(service.observed(second, isSoft: true)) }
            }
            try world.work()
        }
        guard world.end(.journal) == decided else {
            throw BenchmarkFailure("\(world.end(.journal) - decided) decisions in a fleet at rest")
        }
        return (world.worked - before) / .seconds(1) / Double(seconds)
    }

    /// Observations with news, one after another, in a service of 15 nodes with 100 groups.
    ///
    /// - Returns: the seconds of one observation, from its record until its decision was read back
    ///   and published: without other services, and with `others` services without changes. Each
    ///   value is the best of several alternating rounds of `count` observations.
    package func observation(
        _ count: Int, beside others: Int, nodeCount: Int = 15, groupCount: Int = 100,
        rounds: Int = 5
    ) throws -> (alone: Double, beside: Double) {
        let large = SampleFleet(0, nodeCount: nodeCount, groupCount: groupCount)
        var (alone, crowded) = (try LoopWorld(), try LoopWorld())
        alone.append(large.founded)
        crowded.append(large.founded)
        for number in 0..<others {
            crowded.append(SampleFleet(number + 1, nodeCount: 9, groupCount: 16).founded)
        }
        try alone.work()
        try crowded.work()
        var best = (alone: Double.infinity, beside: Double.infinity)
        for round in 0..<rounds {
            let news = (0..<count).map { large.news(round * count + $0) }
            best.alone = min(best.alone, try alone.seconds(for: news))
            best.beside = min(best.beside, try crowded.seconds(for: news))
        }
        return best
    }

    private func founded(_ services: [SampleService]) throws -> LoopWorld {
        var world = try LoopWorld()
        world.append(services.flatMap { [$0.configured, $0.founded] })
        world.append(services.map { $0.observed(isSoft: false) })
        world.append(services.flatMap(\.signs))
        try world.work()
        return world
    }
}

/// A log with one partition that keeps only unread records, and the loop of a manager.
private struct LoopWorld {
    /// The time that has passed in the log and for the manager.
    var moment: Duration = .zero
    private var loop: ManagerLoop
    /// The unread records of each topic.
    private var unread: [Topic: [LogRecord]] = [:]
    private var ends: [Topic: UInt64] = [:]
    private var reading: Set<Topic> = [.journal]
    /// The processor time that the loop has used.
    private(set) var worked: Duration = .zero
    private static let dawn = Timestamp(milliseconds: 1_700_000_000_000)

    init() throws {
        let header = SampleChain.header
        var journal = JournalReader()
        try journal.take(header: header.bytes, of: 0)
        ends[.journal] = 1
        let identity = ManagerIdentity(id: Identifier(high: 1, low: 1), version: "0.1.0")
        loop = ManagerLoop(
            settings: ManagerSettings(identity: identity), reader: journal, checkpoints: [],
            newest: Self.dawn, now: .zero)
        try perform(handle([.assigned([0])]))
    }

    func end(_ topic: Topic) -> Int { Int(ends[topic] ?? 0) }

    mutating func append(_ records: [NewRecord]) {
        for record in records { _ = append(record) }
    }

    private mutating func append(_ record: NewRecord) -> Appended {
        let topic = record.partition.topic
        let offset = Offset(ends[topic] ?? 0)
        ends[topic] = offset.value + 1
        switch topic {
        case .events, .requests, .heartbeats, .journal:
            unread[topic, default: []].append(
                LogRecord(
                    position: Position(record.partition, offset), appended: Self.dawn + moment,
                    key: record.key, headers: record.headers, value: record.value))
        case .commands, .members, .snapshots, .quarantine: break
        }
        return Appended(offset: offset, appended: Self.dawn + moment)
    }

    /// The processor time for these records. They arrive one millisecond apart, and each is
    /// decided.
    mutating func seconds(for records: [NewRecord]) throws -> Double {
        let (before, decided) = (worked, end(.journal))
        for record in records {
            moment += .milliseconds(1)
            append([record])
            try work()
        }
        guard end(.journal) == decided + records.count else {
            throw BenchmarkFailure(
                "\(end(.journal) - decided) decisions of \(records.count) records")
        }
        return (worked - before) / .seconds(1) / Double(records.count)
    }

    /// Runs the loop until there is nothing left to do.
    mutating func work() throws {
        while true {
            var inputs: [LoopInput] = []
            for topic in Topic.allCases where reading.contains(topic) {
                let all = unread[topic] ?? []
                for start in stride(from: 0, to: all.count, by: 2048) {
                    let some = Array(all[start..<min(start + 2048, all.count)])
                    inputs.append(.records(.copying(some, of: TopicPartition(topic, 0))))
                }
                unread[topic] = []
            }
            // Like the driver, read all available records in one turn.
            let isNews = !inputs.isEmpty
            var isDone = true
            for input in inputs.map({ [$0] }) + [[]] {
                let effects = handle(input)
                isDone = isDone && effects.isEmpty
                try perform(effects)
            }
            let isDue = loop.wakeUp.map { $0 <= moment } ?? false
            if isDone && !isNews && !isDue { return }
        }
    }

    private mutating func handle(_ inputs: [LoopInput]) -> [LoopEffect] {
        let began = Stopwatch.processorTime
        defer { worked += Stopwatch.processorTime - began }
        return loop.handle(inputs, now: moment)
    }

    private mutating func perform(_ effects: [LoopEffect]) throws {
        var inputs: [LoopInput] = []
        for effect in effects {
            switch effect {
            case .append(let token, let record):
                inputs.append(.appended(token: token, append(record)))
            case .askJournalEnd(let ask, _):
                inputs.append(.journalEnd(ask: ask, Offset(ends[.journal] ?? 0)))
            case .begin(let ask, let partition, _, _):
                let places = [Topic.events, .requests, .heartbeats].map { TopicPartition($0, 0) }
                let beginning = TakeoverOffsets(
                    ask: ask, partition: partition,
                    kept: places.map { ($0, Offset.zero..<Offset.zero) },
                    heartbeats: SortedMap(), journalEnd: Offset(1))
                inputs.append(.began(beginning))
            case .read(let partition, _): reading.insert(partition.topic)
            case .stopReading(let partition): reading.remove(partition.topic)
            case .say(let remark) where remark.level == .error || remark.level == .warning:
                throw BenchmarkFailure(remark.text)
            case .say, .check, .askInputEnds, .ended: break
            case .restart(let reason), .halt(let reason):
                throw BenchmarkFailure(reason)
            }
        }
        if !inputs.isEmpty { try perform(handle(inputs)) }
    }
}
