import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterRuntime
import MusterState
import MusterTesting
import MusterVerdicts
import MusterWire
import Synchronization
import Testing

@Suite struct ManagerTests {
    private static func memoryLog() -> MemoryLog {
        MemoryLog(MemoryStore(clock: { Timestamp(milliseconds: SystemClock.wallMilliseconds()) }))
    }

    @Test(.timeLimit(.minutes(30)))
    func `a manager whose log is damaged ends with that error`() async throws {
        let base = Self.memoryLog()
        try await JournalCreator(log: base, partitions: 1).createIfMissing()
        let log = FaultyLog(base)
        let lost = LogError.damaged(log: "m", reason: "its file was deleted while in use")
        log.failAppends(with: lost)
        var fleet = SmallFleet(log: base, cluster: "orders", partitions: 1)
        try await fleet.up()
        let manager = Manager(log: log, options: ManagerOptions(), logger: Logger(level: .error))
        let error = await #expect(throws: ManagerError.self) { try await manager.run() }
        guard case .log(lost) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
    }

    @Test(.timeLimit(.minutes(30)))
    func `a manager stops although its log takes no records`() async throws {
        let log = FaultyLog(Self.memoryLog())
        var options = ManagerOptions()
        options.partitions = 1
        let manager = Manager(log: log, options: options, logger: Logger(level: .error))
        let running = Task { try await manager.run() }
        try await manager.waitUntilReady()
        var fleet = SmallFleet(log: log, cluster: "orders", partitions: 1)
        try await fleet.up()
        try await eventually("a node is known") {
            try await ProjectionLoader().load(log).reader.state(of: fleet.cluster)?.nodes.isEmpty
                == false
        }
        log.failAppends(with: .unavailable(log: "m", reason: "its broker is gone"))
        running.cancel()
        await #expect(throws: Never.self) { try await running.value }
    }

    @Test(.timeLimit(.minutes(30)))
    func `a restart quarantines no heartbeat again`() async throws {
        let store = MemoryStore(clock: { Timestamp(milliseconds: SystemClock.wallMilliseconds()) })
        let log = MemoryLog(store)
        try await JournalCreator(log: log, partitions: 1).createIfMissing()
        var found: [UInt64] = []
        for offset: UInt64 in 0..<2 {
            _ = try await log.append(
                NewRecord(TopicPartition(.heartbeats, 0), key: nil, value: Array("{".utf8)))
            let manager = Manager(
                log: MemoryLog(store), options: ManagerOptions(), logger: Logger(level: .error))
            let running = Task { try await manager.run() }
            try await eventually("heartbeat \(offset) is in quarantine") {
                found = []
                try await log.read(TopicPartition(.quarantine, 0)) { record in
                    let input = try #require(QuarantineRecord(stored: record.value, JSONReader()))
                    found.append(input.position.offset.value)
                }
                return found.contains(offset)
            }
            running.cancel()
            try await running.value
        }
        #expect(found == [0, 1])
    }

