internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterState
internal import MusterWire

/// A manager in a recorded world: the real `ManagerLoop`, which receives records at their append
/// times and writes to a journal in memory. The recording is its only clock.
struct ReplayedManager {
    private(set) var outcome = PolicyOutcome()
    /// Why it stopped; nil while it works.
    private(set) var trouble: String?
    private var loop: ManagerLoop
    private let cluster: ClusterID
    private let home: Int32
    private var journalEnd = Offset(1)
    /// The first offset of each input partition.
    private let starts: SortedMap<TopicPartition, Offset>
    /// The ends of the input partitions at the start.
    private var backlog: SortedMap<TopicPartition, Offset>
    /// A run numbers the records of `heartbeats` itself, because its probes lie between the recorded ones.
    private var heartbeatEnds = SortedMap<TopicPartition, Offset>()
    /// When the run begins.
    private let from: Timestamp
    private let json = JSONReader()
    /// Removals that also happened in the recording. All others are cancelled after they were
    /// noted.
    private let followed: FollowedRemovals
    private var cancels: UInt64 = 0
    private var started: [AutomaticDecision] = []

    /// A partition that exists in no log, for requests of the back-test itself.
    private let own: TopicPartition

    /// - Parameters:
    ///   - state: the initial state.
    ///   - starts: the first offset of each input partition that will be received; by default, the
    ///     first one after the initial state.
    ///   - followed: the removals in the recording.
    ///   - heard: earlier records, which are read first.
    init(
        _ state: ClusterState, header: JournalHeader, starts: SortedMap<TopicPartition, Offset>,
        followed: FollowedRemovals, from: Timestamp, heard: RecordBatch
    ) throws(JournalReader.Failure) {
        cluster = state.id
        home = Partitioner.partition(of: state.id, count: header.partitions)
        own = TopicPartition(.requests, home + Int32(clamping: header.partitions) * 1000)
        self.followed = followed
        self.from = from
        var all = starts
        // A copy of the journal has no input topics. What the state has considered does not come.
        for (place, next) in state.next where all[place] == nil { all[place] = next }
        all[own] = .zero
        all[heard.partition] = .zero
        for partition in 0..<Int32(header.partitions) {
            for topic in [Topic.events, .requests] {
                let place = TopicPartition(topic, partition)
                if all[place] == nil { all[place] = .zero }
            }
        }
        self.starts = all
        var reader = JournalReader()
        for partition in 0..<Int32(header.partitions) {
            try reader.take(header: header.bytes, of: partition)
            reader.skip(to: Offset(1), of: partition)
        }
        reader.take(AnyCluster(state), headOffset: .zero, from: .zero)
        var settings = ManagerSettings(
            identity: ManagerIdentity(id: Identifier(high: 0, low: 0), version: "back-test"))
        settings.checkpointInterval = .seconds(1 << 40)
        settings.allowsShortRemovalDelay = true
        loop = ManagerLoop(
            settings: settings, reader: reader, checkpoints: [], newest: from,
            now: Self.monotonic(from))
        backlog = SortedMap()
        backlog[heard.partition] = heard.next
        heartbeatEnds[heard.partition] = heard.next
        perform([.assigned(Set(0..<Int32(header.partitions)))], at: from)
        if heard.count > 0 { perform([.records(heard)], at: from) }
    }

    /// Monotonic time is the time of the log.
    private static func monotonic(_ moment: Timestamp) -> Duration {
        .milliseconds(moment.milliseconds)
    }

    var state: ClusterState? { loop.reader.state(of: cluster) }

    var isKindOpen: Bool { loop.reader.fold(of: cluster)?.isKindOpen ?? true }

    var isList: Bool { loop.reader.fold(of: cluster)?.list != nil }

    // MARK: Time and records

    /// Advances the clock.
    mutating func run(until moment: Timestamp) {
        while trouble == nil, let due = loop.wakeUp, due < Self.monotonic(moment) {
            carryOut(nil, at: Timestamp(milliseconds: due.milliseconds))
        }
    }

    /// Receives a record.
    mutating func take(_ record: LogRecord, at moment: Timestamp) {
        run(until: moment)
        carryOut(record, at: moment)
    }

    /// Notes how many more voters each of the groups could have lost.
    mutating func look(at groups: [GroupID], _ moment: Timestamp) {
        guard let index = loop.reader.index(of: cluster) else { return }
        guard let state = loop.ahead(index).raft else { return }
        for group in groups where state.groups[group]?.configuration != nil {
            let health = state.inspection(evidence: loop.evidence(of: index), at: moment)
                .health(
                    of: group)
            if health.refusalIfReportIsUnusable == nil, !health.voters.isEmpty {
                outcome.note(health.toleratedFailures, of: group, at: moment)
            }
        }
    }

    /// Cancels a removal that the recording does not contain, after noting it. Otherwise it would
    /// block all later removals.
    private mutating func carryOut(_ record: LogRecord?, at moment: Timestamp) {
        for _ in 0..<64 where trouble == nil {
            let before = self
            started = []
            let inputs = record.map { [arrival(of: $0)] } ?? []
            perform(inputs, at: moment)
            guard let stray = started.first(where: { !followed.contains($0) }),
                let node = stray.nodes.first, before.state?.nodes[node]?.removal != nil
            else { return }
            self = before
            outcome.decisions.append(stray)
            cancel(node, at: moment)
        }
    }

