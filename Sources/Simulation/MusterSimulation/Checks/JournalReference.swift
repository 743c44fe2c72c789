internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterWire

/// An independent reader of the journal. It follows each record, decides every accepted decision
/// again, and reports every broken promise.
struct JournalReference {
    let cluster: ClusterID
    let home: Int32
    /// `states[n]` is the state after n decisions.
    private(set) var states: [ClusterState]
    private(set) var decisions: [Decision] = []
    private(set) var offsets: [Offset] = []
    /// The index of the first decision about each input.
    private(set) var decided: [Position: Int] = [:]
    /// The inputs that a checkpoint has passed while they had no decision.
    var passedWithoutDecision: Set<Position> = []
    /// `next` of each state, which is searched often.
    private(set) var passed = [SortedMap<TopicPartition, Offset>()]
    private(set) var commands: [CommandID: Command] = [:]
    private(set) var published: [CommandID: Command] = [:]
    private(set) var quarantined: Set<Position> = []
    private(set) var found: [Breach] = []
    private(set) var voids = 0
    /// How far the clocks of managers may be ahead of the log's clock.
    let tolerance: Duration
    /// How far the log's clock went back from its earlier time.
    var behind: Duration = .zero
    private(set) var book = InputBook()
    private(set) var voidOffsets: [Offset] = []
    /// How far a manager had read the inputs when it made a decision, by the hash of the decision.
    var knew: [Hash: SortedMap<TopicPartition, Offset>] = [:]
    /// Up to where the authors of accepted decisions had considered the inputs.
    var known = SortedMap<TopicPartition, Offset>()
    /// Up to where the inputs before checkpoints were checked.
    var settled = SortedMap<TopicPartition, Offset>()
    let reader = JournalRecordReader()
    private let events = CloudEventReader()
    private let json = JSONReader()

    init(header: JournalHeader, cluster: ClusterID, tolerance: Duration) {
        self.tolerance = tolerance
        self.cluster = cluster
        home = Partitioner.partition(of: cluster, count: header.partitions)
        states = [ClusterState(id: cluster, genesis: SHA256.hash(of: header.bytes))]
    }

    var state: ClusterState { states[states.count - 1] }

    var count: Int { decisions.count }

    var newest: [Event] { decisions.last?.events ?? [] }

    // MARK: What lands

    /// - Returns: whether a decision was accepted.
    mutating func note(_ record: LogRecord, in log: SimulatedLog) -> Bool {
        switch record.position.partition.topic {
        case .journal: return noteJournal(record, in: log)
        case .commands: noteCommand(record)
        case .quarantine: noteQuarantine(record)
        case .events, .requests: book.note(record, cluster: cluster, head: count)
        case .snapshots: noteSnapshot(record, in: log)
        case .heartbeats, .members: break
        }
        return false
    }

    private mutating func noteJournal(_ record: LogRecord, in log: SimulatedLog) -> Bool {
        guard let value = record.value, !JournalHeader.begins(value),
            record.position.partition.partition == home
        else { return false }
        let prefix = JournalEnvelope(extending: state.head, of: cluster).prefix
        guard value.starts(with: prefix) else {
            // Other clusters have their own chains, for example one whose name differs in one bit.
            if JournalEnvelope(of: value).map({ $0.cluster != cluster }) ?? false { return false }
            voids += 1
            voidOffsets.append(record.position.offset)
            // A manager that decides without end never reads that one of its decisions is void.
            if voids == 5000 { fail(.everythingConverges, "the decisions do not come to rest") }
            return false
        }
        do {
            let decision = try reader.decision(of: value, withEvent: false)
            if record.appended + behind + tolerance < decision.at {
                fail(.noDeadlineEarly, "at: decided in the future")
            }
            let hash = SHA256.hash(of: value)
            judge(decision)
            judgeRemovals(decision, in: log)
            judgeWhatWasKnown(decision, hash)
            accept(decision, hash, record.position.offset)
            return true
        } catch {
            fail(.readersAgree, "an accepted record that cannot be read: \(error)")
            return false
        }
    }

    /// The decision in a record, accepted or not; nil if it cannot be read.
    func decision(in value: [UInt8]) -> Decision? { try? reader.decision(of: value) }

    private mutating func accept(_ decision: Decision, _ hash: Hash, _ offset: Offset) {
        var next = state
        next.evolve(decision, hash: hash)
        for (id, command) in decision.commands(at: next.head.sequence, hash: hash) {
            if commands[id] != nil { fail(.noCommandTwice, "\(id) was decided twice") }
            commands[id] = command
        }
        for text in next.checkInvariants() { fail(.statesAreSound, text) }
        judgeGap(decision, next)
        var changing: [GroupID] = []
        for (_, command) in next.outstandingCommands where command.action.changesMembers {
            guard let group = command.group else { continue }
            if changing.contains(group) {
                fail(.oneChangeAtATime, "two changes in flight in \(group)")
            }
            changing.append(group)
        }
        if case .input(let position, _, _) = decision.cause, decided[position] == nil {
            decided[position] = count
        }
        passed.append(next.next)
        states.append(next)
        decisions.append(decision)
        offsets.append(offset)
    }

