internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterWire

/// A log with one partition that keeps only unread records, and the loop of a manager.
struct LoopWorld {
    /// The time that has passed in the log and for the manager.
    var moment: Duration = .zero
    private(set) var loop: ManagerLoop
    /// The unread records of each topic.
    private var unread: [Topic: [LogRecord]] = [:]
    private var ends: [Topic: UInt64] = [:]
    private var reading: Set<Topic> = [.journal]
    /// The processor time that the loop has used.
    private(set) var worked: Duration = .zero
    /// The time of the log at the moment zero.
    let dawn: Timestamp
    /// If it is not nil, it collects the appended records of all topics.
    var written: [LogRecord]?

    init(dawn: Timestamp = Timestamp(milliseconds: 1_700_000_000_000)) throws {
        self.dawn = dawn
        let header = SampleChain.header
        var journal = JournalReader()
        try journal.take(header: header.bytes, of: 0)
        ends[.journal] = 1
        let identity = ManagerIdentity(id: Identifier(high: 1, low: 1), version: "0.1.0")
        loop = ManagerLoop(
            settings: ManagerSettings(identity: identity), reader: journal, checkpoints: [],
            newest: dawn, now: .zero)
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
        let stored = LogRecord(
            position: Position(record.partition, offset), appended: dawn + moment,
            key: record.key, headers: record.headers, value: record.value)
        written?.append(stored)
        switch topic {
        case .events, .requests, .heartbeats, .journal: unread[topic, default: []].append(stored)
        case .commands, .members, .snapshots, .quarantine: break
        }
        return Appended(offset: offset, appended: dawn + moment)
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
            case .begin(let takeover):
                let (ask, partition) = (takeover.ask, takeover.partition)
                let places = [Topic.events, .requests, .heartbeats].map { TopicPartition($0, 0) }
                let beginning = TakeoverOffsets(
                    ask: ask, partition: partition,
                    kept: places.map { ($0, Offset.zero..<Offset.zero) },
                    heartbeats: SortedMap(), journalEnd: Offset(1))
                inputs.append(.began(beginning))
            case .read(let partition, _): reading.insert(partition.topic)
            case .stopReading(let partition): reading.remove(partition.topic)
            case .writeLogLine(let remark) where remark.level == .error || remark.level == .warning:
                throw BenchmarkFailure(remark.text)
            case .writeLogLine, .check, .askInputEnds, .load, .ended: break
            case .restart(let reason), .halt(let reason):
                throw BenchmarkFailure(reason)
            }
        }
        if !inputs.isEmpty { try perform(handle(inputs)) }
    }
}