    @Test(.timeLimit(.minutes(30)))
    func `partitions that are added to an input topic are read`() async throws {
        let log = GrowingLog(Self.memoryLog())
        try await log.base.createTopics([
            TopicSettings(.events, partitions: 2, cleanup: .delete(retention: nil))
        ])
        var options = ManagerOptions()
        options.partitions = 1
        let manager = Manager(log: log, options: options, logger: Logger(level: .error))
        /// Waits until a node of the cluster was decided on.
        func isKnown(_ fleet: SmallFleet) async throws {
            try await eventually("\(fleet.cluster) is known") {
                // Nothing can be loaded before the manager has begun the journal.
                let projection = try? await ProjectionLoader().load(log)
                return projection?.reader.state(of: fleet.cluster)?.nodes.isEmpty == false
            }
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await manager.run() }
            // The manager has begun to read partition 0 when it decides this.
            var first = SmallFleet(log: log, cluster: "orders", partitions: 1)
            try await first.up()
            try await isKnown(first)
            log.grow()
            let name = try #require(
                ["a", "b", "c", "d", "e", "f"].first {
                    Partitioner.partition(of: ClusterID(unchecked: $0), count: 2) == 1
                })
            var second = SmallFleet(log: log, cluster: name, partitions: 2)
            try await second.up()
            try await isKnown(second)
            group.cancelAll()
        }
    }

    @Test(.timeLimit(.minutes(30)))
    func `a manager reads the journal again if its last record has changed`() async throws {
        let base = Self.memoryLog()
        try await JournalCreator(log: base, partitions: 1).createIfMissing()
        var fleet = SmallFleet(log: base, cluster: "orders", partitions: 1)
        try await fleet.up()
        let starts = Mutex(0)
        var options = ManagerOptions()
        options.partitions = 1
        options.checkpointInterval = .milliseconds(20)
        options.onReady = { starts.withLock { $0 += 1 } }
        let manager = Manager(log: ChangingLog(base), options: options, logger: .silent)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await manager.run() }
            try await eventually("the journal is read again") { starts.withLock { $0 } > 1 }
            group.cancelAll()
        }
    }

    private static var policy: PolicyPatch {
        var patch = PolicyPatch()
        patch.lease = .seconds(30)
        patch.removalDelay = .seconds(90)
        patch.votersMin = 2
        patch.observationAgeMax = .seconds(30)
        return patch
    }

    @Test(.timeLimit(.minutes(30)))
    func `a manager adopts a cluster without commands and then orders a dead voter's removal`()
        async throws
    {
        // Every heartbeat advances the time of the log. The speed of the machine has no effect.
        let clock = ManualClock()
        let log = MemoryLog(MemoryStore(clock: { clock.now }))
        try await JournalCreator(log: log, partitions: 1).createIfMissing()
        var options = ManagerOptions()
        options.allowsShortRemovalDelay = true
        let manager = Manager(log: log, options: options, logger: Logger(level: .warning))
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await manager.run() }
            var fleet = SmallFleet(log: log, cluster: "orders", partitions: 1)
            let request = Request(
                id: RequestID(unchecked: "r1"), principal: Principal(unchecked: "ann"),
                reason: "test", validFor: .seconds(86_400), onlyAt: nil, overrides: [],
                action: .configure(Self.policy))
            try await fleet.publish(.request(request))
            try await fleet.up()
            try await eventually("the cluster is adopted") {
                try await fleet.beat(forTenSecondsOf: clock)
                let state = try await ProjectionLoader().load(log).clusters.first
                return state?.policy?.removalDelay == Self.policy.removalDelay
                    && state?.membership(of: fleet.names[2]) == .member
            }
            // A healthy cluster gets no commands, also later.
            for _ in 0..<20 { try await fleet.beat(forTenSecondsOf: clock) }
            #expect(try await log.range(of: TopicPartition(.commands, 0)).isEmpty)
            fleet.silent = [fleet.names[2]]
            var command: LogRecord?
            try await eventually("a command is issued") {
                try await fleet.beat(forTenSecondsOf: clock)
                command = try await log.readOne(Position(TopicPartition(.commands, 0), .zero))
                return command != nil
            }
            let found = try #require(command)
            let record = try CommandRecord(
                headers: found.headers, value: found.value, reader: CloudEventReader())
            #expect(record.command.action == .removeMember)
            #expect(record.command.node == fleet.names[2])
            #expect(record.command.executor.node == fleet.names[0])
            group.cancelAll()
        }
    }
}

/// A log that shows one partition of each topic until it grows.
private final class GrowingLog: WrappedLog {
    let base: any EventLog
    private let hasGrown = Atomic(false)

    init(_ base: any EventLog) { self.base = base }

    func grow() { hasGrown.store(true, ordering: .relaxed) }

    func describeTopics() async throws(LogError) -> [TopicSettings] {
        let topics = try await base.describeTopics()
        if hasGrown.load(ordering: .relaxed) { return topics }
        return topics.map { topic in
            var topic = topic
            topic.partitions = 1
            return topic
        }
    }
}

/// A log in which the first decision that is looked up has another value.
private final class ChangingLog: WrappedLog {
    let base: any EventLog
    private let hasChanged = Atomic(false)

    init(_ base: any EventLog) { self.base = base }

    func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        var record = try await base.readOne(position)
        // The first record of the journal is its header.
        guard position.partition.topic == .journal, position.offset > .zero else { return record }
        if !hasChanged.exchange(true, ordering: .relaxed) { record?.value = [0x78] }
        return record
    }
}

extension SmallFleet {
    /// Advances the clock by ten seconds, with a heartbeat in each second.
    fileprivate mutating func beat(forTenSecondsOf clock: ManualClock) async throws {
        for _ in 0..<10 {
            clock.advance(by: .seconds(1))
            try await beat()
        }
    }
}
