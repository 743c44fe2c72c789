internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterRuntime
internal import MusterSQLite
internal import MusterWire

/// Writes a SQLite log that began in the past.
///
/// The real loop of a manager runs on a manual clock, so the log has the decisions, snapshots and
/// checkpoints of a manager. Each command succeeds. The creator must call `close`.
final class StagedLog {
    let path: String
    let log: SQLiteLog
    /// The clusters whose nodes send heartbeats and reports.
    var fleets: [SampleFleet] = []
    /// The seconds since the log began.
    private(set) var second = 0
    /// The bytes of all decisions so far.
    private(set) var journalBytes = 0
    /// Gets the record of each decision.
    var onDecision: (([UInt8]) throws -> Void)?
    private var world: LoopWorld
    private let file: BareSQLite
    private var unsaved: [LogRecord] = []
    /// Retention would have deleted earlier heartbeats, so they are not written at all.
    private let heartbeatsFrom = StagedLog.now - .seconds(3600)
    private var lastSkippedHeartbeat: LogRecord?
    private var isHandedOver = false

    private static var now: Timestamp { Timestamp(milliseconds: SystemClock.wallMilliseconds()) }

    /// - Parameter age: the seconds from the beginning of the log to the present.
    init(path: String, age: Int) async throws {
        self.path = path
        let dawn = Self.now - .seconds(age)
        world = try LoopWorld(dawn: dawn)
        world.written = []
        var options = SQLiteLog.Options()
        // Upkeep runs only when the past is complete.
        options.upkeepInterval = .seconds(86_400)
        log = try await SQLiteLog.open(path: path, options: options)
        try await log.createTopics(TopicSettings.standard(partitions: 1))
        file = try BareSQLite(path: path)
        try file.execute("PRAGMA synchronous = OFF; PRAGMA busy_timeout = 10000")
        unsaved = [
            LogRecord(
                position: Position(SampleChain.partition, .zero), appended: dawn, key: nil,
                headers: [], value: SampleChain.header.bytes)
        ]
    }

    func close() async {
        file.close()
        await log.close()
    }

    /// The state of the first cluster.
    var state: ClusterState { world.loop.reader.clusters[0].state }
    var states: [ClusterState] { world.loop.reader.clusters.map(\.state) }

    // MARK: The past

    func found(_ fleet: SampleFleet) throws {
        fleets.append(fleet)
        try publish(fleet.founded)
    }

    /// Appends records at the present second, and lets the manager work.
    func publish(_ records: [NewRecord]) throws {
        world.moment = .seconds(second)
        world.append(records)
        try world.work()
        var answers: [NewRecord] = []
        for record in exchange(&world.written, with: []) ?? [] {
            let topic = record.position.partition.topic
            if topic == .journal, let value = record.value {
                journalBytes += value.count
                try onDecision?(value)
            }
            if topic == .commands { answers.append(try Self.success(of: record)) }
            if topic == .heartbeats, record.appended < heartbeatsFrom {
                lastSkippedHeartbeat = record
            } else {
                unsaved.append(record)
            }
        }
        if unsaved.count > 10_000 { try save() }
        if !answers.isEmpty { try publish(answers) }
    }

    /// Lets time pass, with heartbeats and reports at the default intervals.
    func pass(seconds: Int) throws {
        for _ in 0..<seconds { try publish(nextSecond()) }
    }

    /// Lets time pass cheaply: nodes are heard only every `interval` seconds, and at the end. The
    /// lease has to be longer than that.
    func leap(to end: Int, heardEvery interval: Int) throws {
        while second < end {
            second = min(end, second + interval)
            try publish(fleets.flatMap { $0.beats(second) + $0.observed(second, isSoft: true) })
        }
    }

    /// Completes the past, and applies retention and compaction to it.
    func reachPresent() async throws {
        try await keepUp()
        if let last = lastSkippedHeartbeat {
            let (first, time) = (last.position.offset.next.value, last.appended.milliseconds)
            try file.execute(
                "INSERT INTO cuts VALUES ('heartbeats', 0, \(first), \(first), \(time), 0)")
        }
        try await log.maintain()
        // From now on other processes use the file, and only the backend may run checkpoints.
        try file.execute("PRAGMA wal_checkpoint(TRUNCATE); PRAGMA wal_autocheckpoint = 0")
    }

    // MARK: The present

    /// Adds the seconds that have passed on the wall clock.
    func keepUp() async throws {
        while world.dawn + .seconds(second + 1) <= Self.now {
            let records = nextSecond()
            if isHandedOver {
                try await log.appendAll(1) { _ in records }
            } else {
                try publish(records)
            }
        }
        if isHandedOver { return }
        try publish([presence])
        try save()
    }

    /// Ends the staged manager like a crash, so that other processes may append. The nodes go on.
    func handOver() async throws {
        try await keepUp()
        isHandedOver = true
    }

    // MARK: Records

    private func nextSecond() -> [NewRecord] {
        second += 1
        let beats = second.isMultiple(of: 3) ? fleets.flatMap { $0.beats(second) } : []
        guard second.isMultiple(of: 2) else { return beats }
        return beats + fleets.flatMap { $0.observed(second, isSoft: true) }
    }

    /// The record by which the driver of a loop shows that its manager runs.
    private var presence: NewRecord {
        let identity = world.loop.settings.identity
        let record = ManagerRecord(
            manager: identity.id, version: identity.version, host: "bench", group: "muster",
            started: world.dawn, interval: .seconds(10), partitions: [0])
        return NewRecord(record.outgoing())
    }

    private static func success(of record: LogRecord) throws -> NewRecord {
        let sent = try CommandRecord(
            headers: record.headers, value: record.value, reader: CloudEventReader())
        let report = CommandReport(command: sent.id, executor: sent.command.executor, detail: "")
        return sent.cluster.record(.fact(.commandSucceeded(report)), "done-\(sent.id)")
    }

    private func save() throws { try file.insert(exchange(&unsaved, with: [])) }
}
