import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire

/// A log and some managers that may each own any partition. A seed determines the order of steps
/// and faults.
///
/// Appends are late, repeated, or succeed after their failure was reported. Managers crash and
/// start, producers are replaced, and partitions move between managers.
struct JournalWorld {
    /// A broken rule, and the step after which it was found.
    struct Violation: Error, CustomStringConvertible {
        var step: Int
        var sentence: String
        var description: String { "step \(step): \(sentence)" }
    }

    static let partitions: UInt32 = 2
    static let dawn = Timestamp(milliseconds: 1_700_000_000_000)

    var random: SeededGenerator
    var now = JournalWorld.dawn
    /// The difference between the log's clock and the true time. The managers' own clocks follow
    /// the true time.
    var clockOffset: Duration = .zero { didSet { clockMax = max(clockMax, clock) } }
    private var clockMax = JournalWorld.dawn
    var step = 0
    var log = SimulatedLog(width: Int32(JournalWorld.partitions))
    var managers: [WorldManager?] = []
    /// Records that crashed managers and replaced producers left. Each list is appended in order,
    /// late or never.
    var orphans: [[NewRecord]] = []
    var inputs: [Position: WorldInput] = [:]
    var fleets: [WorldFleet]
    var audit: JournalAudit
    /// The number of faults so far. Each may make the records in flight void.
    var faultCount = 0
    var isCalm = false
    /// Partitions without a leader: every append fails.
    var leaderless: Set<TopicPartition> = []
    /// Whether managers begin with the latest heartbeats only, as with a real log.
    var readsOnlyRecent = false
    var driverReportsPartitionEnds = false
    var windowMax = 4
    var queueMax = 20_000
    var recordBytesMax = JournalRecord.bytesMax
    var clustersPerCallMax = 256
    var checkpointInterval: Duration = .milliseconds(200)
    /// How often the journal is read before other partitions, per thousand.
    var journalFirst = 500
    /// How often an append has a fault, per thousand.
    var faults = 160
    /// Whether inputs only alternate between a few values. Many of them decide nothing on one state
    /// and something on the next.
    var isTerse = false
    private var processes: UInt64 = 0

    init(seed: UInt64, managers count: Int, clusters: [String]? = nil) throws {
        random = SeededGenerator(seed: seed)
        let header = JournalHeader(
            log: Identifier(high: 7, low: seed), partitions: Self.partitions)
        fleets = (clusters ?? ["a", "b", "c"]).map(WorldFleet.init)
        audit = try JournalAudit(header: header, clusters: fleets.map(\.cluster))
        for partition in 0..<Int32(Self.partitions) {
            _ = append(NewRecord(header.outgoing(partition: UInt32(partition)), partition))
        }
        managers = Array(repeating: nil, count: count)
    }

    // MARK: The log

    var records: [TopicPartition: [LogRecord]] {
        get { log.records }
        set { log.records = newValue }
    }

    func end(of partition: TopicPartition) -> Offset { log.end(of: partition) }

    /// The append time that the log assigns.
    var clock: Timestamp { now + clockOffset }

    mutating func append(_ record: NewRecord) -> Appended {
        clockMax = max(clockMax, clock)
        let found = log.append(record, at: clock)
        audit.note(found, inputs: inputs)
        return Appended(offset: found.position.offset, appended: clock)
    }

    /// The log as an `EventLog`. `snapshots` replaces the stored snapshots.
    func memoryLog(snapshots: [LogRecord]? = nil) throws -> MemoryLog {
        var log = log
        if let snapshots {
            for partition in 0..<log.width {
                let place = TopicPartition(.snapshots, partition)
                log.records[place] = snapshots.filter { $0.position.partition == place }
            }
        }
        return try log.memoryLog()
    }

    // MARK: Managers