    private mutating func cancel(_ node: NodeID, at moment: Timestamp) {
        let request = Request(
            id: RequestID(unchecked: "back-test cancel \(cancels)"),
            principal: Principal(unchecked: "back-test"), reason: "the recorded world goes on",
            validFor: .seconds(1 << 40), onlyAt: nil, overrides: [], action: .cancel(node: node))
        ask(request, at: moment)
    }

    /// Makes a request that is not in the recording.
    mutating func ask(_ request: Request, at moment: Timestamp) {
        let message = InputMessage(cluster, .request(request))
        let origin = EventOrigin(id: "back-test/\(cancels)", source: "/muster/back-test")
        let record = NewRecord(message.outgoing(origin), own.partition)
        let place = Appended(offset: Offset(cancels), appended: moment)
        cancels += 1
        perform([.records(.copying([LogRecord(record, place)], of: own))], at: moment)
    }

    // MARK: The loop

    private mutating func arrival(of record: LogRecord) -> LoopInput {
        var record = record
        let partition = record.position.partition
        if partition.topic == .heartbeats {
            record.position = Position(partition, heartbeatEnds[partition] ?? .zero)
            heartbeatEnds[partition] = record.position.offset.next
        }
        return .records(.copying([record], of: partition))
    }

    private mutating func perform(_ inputs: [LoopInput], at moment: Timestamp) {
        var inputs = inputs
        while trouble == nil {
            let effects = loop.handle(inputs, now: Self.monotonic(moment))
            inputs = []
            for effect in effects { perform(effect, at: moment, &inputs) }
            if inputs.isEmpty { return }
        }
    }

    private mutating func perform(
        _ effect: LoopEffect, at moment: Timestamp, _ answers: inout [LoopInput]
    ) {
        switch effect {
        case .append(let token, let probe) where probe.partition.topic == .heartbeats:
            let place = Appended(offset: heartbeatEnds[probe.partition] ?? .zero, appended: moment)
            answers += [.appended(token: token, place), arrival(of: LogRecord(probe, place))]
        case .append(let token, let record):
            let place = Appended(offset: journalEnd, appended: moment)
            guard record.partition.topic == .journal else {
                return answers.append(.appended(token: token, place))
            }
            note(record)
            journalEnd = journalEnd.next
            answers.append(.appended(token: token, place))
            // The loop reads nothing but the value.
            let read = NewRecord(record.partition, key: nil, value: record.value)
            answers.append(.records(.copying([LogRecord(read, place)], of: record.partition)))
        case .askJournalEnd(let ask, let partition):
            answers.append(
                .journalEnd(ask: ask, partition == home ? journalEnd : Offset(1)))
        case .begin(let takeover):
            let (ask, partition) = (takeover.ask, takeover.partition)
            answers.append(.began(beginning(ask, partition)))
        case .halt(let reason), .restart(let reason):
            trouble = reason
        case .read, .stopReading, .check, .writeLogLine, .ended, .askInputEnds, .load:
            break
        }
    }

    /// Only earlier records exist at the start. All others are new.
    private func beginning(_ ask: UInt64, _ partition: Int32) -> TakeoverOffsets {
        let shares = Int32(clamping: loop.reader.header?.partitions ?? 1)
        let kept = starts.filter {
            $0.key.topic != .heartbeats || $0.key.partition % shares == partition
        }.map {
            (partition: $0.key, range: $0.value..<(backlog[$0.key] ?? $0.value))
        }
        var heartbeats = SortedMap<TopicPartition, Offset>()
        for (place, range) in kept where place.topic == .heartbeats {
            heartbeats[place] = range.lowerBound
        }
        // For a list, the start of the run is no gap: the recorded manager was there before.
        return TakeoverOffsets(
            ask: ask, partition: partition, kept: kept, heartbeats: heartbeats,
            heardFrom: isList ? from : nil,
            journalEnd: partition == home ? journalEnd : Offset(1))
    }

    private mutating func note(_ record: NewRecord) {
        do {
            let known = outcome.decisions.count
            for decision in try Decision.all(in: record.value ?? [], json) {
                outcome.note(decision)
            }
            started += outcome.decisions[known...].filter { $0.kind == .removal }
        } catch {
            trouble = "a decision of its own \(error)"
        }
    }
}

/// The removals for silence in the recording.
struct FollowedRemovals: Sendable {
    private let removals: [AutomaticDecision]
    private var returned: [NodeID: [Timestamp]] = [:]

    init(_ decisions: [HistoryEntry]) {
        var outcome = PolicyOutcome()
        for decision in decisions.map(\.decision) {
            outcome.note(decision)
            for event in decision.events {
                switch event {
                case .node(.returned(let node, _)): returned[node, default: []].append(decision.at)
                case .list(.cameUp(let up)):
                    returned[up.identity.node, default: []].append(decision.at)
                default: break
                }
            }
        }
        removals = outcome.removals
    }

    /// Whether the recording removes the node as well, and the node did not return in between.
    func contains(_ removal: AutomaticDecision) -> Bool {
        let returns = removal.nodes.flatMap { returned[$0] ?? [] }
        return removals.contains { known in
            let between = min(known.began, removal.began)...max(known.began, removal.began)
            return known.subject == removal.subject && !returns.contains { between.contains($0) }
        }
    }
}
