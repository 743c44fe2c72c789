import MusterCore
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterState
import MusterWire

/// Follows the journal independently of the managers, and reports violations of the protocol.
struct JournalAudit {
    /// The accepted decisions of one cluster. `states[n]` is the state after n decisions.
    struct Chain {
        var states: [ClusterState]
        var decisions: [Decision] = []
        var offsets: [Offset] = []
        var commands: [CommandID: Command] = [:]
        /// How far the authors of the decisions had considered each input partition.
        var passed: [TopicPartition: Offset] = [:]
    }

    private(set) var chains: [ClusterID: Chain] = [:]
    private(set) var published: [ClusterID: [CommandID: Command]] = [:]
    private var quarantined: Set<Position> = []
    private(set) var found: [String] = []
    /// How far the author of a timer decision had read, by the hash of that decision. The author
    /// had considered all of these inputs.
    private var readBefore: [Hash: [TopicPartition: Offset]] = [:]
    private(set) var journaled = 0
    private(set) var acceptedCount = 0
    /// Clusters whose chain cannot be followed. Some tests expect this.
    var unfollowed: Set<ClusterID> = []
    private let all: [ClusterID]
    private let header: JournalHeader
    private let decisions = JournalRecordReader()
    private let events = CloudEventReader()
    private let json = JSONReader()

    init(header: JournalHeader, clusters: [ClusterID]) throws {
        self.header = header
        all = clusters
        let genesis = SHA256.hash(of: header.bytes)
        for cluster in clusters {
            chains[cluster] = Chain(states: [ClusterState(id: cluster, genesis: genesis)])
        }
    }

    /// The clusters with accepted decisions.
    var clusters: [ClusterID] { all.filter { count(of: $0) > 0 } }

    func count(of cluster: ClusterID) -> Int { chains[cluster]?.decisions.count ?? 0 }

    // MARK: Appended records

    mutating func note(_ record: LogRecord, inputs: [Position: WorldInput]) {
        switch record.position.partition.topic {
        case .journal: noteJournal(record, inputs)
        case .commands: noteCommand(record)
        case .quarantine:
            do {
                let value = record.value ?? []
                let read = try json.read(value, .exact) { root throws(JSONReadError) in
                    try QuarantineRecord(reading: root)
                }
                quarantined.insert(read.position)
            } catch {
                found.append("an unreadable quarantine record: \(error)")
            }
        case .events, .requests, .heartbeats, .members, .snapshots: break
        }
    }

    private mutating func noteJournal(_ record: LogRecord, _ inputs: [Position: WorldInput]) {
        guard let value = record.value, !JournalHeader.begins(value) else { return }
        journaled += 1
        for cluster in all where !unfollowed.contains(cluster) {
            guard let state = chains[cluster]?.states.last,
                Partitioner.partition(of: cluster, count: header.partitions)
                    == record.position.partition.partition,
                value.starts(with: JournalEnvelope(extending: state.head, of: cluster).prefix)
            else { continue }
            do {
                let decision = try decisions.decision(of: value, withEvent: true)
                check(decision, on: state, inputs)
                accept(decision, SHA256.hash(of: value), record.position.offset, cluster)
            } catch {
                found.append("an unreadable accepted record: \(error)")
            }
        }
    }

    private mutating func accept(
        _ decision: Decision, _ hash: Hash, _ offset: Offset, _ cluster: ClusterID
    ) {
        guard var chain = chains.removeValue(forKey: cluster), var state = chain.states.last else {
            return
        }
        state.evolve(decision, hash: hash)
        for (id, command) in decision.commands(at: state.head.sequence, hash: hash) {
            chain.commands[id] = command
        }
        chain.states.append(state)
        chain.decisions.append(decision)
        chain.offsets.append(offset)
        chain.passed.merge(readBefore[hash] ?? [:]) { max($0, $1) }
        chains[cluster] = chain
        acceptedCount += 1
    }

    /// Checks that each accepted record was decided on exactly the state that it extends, and that
    /// no input takes effect twice.
    private mutating func check(
        _ decision: Decision, on state: ClusterState, _ inputs: [Position: WorldInput]
    ) {
        let name = "\(state.id) \(state.head.sequence.next)"
        if decision.at < state.at { found.append("\(name): time goes back") }
        for position in decision.considered
        where position.offset <= state.next[position.partition] ?? .zero {
            found.append("\(name): considered less than before, or nothing new")
        }
        let input: Input
        switch decision.cause {
        case .timer(let subject):
            input = Input(cluster: state.id, source: .manager, content: .wake(subject))
        case .manager:
            found.append("\(name): a decision about the manager")
            return
        case .input(let position, let appended, _):
            if position.offset < state.next[position.partition] ?? .zero {
                found.append("\(name): \(position) takes effect twice or late")
            }
            if position.offset < chains[state.id]?.passed[position.partition] ?? .zero {
                found.append("\(name): \(position) is decided after a later timer")
            }
            guard let known = inputs[position], known.cluster == state.id,
                let content = known.content?.decided
            else { return found.append("\(name): \(position) is not an input of the cluster") }
            if known.appended != appended { found.append("\(name): the append time differs") }
            input = Input(
                cluster: state.id, source: .record(position, appended: appended),
                content: content, correlation: known.correlation)
        }
        let evidence = decision.evidence ?? Evidence()
        let events = state.decide(input, evidence: evidence, at: decision.at)
        if events != decision.events || events.isEmpty {
            found.append("\(name): repeating the decision gives \(events), not \(decision.events)")
        }
    }

