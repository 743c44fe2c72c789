import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// One manager at a time on a log with one partition. Time passes only on request.
struct SingleManager {
    private static let dawn = Timestamp(milliseconds: 1_700_000_000_000)

    private(set) var log = SimulatedLog(width: 1)
    private(set) var loop: ManagerLoop?
    var now = dawn
    /// The manager is killed after so many more appends; nil: never.
    var appendsUntilKill: Int?
    /// Appends to this topic fail.
    var failingTopic: Topic?
    var clustersMax = ManagerSettings.clustersPerLogMax
    private(set) var startCount: UInt64 = 0
    private var reads: [TopicPartition: Offset] = [:]
    private var answers: [LoopInput] = []

    init() {
        append(
            JournalHeader(log: Identifier(high: 7, low: 7), partitions: 1).outgoing(partition: 0))
    }

    func records(_ topic: Topic) -> [LogRecord] { log.records[TopicPartition(topic, 0)] ?? [] }

    mutating func append(_ record: OutgoingRecord) { _ = log.append(NewRecord(record, 0), at: now) }

    mutating func kill() { (loop, appendsUntilKill) = (nil, nil) }

    /// Lets time pass. On the way, the manager works only as often as its probes need it.
    mutating func pass(_ duration: Duration) async throws {
        let end = now + duration
        while let lease = loop?.leaseToProve, now + lease / 4 < end {
            now = now + lease / 4
            try await settle()
        }
        now = end
    }

    /// Works until nothing is left to do. A killed manager is replaced.
    mutating func settle() async throws {
        for round in 0..<10_000 {
            if loop == nil { try await start() }
            var inputs = answers
            answers = []
            for (partition, offset) in reads.sorted(by: { $0.key < $1.key }) {
                guard let batch = log.batch(of: partition, from: offset) else { continue }
                reads[partition] = batch.next
                inputs.append(.records(batch))
            }
            let effects = loop?.handle(inputs, now: now - Self.dawn) ?? []
            for effect in effects where loop != nil { perform(effect) }
            if round > 0 && inputs.isEmpty && effects.isEmpty { return }
        }
        Issue.record("the manager does not come to rest")
    }

    private mutating func start() async throws {
        startCount += 1
        let projection = try await ProjectionLoader().load(log.memoryLog())
        var settings = ManagerSettings(
            identity: ManagerIdentity(id: Identifier(high: 1, low: startCount), version: "t"))
        (settings.snapshotEvery, settings.clustersMax) = (8, clustersMax)
        settings.processPauseMin = .seconds(1_000_000)
        // A real manager learns the time from the record that announces it.
        loop = ManagerLoop(
            settings: settings, reader: projection.reader, checkpoints: projection.checkpoints,
            newest: now, now: now - Self.dawn)
        reads = [TopicPartition(.journal, 0): projection.reader.positions[0] ?? .zero]
        answers = [.assigned([0])]
    }

    private mutating func perform(_ effect: LoopEffect) {
        let journalEnd = log.end(of: TopicPartition(.journal, 0))
        switch effect {
        case .append where appendsUntilKill == 0: kill()
        case .append(let token, let record) where record.partition.topic == failingTopic:
            answers.append(
                .appendFailed(token: token, .unavailable(log: "test", reason: "no leader")))
        case .append(let token, let record):
            appendsUntilKill? -= 1
            let offset = log.append(record, at: now).position.offset
            answers.append(.appended(token: token, Appended(offset: offset, appended: now)))
        case .askJournalEnd(let ask, _): answers.append(.journalEnd(ask: ask, journalEnd))
        case .begin(let takeover):
            let kept = [Topic.events, .requests, .heartbeats].map { TopicPartition($0, 0) }.map {
                ($0, Offset.zero..<log.end(of: $0))
            }
            answers.append(
                .began(
                    TakeoverOffsets(
                        ask: takeover.ask, partition: 0, kept: kept, heartbeats: SortedMap(),
                        journalEnd: journalEnd)))
        case .read(let partition, let offset): reads[partition] = offset
        case .stopReading(let partition): reads[partition] = nil
        case .restart(let reason), .halt(let reason): Issue.record("the manager ends: \(reason)")
        case .askInputEnds, .load, .check, .writeLogLine, .ended: break
        }
    }
}