    mutating func begin(_ index: Int) async throws {
        processes += 1
        let projection = try await ProjectionLoader().load(memoryLog())
        let identity = ManagerIdentity(id: Identifier(high: 1, low: processes), version: "t")
        var settings = ManagerSettings(identity: identity)
        settings.windowMax = windowMax
        settings.queueMax = queueMax
        settings.driverReportsPartitionEnds = driverReportsPartitionEnds
        settings.recordBytesMax = recordBytesMax
        settings.clustersPerCallMax = clustersPerCallMax
        settings.snapshotEvery = 8
        settings.checkpointInterval = checkpointInterval
        settings.allowsShortRemovalDelay = true
        var manager = WorldManager(
            loop: ManagerLoop(
                settings: settings, reader: projection.reader,
                checkpoints: projection.checkpoints, newest: projection.newest,
                now: skewed(index)),
            index: index)
        for (partition, offset) in projection.reader.positions {
            manager.reads[TopicPartition(.journal, partition)] = offset
            let snapshots = TopicPartition(.snapshots, partition)
            manager.reads[snapshots] = end(of: snapshots)
        }
        managers[index] = manager
    }

    /// The monotonic clock of a manager. Each manager has its own.
    func skewed(_ index: Int) -> Duration {
        (now - Self.dawn) + .seconds(index * 3600)
    }

    /// Passes inputs to a manager and performs the immediate effects.
    mutating func tell(_ index: Int, _ inputs: [LoopInput]) throws {
        guard var manager = managers[index] else { return }
        for effect in manager.loop.handle(inputs, now: skewed(index)) {
            try perform(effect, &manager)
        }
        managers[index] = manager
        if let text = manager.loop.violations.first { throw violation("M\(index): \(text)") }
        if let text = audit.disagreement(with: manager.loop) {
            throw violation("M\(index): \(text)")
        }
        if let text = audit.found.first { throw violation(text) }
    }

    func violation(_ text: String) -> Violation { Violation(step: step, sentence: text) }

    private mutating func perform(_ effect: LoopEffect, _ manager: inout WorldManager) throws {
        switch effect {
        case .append(let token, let record):
            let latest = max(clock, clockMax)
            if record.partition.topic == .journal,
                let text = audit.examine(record, now: latest, reads: manager.reads)
            {
                throw violation(text)
            }
            manager.outgoing.append((token, record))
        case .askJournalEnd(let ask, let partition):
            manager.questions.append(.end(ask, partition))
        case .begin(let takeover):
            manager.questions.append(
                .begin(takeover.ask, takeover.partition, lookBack: takeover.lookBack))
            manager.since[takeover.partition] = takeover.since
        case .read(let partition, let offset): manager.reads[partition] = offset
        case .stopReading(let partition): manager.reads[partition] = nil
        // No transaction hides inputs here, and the loop follows the whole journal. So it does not ask.
        case .askInputEnds, .load: break
        case .check(let position, let hash):
            let value = log.record(at: position)?.value ?? []
            if SHA256.hash(of: value) != hash { throw violation("a check finds another record") }
        case .writeLogLine(let remark):
            // No input of this world should be left out.
            if remark.level == .error && audit.unfollowed.isEmpty { throw violation(remark.text) }
        case .restart(let reason): throw violation("restarts: \(reason)")
        case .halt(let reason): throw violation("halts: \(reason)")
        case .ended: manager.hasEnded = true
        }
    }
}

/// One manager of the world: its loop, and the messages between the loop and the log.
struct WorldManager {
    var loop: ManagerLoop
    let index: Int
    /// The partitions that the manager reads, with the next offset.
    var reads: [TopicPartition: Offset] = [:]
    /// The start of the heartbeats that the manager requested, by partition.
    var since: [Int32: Timestamp] = [:]
    /// Records that were submitted to the log and are not appended yet, in order.
    var outgoing: [(token: UInt64, record: NewRecord)] = []
    /// Requests to the log without an answer.
    var questions: [Question] = []
    /// Answers that the manager has not received yet, in order.
    var answers: [LoopInput] = []
    var hasEnded = false

    enum Question {
        case end(UInt64, Int32)
        case begin(UInt64, Int32, lookBack: Duration)
    }
}

/// An input in the log.
struct WorldInput {
    /// nil for an unreadable input.
    var cluster: ClusterID?
    var content: InputMessage.Content?
    var correlation: String
    var appended: Timestamp
    /// The number of accepted decisions of the cluster when the input was appended.
    var head: Int
}
