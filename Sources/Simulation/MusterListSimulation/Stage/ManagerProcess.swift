internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterTesting
internal import MusterWire

/// One run of a manager: the real loop, and what `ManagerSession` does around it.
final class ManagerProcess {
    var inbox: [LoopInput] = []
    /// The partitions that it was last told to work on.
    var share: Set<Int32> = []
    /// The next call of `turn`, if one is planned.
    var turnAt: Timestamp?
    /// The earliest time at which its next append is written, so that its appends keep their order.
    var landsAt = Timestamp.zero
    var pausedUntil = Timestamp.zero
    /// Until when it cannot reach the log.
    var cutUntil = Timestamp.zero
    /// It crashes instead of sending more appends than this; nil: never.
    var appendsUntilCrash: Int?
    var isStopping = false
    /// What its connection to the log knows about failed appends.
    var runs = AppendRuns()
    private(set) var hasEnded = false

    private let identity: ManagerIdentity
    private var loop: ManagerLoop
    private let started: Timestamp
    private var reads = SortedMap<TopicPartition, Offset>()
    /// The effects that are not yet performed. Questions wait here while the log is out of reach.
    private var effects: [LoopEffect] = []

    init(_ settings: ManagerSettings, on log: SimulatedLog, at now: Timestamp) async throws {
        let projection = try await ProjectionLoader().load(log.memoryLog())
        (identity, started) = (settings.identity, now)
        loop = ManagerLoop(
            settings: settings, reader: projection.reader, checkpoints: projection.checkpoints,
            newest: projection.newest, now: .zero)
        for (partition, offset) in projection.reader.positions {
            let snapshots = TopicPartition(.snapshots, partition)
            reads[TopicPartition(.journal, partition)] = offset
            reads[snapshots] = log.end(of: snapshots)
        }
    }

    /// When the loop wants its next turn, even without an input.
    var wakeUp: Timestamp? { loop.wakeUp.map { started + $0 } }

    /// The record with which a manager shows that it runs. It also tells managers the log's time.
    var presence: NewRecord {
        let record = ManagerRecord(
            manager: identity.id, version: identity.version, host: "simulated", group: "managers",
            started: started, interval: .seconds(10), partitions: share.sorted())
        return NewRecord(record.outgoing(), 0)
    }

    var unfinishedWork: [String] { loop.unfinishedWork }

    func isReading(_ partition: TopicPartition) -> Bool { reads[partition] != nil }

    /// Whether answers or records wait for the next turn.
    func hasInputs(in log: SimulatedLog) -> Bool {
        !inbox.isEmpty || !effects.isEmpty || reads.contains { $0.value < log.end(of: $0.key) }
    }

    /// Whether it has decided and published all that follows from the inputs of its partitions.
    func isIdle(on log: SimulatedLog) -> Bool {
        !hasInputs(in: log) && share.allSatisfy { isReading(TopicPartition(.events, $0)) }
            && loop.unfinishedWork.isEmpty && !awaitsForwarding(on: log)
    }

    /// Whether another manager's partition has an input for this one that has not arrived.
    private func awaitsForwarding(on log: SimulatedLog) -> Bool {
        log.inputPartitions.contains { place in
            guard !isReading(place), let next = loop.position(in: place) else { return false }
            return (log.records[place] ?? []).dropFirst(Int(next.value)).contains { record in
                let key = String(decoding: record.key ?? [], as: UTF8.self)
                let home = Partitioner.partition(
                    of: ClusterID(unchecked: key), count: UInt32(log.width))
                return !key.hasPrefix("m/") && share.contains(home)
            }
        }
    }

    /// Gives the loop what has arrived.
    ///
    /// - Parameter log: nil while it is out of reach.
    /// - Returns: the records to append.
    func turn(on log: SimulatedLog?, at now: Timestamp, tell: (String) -> Void) throws(ListBreach)
        -> [(token: UInt64, record: NewRecord)]
    {
        var inputs = inbox
        inbox = []
        for (partition, offset) in reads {
            guard let batch = log?.batch(of: partition, from: offset) else { continue }
            reads[partition] = batch.next
            inputs.append(.records(batch))
        }
        let due = effects + loop.handle(inputs, now: now - started)
        effects = []
        if let text = loop.violations.first { throw ListBreach(.manager, text) }

        var appends: [(token: UInt64, record: NewRecord)] = []
        for effect in due {
            switch effect {
            case .append(let token, let record): appends.append((token, record))
            case .read(let partition, let offset): reads[partition] = offset
            case .stopReading(let partition): reads[partition] = nil
            case .writeLogLine(let line):
                if line.level == .error { throw ListBreach(.manager, line.text) }
                tell(line.text)
            case .restart(let reason), .halt(let reason): throw ListBreach(.manager, reason)
            case .ended: hasEnded = true
            case .askJournalEnd, .askInputEnds, .load, .begin, .check:
                if let log { try answer(effect, from: log) } else { effects.append(effect) }
            }
        }
        return appends
    }

    private func answer(_ question: LoopEffect, from log: SimulatedLog) throws(ListBreach) {
        switch question {
        case .askJournalEnd(let ask, let partition):
            inbox.append(.journalEnd(ask: ask, log.end(of: TopicPartition(.journal, partition))))
        case .askInputEnds(let partition):
            inbox.append(.inputEnds(log.ends(of: log.inputPartitions), asked: partition))
        case .load(let partitions): inbox.append(.loaded(try Self.fold(partitions, of: log)))
        case .begin(let takeover): inbox.append(.began(log.offsets(for: takeover)))
        case .check(let position, let hash):
            if SHA256.hash(of: log.record(at: position)?.value ?? []) != hash {
                throw ListBreach(.manager, "a check finds another record at \(position)")
            }
        case .append, .read, .stopReading, .writeLogLine, .restart, .halt, .ended: break
        }
    }

    /// A turn cannot wait for a `ChainLoader`. Without snapshots, the states are the same.
    private static func fold(_ partitions: Set<Int32>, of log: SimulatedLog) throws(ListBreach)
        -> LoadedJournal<AnyCluster>
    {
        var projection = Projection()
        projection.reader.decoding.isForPeople = false
        for partition in partitions.sorted() {
            let (journal, snapshots) = (
                TopicPartition(.journal, partition), TopicPartition(.snapshots, partition)
            )
            let record = log.records[snapshots]?.last {
                $0.key == Checkpoint.key(of: partition)
            }
            do {
                try projection.read(
                    .copying(log.records[journal] ?? [], of: journal), observer: .init())
            } catch {
                throw ListBreach(.manager, "partition \(partition) cannot be loaded: \(error)")
            }
            guard let record else { continue }
            let batch = RecordBatch.copying([record], of: snapshots)
            guard let checkpoint = ChainLoader<AnyCluster>.checkpoint(in: batch, 0, JSONReader())
            else { throw ListBreach(.manager, "the checkpoint of \(partition) cannot be read") }
            projection.checkpoints.append(checkpoint)
        }
        return LoadedJournal(projection)
    }
}
