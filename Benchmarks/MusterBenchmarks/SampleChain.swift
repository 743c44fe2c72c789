internal import MusterCore
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

/// A chain of decisions of the usual size. Each records a new leader of a group.
struct SampleChain {
    static let cluster = ClusterID(unchecked: "bench")
    static let partition = TopicPartition(.journal, 0)
    static let key = Array("bench".utf8)
    static let header = JournalHeader(log: Identifier(high: 1, low: 1), partitions: 1)

    private(set) var state: ClusterState
    private var begun: [Decision]
    private var term: UInt64 = 10
    /// The input of the last decision, at its position in the topic `events`; nil for the first
    /// decisions.
    private(set) var event: OutgoingRecord?
    private var eventCount: UInt64 = 0

    init(genesis: Hash, nodeCount: Int = 9) {
        state = ClusterState(id: Self.cluster, genesis: genesis)
        begun = SampleCluster(name: "bench", nodeCount: nodeCount, groupCount: 1)
            .decisions.reversed()
    }

    /// Creates the journal of an empty log.
    init(on log: any EventLog, nodeCount: Int = 9) async throws {
        try await log.createTopics(TopicSettings.standard(partitions: 1))
        let header = Self.header.bytes
        _ = try await log.append(NewRecord(Self.partition, key: nil, value: header))
        self.init(genesis: SHA256.hash(of: header), nodeCount: nodeCount)
    }

    /// The next record.
    mutating func nextRecord() -> NewRecord {
        NewRecord(Self.partition, key: Self.key, value: next())
    }

    /// The next record's value.
    mutating func next() -> [UInt8] {
        event = nil
        let decision = begun.popLast() ?? observed()
        let record = JournalRecord(JournalEnvelope(extending: state.head, of: state.id), decision)
        let bytes = record.bytes
        state.evolve(decision, hash: SHA256.hash(of: bytes))
        return bytes
    }

    /// Makes a real decision about the fact.
    private mutating func observed() -> Decision {
        term += 1
        let leader = state.nodes.keys[Int(term) % state.nodes.count]
        guard let known = state.nodes[leader] else { preconditionFailure("no node \(leader)") }
        let report = GroupsReport(
            observer: known.identity,
            groups: [
                GroupReport(
                    group: SampleCluster.group(0), state: .leader, term: Term(term),
                    leader: leader, applied: LogIndex(term * 100), view: nil)
            ])
        let moment = state.at + .milliseconds(1)
        let position = Position(TopicPartition(.events, 0), Offset(eventCount))
        eventCount += 1
        let input = Input(
            cluster: state.id, source: .record(position, appended: moment),
            content: .fact(.groupObserved(report)), correlation: "e\(term)")
        let events = state.decide(input, evidence: Evidence(), at: moment)
        let message = InputMessage(state.id, .fact(.groupObserved(report)))
        let origin = EventOrigin(id: "e\(term)", source: "/bench/\(leader)")
        let record = message.outgoing(origin)
        self.event = record
        let event = CloudEvent(
            id: origin.id, source: origin.source, type: message.type.name,
            subject: state.id.text)
        return Decision(
            at: moment,
            cause: .input(
                position, appended: moment,
                event: event.structuredForm(value: record.value ?? [])),
            considered: [Position(position.partition, position.offset.next)], evidence: nil,
            principal: nil, correlation: input.correlation, manager: SampleCluster.manager,
            events: events)
    }
}
