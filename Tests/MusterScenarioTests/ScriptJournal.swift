import MusterLog
import MusterModel
import MusterState
import MusterWire

/// The records that a manager would write for the decisions of scripts: inputs, decisions and
/// commands. Each script has its own cluster.
struct ScriptJournal {
    /// A record and its append time.
    struct Entry {
        let record: NewRecord
        let appended: Timestamp
    }

    static let partitions: Int32 = 16

    /// The program version in the decisions.
    let version: String
    private(set) var entries: [Entry] = []
    /// Whether a real log can have the records in this order. An input that was considered late, a
    /// clock that went back, or a journal that lost its end makes it false.
    private(set) var isInOrder = true
    private let header = JournalHeader(
        log: Identifier(high: 1, low: 1), partitions: UInt32(Self.partitions))
    private let inputs = InputReader()
    private var ends = SortedMap<TopicPartition, UInt64>()
    private var heads: [ClusterID: Head] = [:]

    init(version: String, at moment: Timestamp) {
        self.version = version
        for partition in 0..<Self.partitions {
            add(header.outgoing(partition: UInt32(partition)), to: partition, at: moment)
        }
    }

    /// The state of a cluster without decisions.
    func state(of cluster: ClusterID) -> ClusterState {
        ClusterState(id: cluster, genesis: SHA256.hash(of: header.bytes))
    }

    /// The position of the next input of a cluster.
    func position(of content: Input.Content, _ cluster: ClusterID) -> Position {
        let topic: Topic = if case .request = content { .requests } else { .events }
        let place = TopicPartition(topic, home(of: cluster))
        return Position(place, Offset(ends[place] ?? 0))
    }

    /// Writes a decision with its input and its commands. An input gets its place in the log only
    /// here, so inputs without a decision are left out.
    ///
    /// - Returns: the hash of the decision's record.
    mutating func write(
        _ decision: inout Decision, answering input: Input, extending head: Head, at now: Timestamp
    ) -> Hash {
        let home = home(of: input.cluster)
        decision.manager.version = version
        if let known = heads[input.cluster], known != head { isInOrder = false }
        if case .input(let position, let appended, _) = decision.cause {
            if appended != now { isInOrder = false }
            let record = message(of: input).outgoing(
                EventOrigin(id: input.correlation, source: "/script"))
            decision.cause = .input(position, appended: appended, event: event(in: record))
            add(record, to: home, at: appended)
        }
        let record = JournalRecord(JournalEnvelope(extending: head, of: input.cluster), decision)
        let bytes = record.bytes
        let hash = SHA256.hash(of: bytes)
        heads[input.cluster] = Head(sequence: head.sequence.next, hash: hash)
        add(record.outgoing(value: bytes, hash: hash), to: home, at: now)
        for (id, command) in decision.commands(at: head.sequence.next, hash: hash) {
            let record = CommandRecord(
                cluster: input.cluster, id: id, command: command, correlation: decision.correlation)
            add(record.outgoing(), to: home, at: now)
        }
        return hash
    }

    /// Writes a decision that no script produces, and folds it.
    mutating func write(
        _ cause: Decision.Cause, _ events: [Event], _ state: inout ClusterState,
        at now: Timestamp
    ) {
        var decision = Decision(
            at: now, cause: cause, considered: [], evidence: nil, principal: nil, correlation: "",
            manager: ManagerIdentity(id: Identifier(high: 0, low: 1), version: version),
            events: events)
        let input = Input(cluster: state.id, source: .manager, content: .wake(.liveness))
        let hash = write(&decision, answering: input, extending: state.head, at: now)
        state.evolve(decision, hash: hash)
    }

    private func home(of cluster: ClusterID) -> Int32 {
        Partitioner.partition(of: cluster, count: UInt32(Self.partitions))
    }

    private func message(of input: Input) -> InputMessage {
        switch input.content {
        case .fact(let fact): InputMessage(input.cluster, .fact(fact))
        case .request(let request): InputMessage(input.cluster, .request(request))
        case .wake: preconditionFailure("a wake-up has no record")
        }
    }

    /// The input in the form that its decision contains.
    private func event(in record: OutgoingRecord) -> [UInt8] {
        let value = record.value ?? []
        // Without an event the record is unreadable, and the journal of the cluster ends before it.
        let incoming = try? inputs.read(
            record.topic, key: record.key, headers: record.headers, value: value)
        return incoming?.event.structuredForm(value: value) ?? []
    }

    private mutating func add(
        _ record: OutgoingRecord, to partition: Int32, at moment: Timestamp
    ) {
        if let last = entries.last, last.appended > moment { isInOrder = false }
        let place = TopicPartition(record.topic, partition)
        entries.append(
            Entry(
                record: NewRecord(
                    place, key: record.key, headers: record.headers, value: record.value),
                appended: moment))
        ends.update(place, default: 0) { $0 += 1 }
    }
}
