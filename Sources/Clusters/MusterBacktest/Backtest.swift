internal import MusterCore
package import MusterJournal
internal import MusterLog
package import MusterModel
internal import MusterState
package import MusterWire

/// Replays recorded inputs under the recorded policy and under another one, and reports where the
/// automatic decisions differ.
///
/// Both runs use the real manager code and the same records, so only the policy can cause
/// differences. The recorded world does not react to the commands of a run: observations stay as
/// they were. A removal that did not happen in the recording is therefore noted and cancelled, and
/// results after the first difference are what the policy would have decided in the recorded world.
package struct Backtest {
    /// The recorded data, without its inputs.
    package struct Recording: Sendable {
        package var header: JournalHeader
        /// The state of the cluster at the start of the back-test.
        package var state: ClusterState
        package var from: Timestamp
        /// The accepted decisions after that, in order.
        package var decisions: [HistoryEntry]

        package init(
            header: JournalHeader, state: ClusterState, from: Timestamp,
            decisions: [HistoryEntry]
        ) {
            self.header = header
            self.state = state
            self.from = from
            self.decisions = decisions
        }

        /// The journal partition of the cluster.
        package var home: Int32 { Partitioner.partition(of: state.id, count: header.partitions) }
    }

    /// Why a back-test is impossible.
    package enum Failure: Error, Sendable {
        case journal(JournalReader.Failure)
        /// A manager would refuse the policy.
        case invalidPolicy(Refusal)
        /// A run could not continue.
        case stopped(String)
    }

    package private(set) var inputCount: UInt64 = 0
    package private(set) var heardCount: UInt64 = 0
    /// The time of the newest record received.
    package private(set) var until: Timestamp
    private let recording: Recording
    private let patch: PolicyPatch
    /// Both runs; nil before the first record at or after the start.
    private var runs: Runs?
    private let starts: SortedMap<TopicPartition, Offset>
    private let followed: FollowedRemovals
    /// Requests that were refused in the recording. Their effects were never observed.
    private let refused: Set<RequestID>
    /// Records from before the start. A manager that takes over reads them again.
    private var lead: [RecordedInput] = []
    private var commands: [CommandID: Command] = [:]
    /// When each node was heard after its first removal.
    private var signs: [NodeIdentity: [Timestamp]] = [:]
    private var requests: UInt64 = 0
    /// The changes wait for the first node, because they suit only one kind of cluster.
    private var awaitsKind = false
    private let home: Int32

    /// - Parameters:
    ///   - patch: the changes to the recorded policy, applied at the start and after each recorded
    ///   change.
    ///   - starts: the first offset of each input partition that will be received.
    package init(
        _ recording: Recording, patch: PolicyPatch, starts: SortedMap<TopicPartition, Offset>
    ) throws(Failure) {
        self.recording = recording
        self.patch = patch
        until = recording.from
        home = recording.home
        for (id, command) in recording.state.outstandingCommands { commands[id] = command }
        for each in recording.decisions {
            for (id, command) in each.decision.commands(at: each.sequence, hash: each.hash) {
                commands[id] = command
            }
        }
        self.starts = starts
        followed = FollowedRemovals(recording.decisions)
        refused = Set(
            recording.decisions.flatMap(\.decision.events).compactMap { event in
                if case .request(.rejected(let id, _, _)) = event { id } else { nil }
            })
        if let policy = recording.state.policy, !AnyCluster(recording.state).isKindOpen,
            let refusal = patch.applied(to: policy).invalidity
        {
            throw .invalidPolicy(refusal)
        }
    }

    private struct Runs {
        var recorded: ReplayedManager
        var other: ReplayedManager
    }

    /// Starts both runs like a manager that takes over: earlier heartbeats are read first.
    private mutating func begin() throws(Failure) {
        let heard = lead.filter { !$0.isInput }
        let place = TopicPartition(.heartbeats, home)
        let records = heard.enumerated().map { index, record in
            LogRecord(
                NewRecord(record.message.outgoing(record.origin), home),
                Appended(offset: Offset(UInt64(index)), appended: record.appended))
        }
        do {
            let run = try ReplayedManager(
                recording.state, header: recording.header, starts: starts, followed: followed,
                from: recording.from, heard: RecordBatch.copying(records, of: place))
            runs = Runs(recorded: run, other: run)
        } catch {
            throw .journal(error)
        }
        if let policy = recording.state.policy { try configure(policy, at: recording.from) }
        for record in lead where record.isInput { try give(record, at: recording.from) }
        lead = []
    }

    /// Applies the changes to a recorded policy.
    private mutating func configure(_ policy: Policy, at moment: Timestamp) throws(Failure) {
        let refusal = patch.applied(to: policy).invalidity
        awaitsKind = refusal != nil && runs?.other.isKindOpen == true
        if awaitsKind { return }
        if let refusal { throw .invalidPolicy(refusal) }
        requests += 1
        runs?.other.ask(
            Request(
                id: RequestID(unchecked: "back-test policy \(requests)"),
                principal: Principal(unchecked: "back-test"), reason: "the other policy",
                validFor: .seconds(1 << 40), onlyAt: nil, overrides: [],
                action: .configure(patch)),
            at: moment)
    }

    // MARK: Records

    /// Receives the next record, in the order of append times.
    package mutating func take(_ record: RecordedInput) throws(Failure) {
        guard record.message.cluster == recording.state.id else { return }
        until = max(until, record.appended)
        if case .request(let request) = record.message.content, refused.contains(request.id) {
            return
        }
        if record.isInput { inputCount += 1 } else { heardCount += 1 }
        if record.appended < recording.from {
            lead.append(record)
            return
        }
        if runs == nil { try begin() }
        note(record.message.content, at: record.appended)
        try give(record, at: record.appended)
    }

    private mutating func give(
        _ record: RecordedInput, at moment: Timestamp
    ) throws(Failure) {
        guard var runs = self.runs else { return }
        self.runs = nil
        runs.recorded.take(translated(record, runs.recorded), at: moment)
        let before = runs.other.state?.policy
        runs.other.take(translated(record, runs.other), at: moment)
        switch record.message.content {
        case .report(let report), .fact(.groupObserved(let report)):
            let repeated =
                report.repeated.isEmpty
                ? nil : runs.recorded.state?.groups(of: report.observer.node)
            let groups = repeated ?? report.groups.map(\.group)
            runs.recorded.look(at: groups, moment)
            runs.other.look(at: groups, moment)
        case .heartbeat, .request, .fact: break
        }
        self.runs = runs
        if let policy = runs.other.state?.policy, policy != before || awaitsKind {
            try configure(policy, at: moment)
        }
        if let trouble = runs.recorded.trouble ?? runs.other.trouble { throw .stopped(trouble) }
    }

    /// Advances the clock to the end.
    package mutating func finish(at moment: Timestamp) throws(Failure) {
        if runs == nil { try begin() }
        until = max(until, moment)
        runs?.recorded.run(until: moment)
        runs?.other.run(until: moment)
    }

    /// Translates a record for a run: the result of a recorded command becomes the result of the
    /// run's own command. The expected membership version of a request is removed, because a run
    /// has its own versions.
    private func translated(_ record: RecordedInput, _ run: ReplayedManager) -> LogRecord {
        var message = record.message
        switch message.content {
        case .fact(.commandSucceeded(let report)):
            message.content = .fact(.commandSucceeded(translated(report, run)))
        case .fact(.commandFailed(let report, let failure)):
            message.content = .fact(.commandFailed(translated(report, run), failure))
        case .fact(.commandOutcomeUnknown(let report)):
            message.content = .fact(.commandOutcomeUnknown(translated(report, run)))
        case .fact(let fact) where run.isList:
            guard var event = LifecycleEvent(fact), let id = event.command else { break }
            event.command = translated(id, run)
            message.content = .fact(.lifecycle(event))
        case .request(var request):
            request.onlyAt = nil
            message.content = .request(request)
        case .fact, .heartbeat, .report: break
        }
        let partition = record.isInput ? record.position.partition.partition : home
        let place = Appended(offset: record.position.offset, appended: record.appended)
        return LogRecord(NewRecord(message.outgoing(record.origin), partition), place)
    }

    private func translated(_ report: CommandReport, _ run: ReplayedManager) -> CommandReport {
        var report = report
        report.command = translated(report.command, run)
        return report
    }

    private func translated(_ id: CommandID, _ run: ReplayedManager) -> CommandID {
        guard let command = commands[id] else { return id }
        let own = run.state?.outstandingCommands.first { _, mine in
            mine.action.name == command.action.name && mine.group == command.group
                && mine.node == command.node && mine.store == command.store
        }
        return own?.id ?? id
    }

    /// Notes signs of life of nodes that were removed.
    private mutating func note(_ content: InputMessage.Content, at moment: Timestamp) {
        let sender: NodeIdentity
        switch content {
        case .heartbeat(let heartbeat): sender = heartbeat.identity
        case .fact(.nodeUp(let up)): sender = up.identity
        case .fact(.lifecycle(let event)) where event.kind == .nodeUp:
            sender = NodeIdentity(event.node)
        default: return
        }
        let isList = runs?.recorded.isList == true
        let subject = NodeIdentity(sender.node, store: isList ? nil : sender.store)
        func isRemoved(_ run: ReplayedManager?) -> Bool {
            run?.outcome.decisions.contains {
                $0.kind == .removal && $0.subject == subject && $0.began < moment
            } ?? false
        }
        if isRemoved(runs?.recorded) || isRemoved(runs?.other) {
            signs[subject, default: []].append(moment)
        }
    }

    // MARK: What came of it

    /// The differences, after all records were received.
    ///
    /// - Parameters:
    ///   - to: later decisions are left out.
    ///   - wrongWithin: a removal is wrong if the node was heard again within this time.
    package func report(to: Timestamp, wrongWithin: Duration) -> BacktestReport {
        // The same decision may be made this much earlier or later, because deadlines are not
        // evaluated more often.
        let lease = recording.state.policy?.lease ?? runs?.recorded.state?.policy?.lease
        let tolerance = min((lease ?? .zero) / 2, .seconds(2))
        var journal = PolicyOutcome()
        for each in recording.decisions where each.decision.at <= to { journal.note(each.decision) }
        return BacktestReport(
            journal: journal, recorded: runs?.recorded.outcome ?? PolicyOutcome(),
            other: runs?.other.outcome ?? PolicyOutcome(), to: to, until: until,
            wrongWithin: wrongWithin, tolerance: tolerance, signs: signs)
    }
}

/// A record of an input topic, or a reconstructed one.
package struct RecordedInput: Sendable {
    package var message: InputMessage
    package var origin: EventOrigin
    package var position: Position
    package var appended: Timestamp

    package init(
        _ message: InputMessage, _ origin: EventOrigin, at position: Position, appended: Timestamp
    ) {
        self.message = message
        self.origin = origin
        self.position = position
        self.appended = appended
    }

    /// Whether it can lead to a decision. Others are evidence only.
    var isInput: Bool { message.content.decided != nil }

    package init(_ incoming: InputReader.Incoming, at position: Position, appended: Timestamp) {
        let event = incoming.event
        self.init(
            incoming.message,
            EventOrigin(
                id: event.id, source: event.source, correlation: event.correlation,
                causation: event.causation),
            at: position, appended: appended)
    }
}