    mutating func fail(_ promise: Promise, _ text: String) {
        found.append(Breach(promise, "decision \(state.head.sequence.next): \(text)"))
    }

    /// Reports a broken promise of the newest decision.
    mutating func failNewest(_ promise: Promise, _ text: String) {
        found.append(Breach(promise, "decision \(state.head.sequence): \(text)"))
    }

    // MARK: Decided again

    private mutating func judge(_ decision: Decision) {
        let before = state
        if decision.at < before.at { fail(.decidedOnWhatItExtends, "time goes back") }
        for position in decision.considered
        where position.offset <= before.next[position.partition] ?? .zero {
            fail(.decidedOnWhatItExtends, "considered less than before, or nothing new")
        }
        guard let input = input(of: decision, before) else { return }
        let again = before.decide(input, evidence: decision.evidence ?? Evidence(), at: decision.at)
        if again != decision.events || again.isEmpty {
            fail(.decidedOnWhatItExtends, "decided again it is \(again), not \(decision.events)")
        }
        // What no decision may do, whatever `decide` says.
        let rules = DecisionRules(before: before, decision: decision, input: input)
        for breach in rules.broken { fail(breach.promise, breach.text) }
    }

    private mutating func input(of decision: Decision, _ before: ClusterState) -> Input? {
        switch decision.cause {
        case .timer(let subject):
            return Input(cluster: cluster, source: .manager, content: .wake(subject))
        case .manager:
            fail(.decidedOnWhatItExtends, "a decision about the manager")
            return nil
        case .input(let position, let appended, _):
            if position.offset < before.next[position.partition] ?? .zero {
                fail(.noInputTwice, "\(position) takes effect twice, or late")
            }
            guard let input = book[position]?.input else {
                fail(.decidedOnWhatItExtends, "\(position) is no input of the cluster")
                return nil
            }
            if input.source != .record(position, appended: appended) {
                fail(.decidedOnWhatItExtends, "another append time")
            }
            return input
        }
    }

    // MARK: Other topics

    private mutating func noteCommand(_ record: LogRecord) {
        do {
            let read = try CommandRecord(
                headers: record.headers, value: record.value, reader: events)
            guard read.cluster == cluster else { return }
            guard let accepted = commands[read.id] else {
                return fail(.onlyAcceptedCommands, "\(read.id) is published and was never decided")
            }
            if accepted != read.command {
                fail(.onlyAcceptedCommands, "\(read.id) has two meanings")
            }
            published[read.id] = read.command
        } catch {
            fail(.onlyAcceptedCommands, "a command that cannot be read: \(error)")
        }
    }

    private mutating func noteQuarantine(_ record: LogRecord) {
        do {
            let read = try json.read(record.value ?? [], .exact) { root throws(JSONReadError) in
                try QuarantineRecord(reading: root)
            }
            quarantined.insert(read.position)
        } catch {
            fail(.unreadableIsKept, "a quarantine record that cannot be read: \(error)")
        }
    }

    // MARK: What managers hold

    /// Compares the confirmed state of a manager with the state after the same accepted records.
    func disagreement(with loop: ManagerLoop, whole: Bool) -> Breach? {
        guard let mine = loop.reader.clusters.first(where: { $0.state.id == cluster }) else {
            let isUnknown = (loop.reader.positions[home] ?? .zero) > offsets.first ?? Offset(.max)
            return isUnknown ? Breach(.readersAgree, "it does not know \(cluster)") : nil
        }
        let position = max(mine.from, loop.reader.positions[mine.partition] ?? .zero)
        var count = offsets.count
        while count > 0, offsets[count - 1] >= position { count -= 1 }
        if mine.state.head != states[count].head {
            return Breach(
                .readersAgree,
                "it is at \(mine.state.head.sequence), the accepted prefix at \(count)")
        }
        if mine.stopped != nil { return Breach(.readersAgree, "\(cluster) stands still") }
        if whole, mine.state != states[count] {
            return Breach(.readersAgree, "another state at \(count)")
        }
        return nil
    }

    // MARK: At the end

    /// A command that the state calls outstanding but that was never published.
    var unpublished: String? {
        for (id, _) in state.outstandingCommands where published[id] == nil {
            return "\(id) is outstanding and was not published"
        }
        return nil
    }
}
