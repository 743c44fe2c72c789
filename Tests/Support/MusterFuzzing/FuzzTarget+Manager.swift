import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire

extension FuzzTarget {
    /// The loop of a manager, with inputs of all kinds.
    static let manager = FuzzTarget(name: "manager", share: 100, size: ManagerWorld.session) {
        corpus in
        let maker = InputMaker(corpus)
        return Body(
            draw: { random in
                FuzzRecord.row((0..<ManagerWorld.session).map { _ in maker.record(&random) })
            },
            run: { bytes in
                var world = ManagerWorld()
                return try world.run(FuzzRecord.records(in: bytes))
            })
    }
}

/// A manager of the only partition of a log in memory, which receives inputs.
///
/// Afterwards, each refused input must be in quarantine with the hash of its bytes, and a valid
/// input must still lead to a decision. If the bytes of a heartbeat were read before, its headers
/// are not checked.
struct ManagerWorld {
    /// The number of inputs for one manager.
    static let session = 48

    private var loop: ManagerLoop
    private var log = SimulatedLog(width: 1)
    private var reads: [TopicPartition: Offset] = [:]
    private var inbox: [LoopInput] = []
    private var now: Duration = .zero
    private static let start = Timestamp(milliseconds: 1_700_000_000_000)

    init() {
        let identity = ManagerIdentity(id: Identifier(high: 1, low: 1), version: "f")
        var settings = ManagerSettings(identity: identity)
        settings.allowsShortRemovalDelay = true
        loop = ManagerLoop(
            settings: settings, reader: JournalReader(), checkpoints: [], newest: nil, now: .zero)
        let header = JournalHeader(log: Identifier(high: 7, low: 7), partitions: 1)
        append(NewRecord(header.outgoing(partition: 0), 0))
        reads[TopicPartition(.journal, 0)] = .zero
    }

    @discardableResult
    private mutating func append(_ record: NewRecord) -> Appended {
        let found = log.append(record, at: Self.start + now)
        return Appended(offset: found.position.offset, appended: found.appended)
    }

    mutating func run(_ inputs: [FuzzRecord]) throws -> FuzzTarget.Tally {
        try settle()
        inbox.append(.assigned([0]))
        try settle()
        var tally = FuzzTarget.Tally()
        let reader = InputReader()
        var refused: [(Position, FuzzRecord)] = []
        for input in inputs {
            let topic =
                [Topic.events, .requests, .heartbeats].contains(input.topic)
                ? input.topic : .events
            let place = TopicPartition(topic, 0)
            now += .milliseconds(700)
            let at = append(
                NewRecord(place, key: nil, headers: input.headers, value: input.value))
            if topic == .heartbeats, Self.isSignOfLife(input, reader) {
                tally += .read
                try settle()
                continue
            }
            do throws(JSONReadError) {
                _ = try reader.read(topic, key: nil, headers: input.headers, value: input.value)
                tally += .read
            } catch {
                refused.append((Position(place, at.offset), input))
                tally += .refused
            }
            try settle()
        }
        try checkQuarantine(refused)
        try checkLaterInput()
        return tally
    }

    private static func isSignOfLife(_ input: FuzzRecord, _ reader: InputReader) -> Bool {
        guard let value = input.value else { return false }
        return value.withUnsafeBytes { bytes in
            if reader.knownHeartbeat(bytes) != nil { return true }
            let plain = PlainHeaders(noting: input.headers)
            return reader.signOfLife(plain, keyBytes: 0, value: bytes) != nil
        }
    }

    private func checkQuarantine(_ refused: [(Position, FuzzRecord)]) throws {
        let json = JSONReader()
        var kept: [QuarantineRecord] = []
        for record in log.records[TopicPartition(.quarantine, 0)] ?? [] {
            kept.append(
                try json.read(record.value ?? [], .exact) { root throws(JSONReadError) in
                    try QuarantineRecord(reading: root)
                })
        }
        try demand(
            loop.counts.quarantined == UInt64(refused.count) && kept.count == refused.count,
            "\(refused.count) were refused, \(kept.count) are in quarantine")
        for (position, input) in refused {
            guard let found = kept.first(where: { $0.position == position }) else {
                throw FuzzFailure("\(position) is refused but not in quarantine")
            }
            try demandHarmless(found.reason, "the quarantine record of \(position)")
            try demand(
                found.sha256 == SHA256.hash(of: input.value ?? []),
                "the quarantine record of \(position) has another hash")
        }
    }

    /// Checks that the start of a node in a new cluster leads to a decision.
    private mutating func checkLaterInput() throws {
        guard let cluster = try? ClusterID("plain-at-the-end"), let node = try? NodeID("n1") else {
            return
        }
        let identity = NodeIdentity(
            node: node, store: Identifier(high: 3, low: 3), start: Incarnation(1))
        let up = NodeUp(
            identity: identity, boot: Identifier(high: 4, low: 4), role: .voter, blank: false,
            engine: nil, address: "", zone: "", groupsVersion: 1, groups: [])
        let record = InputMessage(cluster, .fact(.nodeUp(up))).outgoing(
            EventOrigin(id: "last", source: "/f"))
        append(NewRecord(record, 0))
        for _ in 0..<4 {
            now += .seconds(1)
            try settle()
        }
        try demand(
            loop.reader.state(of: cluster)?.nodes[node] != nil,
            "after these inputs, a valid one leads to no decision")
    }

    /// Performs the effects of the manager until there are no more.
    private mutating func settle() throws {
        for _ in 0..<10_000 {
            let inputs = inbox
            inbox = []
            let effects = loop.handle(inputs, now: now)
            for effect in effects { try perform(effect) }
            var isRead = false
            for place in reads.keys.sorted() {
                guard let from = reads[place],
                    let batch = log.batch(of: place, from: from, upTo: .max)
                else { continue }
                reads[place] = batch.next
                inbox.append(.records(batch))
                isRead = true
            }
            if effects.isEmpty, !isRead, inbox.isEmpty { break }
            if !isRead, inbox.isEmpty, (loop.wakeUp ?? .seconds(1 << 40)) > now { break }
        }
        try demand(inbox.isEmpty, "the manager requests effects without end")
        if let text = loop.violations.first {
            throw FuzzFailure("the state of the manager is inconsistent: \(text)")
        }
    }

    private mutating func perform(_ effect: LoopEffect) throws {
        switch effect {
        case .append(let token, let record):
            inbox.append(.appended(token: token, append(record)))
        case .askJournalEnd(let ask, let partition):
            let end = log.end(of: TopicPartition(.journal, partition))
            inbox.append(.journalEnd(ask: ask, end))
        case .begin(let takeover):
            let (ask, partition) = (takeover.ask, takeover.partition)
            let kept = [Topic.events, .requests, .heartbeats].map { topic in
                let place = TopicPartition(topic, partition)
                return (partition: place, range: Offset.zero..<log.end(of: place))
            }
            inbox.append(
                .began(
                    TakeoverOffsets(
                        ask: ask, partition: partition, kept: kept, heartbeats: SortedMap(),
                        journalEnd: log.end(of: TopicPartition(.journal, partition)))))
        case .read(let partition, let offset): reads[partition] = offset
        case .stopReading(let partition): reads[partition] = nil
        case .check, .askInputEnds, .load: break
        case .writeLogLine(let remark):
            if remark.level == .error {
                throw FuzzFailure("the manager reports an error: \(remark.text)")
            }
        case .restart(let reason), .halt(let reason):
            throw FuzzFailure("the manager stops: \(reason)")
        case .ended: throw FuzzFailure("the manager ended")
        }
    }
}