    private mutating func noteCommand(_ record: LogRecord) {
        do {
            let read = try CommandRecord(
                headers: record.headers, value: record.value, reader: events)
            guard let accepted = chains[read.cluster]?.commands[read.id] else {
                found.append("\(read.id) of \(read.cluster) is published but was never decided")
                return
            }
            if accepted != read.command { found.append("\(read.id) differs from its decision") }
            published[read.cluster, default: [:]][read.id] = read.command
        } catch {
            found.append("an unreadable command: \(error)")
        }
    }

    /// Checks a decision when a manager makes it. Its time must not be ahead of the broker's clock.
    ///
    /// - Parameter reads: the positions from which the manager reads its inputs next.
    mutating func examine(
        _ record: NewRecord, now: Timestamp, reads: [TopicPartition: Offset]
    ) -> String? {
        do {
            let value = record.value ?? []
            let decision = try decisions.decision(of: value)
            if case .timer = decision.cause {
                // A manager evaluates timers only after it has considered every input that it has
                // read.
                readBefore[SHA256.hash(of: value)] = reads.filter {
                    $0.key.topic == .events || $0.key.topic == .requests
                }
            }
            return decision.at > now ? "decided at \(decision.at), but the time is \(now)" : nil
        } catch {
            return "appends an unreadable record: \(error)"
        }
    }

    // MARK: States of managers

    /// Compares the confirmed states of a manager with the accepted prefix of the journal that it
    /// has read.
    func disagreement(with loop: ManagerLoop) -> String? {
        for cluster in loop.reader.clusters where !unfollowed.contains(cluster.state.id) {
            guard let chain = chains[cluster.state.id] else { return "an unknown cluster" }
            let position = loop.reader.positions[cluster.partition] ?? .zero
            let count = chain.offsets.count { $0 < position }
            if cluster.state.head != chain.states[count].head {
                return "\(cluster.state.id) is at \(cluster.state.head.sequence), not \(count)"
            }
            if cluster.stopped != nil { return "\(cluster.state.id) is stopped" }
        }
        return nil
    }

    /// The difference between a state and the fold of all accepted decisions, if there is one.
    func difference(from state: ClusterState) -> String? {
        guard let last = chains[state.id]?.states.last else { return "an unknown cluster" }
        if state == last { return nil }
        return "\(state.id) is at \(state.head.sequence), the fold at \(last.head.sequence)"
    }

    // MARK: Final checks

    /// Checks that an unreadable input is in quarantine.
    func quarantineError(of input: WorldInput, at position: Position) -> String? {
        input.cluster == nil && !quarantined.contains(position)
            ? "\(position) is neither readable nor in quarantine" : nil
    }

    /// Checks that every outstanding command of the state was published.
    func unpublished(_ state: ClusterState) -> String? {
        for (id, _) in state.outstandingCommands where published[state.id]?[id] == nil {
            return "\(id) of \(state.id) is outstanding but was not published"
        }
        return nil
    }

    /// Finds inputs that were skipped.
    ///
    /// An input may have no record only if it decided nothing on an accepted state. That state was
    /// current when the input was appended or later, and came before the record that covers the
    /// input. The inputs of a partition keep their order.
    func skipped(_ inputs: [Position: WorldInput]) -> String? {
        var reached: [TopicPartition: [ClusterID: Int]] = [:]
        for (position, input) in inputs.sorted(by: { $0.key < $1.key }) {
            guard let cluster = input.cluster, let chain = chains[cluster],
                let content = input.content?.decided
            else { continue }
            let from = reached[position.partition]?[cluster] ?? 0
            let silent: Int?
            if let cause = chain.place(ofCause: position) {
                if cause < from { return "\(position) is decided before an earlier input" }
                silent = cause
            } else {
                // Facts of one node in several partitions have no order. Two managers may consider
                // them on different states.
                silent =
                    chain.silence(of: content, input, at: position, from: from)
                    ?? (isSpread(cluster, inputs)
                        ? chain.silence(of: content, input, at: position, from: 0) : nil)
            }
            guard let silent else { return "\(position) of \(cluster) was skipped: \(content)" }
            reached[position.partition, default: [:]][cluster] = silent
        }
        return nil
    }

    /// Whether the cluster has facts in more than one partition.
    private func isSpread(_ cluster: ClusterID, _ inputs: [Position: WorldInput]) -> Bool {
        let partitions = inputs.filter { $0.value.cluster == cluster }.map(\.key.partition)
        return Set(partitions.filter { $0.topic == .events }).count > 1
    }
}

extension JournalAudit.Chain {
    /// The number of decisions before the decision that the input caused; nil if there is no such
    /// decision.
    func place(ofCause position: Position) -> Int? {
        decisions.firstIndex {
            guard case .input(position, _, _) = $0.cause else { return false }
            return true
        }
    }

    /// The number of decisions after which the input decided nothing; nil if it would always have
    /// decided something.
    func silence(
        of content: Input.Content, _ input: WorldInput, at position: Position, from: Int
    ) -> Int? {
        let covered = states.firstIndex { position.offset < $0.next[position.partition] ?? .zero }
        let last = covered.map { $0 - 1 } ?? states.count - 1
        if content.restsOnEvidence { return max(from, min(input.head, last)) }
        let first = max(from, input.head)
        guard first <= last else { return nil }
        return (first...last).first { place in
            var state = states[place]
            state.next = SortedMap()
            let question = Input(
                cluster: state.id, source: .record(position, appended: input.appended),
                content: content, correlation: input.correlation)
            return state.decide(
                question, evidence: Evidence(), at: max(state.at, input.appended)
            ).isEmpty
        }
    }
}
