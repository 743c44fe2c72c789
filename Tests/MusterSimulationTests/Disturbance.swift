import MusterCore
import MusterFleet
import MusterLog
import MusterModel
import MusterSimulation
import MusterState
import MusterWire

/// One fault in a run, at a counted place.
struct Disturbance: Sendable {
    var kind: Kind
    /// The number of the affected decision or command in the run, counted from 0.
    var index: Int

    /// The kind of the fault.
    enum Kind: String, CaseIterable, Sendable {
        // Faults after a decision
        /// The manager dies after its decision is written and before anything of it is published.
        /// Another manager folds the journal, reads the heartbeats again and publishes the
        /// outstanding commands.
        case managerCrashes
        case groupOpens, groupCloses
        // Faults of a command
        /// No agent receives the command until another manager publishes the outstanding commands.
        case commandLost
        case commandDoubled, commandLate, executorRestarts
        /// No agent receives the command or reports a failure, and its group gets another leader.
        case leaderChanges
        /// The engine refuses the change in that group every time, as a permanent failure.
        case refusedForGood
        /// The engine refuses the change in that group every time, as a temporary failure.
        case failingForGood
        // Faults of the command's outcome
        case reportLost, reportDoubled, reportLate
        /// The command takes effect, but its agent does not know the outcome.
        case unknownWithEffect
        case unknownWithoutEffect
        /// The agent gives up, and the engine carries the command out as late as possible.
        case unknownWithLateEffect

        /// Faults that never end.
        static let lasting: [Self] = [.refusedForGood, .failingForGood]
        /// Faults that happen only once.
        static let passing = allCases.filter { !lasting.contains($0) }

        var isAfterDecision: Bool {
            switch self {
            case .managerCrashes, .groupOpens, .groupCloses: true
            default: false
            }
        }
    }
}

/// The state of a disturbed run that belongs to its disturbance.
struct DisturbanceTracker {
    var disturbance: Disturbance?
    /// The number of decisions so far.
    var decisions = 0
    var commands = 0
    /// The affected command.
    var command: CommandRecord?
    var takeOverAt: Timestamp?
    /// The group that gets another leader as soon as a voter can take over.
    var leaderless: GroupID?
    var laterCommands: [(due: Timestamp, record: CommandRecord)] = []
    var laterFacts: [(due: Timestamp, content: InputMessage.Content)] = []
}

extension FleetRun {
    static let newcomer = GroupID(unchecked: "g3")

    // MARK: After a decision

    func noteDecision() {
        tracker.decisions += 1
        guard let disturbance = tracker.disturbance, disturbance.kind.isAfterDecision,
            disturbance.index == tracker.decisions - 1
        else { return }
        switch disturbance.kind {
        case .managerCrashes: takeOver()
        case .groupOpens:
            // The only voter of the new group is a node without a change, because the last voter is
            // never removed.
            let founder = Self.names.first { state.changes[$0] == nil && state.isMember($0) }
            let engine = fleet.groups[Self.groups[0]]?.capabilities ?? Capabilities()
            fleet.open(
                Self.newcomer, on: founder ?? Self.names[0], capabilities: engine, commit: 1000,
                bytes: 1000)
        case .groupCloses: fleet.close(Self.groups[1])
        default: break
        }
    }

    /// Another manager takes over. It knows only the records in the log.
    private func takeOver() {
        var folded = ClusterState(id: state.id, genesis: .zero)
        let records = JournalRecordReader()
        do {
            for value in journal {
                folded.evolve(try records.decision(of: value), hash: SHA256.hash(of: value))
            }
        } catch {
            violations.append("the journal is unreadable: \(error)")
        }
        if folded != state { violations.append("the journal folds to another state") }
        state = folded
        evidence = Evidence()
        let policy = state.policy ?? Policy()
        var from = fleet.now - policy.lease * (Policy.downLeases + 1) - policy.stabilization
        for known in state.nodes.values {
            if let removal = known.removal { from = min(from, removal.since - policy.lease * 4) }
        }
        for (content, heard) in heartbeats where heard.appended >= from {
            hearEvidence(content, heard)
        }
        commands = state.outstandingCommands.map {
            CommandRecord(cluster: state.id, id: $0.id, command: $0.command, correlation: "")
        }
    }

    func hearEvidence(_ content: InputMessage.Content, _ heard: Evidence.Heard) {
        let lease = state.policy?.lease ?? Policy().lease
        switch content {
        case .heartbeat(let heartbeat):
            let isCurrent = state.nodes.isCurrent(heartbeat.identity)
            evidence.ingest(heartbeat, heard, lease: lease, isCurrent: isCurrent)
        case .report(let report):
            state.ingest(report, heard, said: nil, isFact: false, into: &evidence)
        case .fact, .request: break
        }
    }

    // MARK: Commands and their outcomes

    /// Sends a command to the agents, unless the disturbance changes this.
    func publish(_ record: CommandRecord) {
        tracker.commands += 1
        guard let disturbance = tracker.disturbance, !disturbance.kind.isAfterDecision,
            disturbance.index == tracker.commands - 1
                || Disturbance.Kind.lasting.contains(disturbance.kind)
                    && record.hasSameChange(as: tracker.command)
        else { return commands.append(record) }
        tracker.command = record
        switch disturbance.kind {
        case .commandLost: tracker.takeOverAt = record.command.notAfter + .seconds(2)
        case .commandDoubled:
            commands.append(record)
            tracker.laterCommands.append((fleet.now + .milliseconds(500), record))
        case .commandLate:
            tracker.laterCommands.append((record.command.notAfter + .seconds(1), record))
        case .unknownWithoutEffect:
            tracker.laterFacts.append((fleet.now, .fact(.commandOutcomeUnknown(record.report))))
        case .unknownWithLateEffect:
            // The clock with which an agent checks the deadline of a command may be late by one
            // lease.
            let lag = (state.policy ?? Policy()).lease - .milliseconds(50)
            let last = record.command.notAfter + lag
            var late = record
            late.command.notAfter = last + .seconds(1)
            tracker.laterCommands.append((last, late))
            tracker.laterFacts.append((fleet.now, .fact(.commandOutcomeUnknown(record.report))))
        case .leaderChanges: tracker.leaderless = record.command.group
        case .refusedForGood, .failingForGood:
            let failure = CommandFailure(
                code: .rejected, retryable: disturbance.kind == .failingForGood, leaderHint: nil)
            tracker.laterFacts.append((fleet.now, .fact(.commandFailed(record.report, failure))))
        default: commands.append(record)
        }
    }

    func deliver() {
        if let due = tracker.takeOverAt, due <= fleet.now {
            tracker.takeOverAt = nil
            takeOver()
        }
        if let group = tracker.leaderless, fleet.changeLeader(of: group) {
            tracker.leaderless = nil
        }
        let due = tracker.laterCommands.filter { $0.due <= fleet.now }
        tracker.laterCommands.removeAll { $0.due <= fleet.now }
        for (_, record) in due where isWithoutEffect(record.id) {
            violations.append("\(record.command.action.name) runs after it was declared void")
        }
        for record in commands + due.map(\.record) {
            fleet.receive(record)
            guard tracker.disturbance?.kind == .executorRestarts,
                tracker.command?.id == record.id
            else { continue }
            fleet.stop(record.command.executor.node, announced: false)
            fleet.start(record.command.executor.node)
        }
        commands = []
        let facts = tracker.laterFacts.filter { $0.due <= fleet.now }
        tracker.laterFacts.removeAll { $0.due <= fleet.now }
        for fact in facts { ingest(fact.content) }
    }

    /// Whether a decision says that the command had no effect and will have none.
    private func isWithoutEffect(_ id: CommandID) -> Bool {
        events.contains {
            if case .command(.doubtResolved(id, _, _, effect: false)) = $0 { true } else { false }
        }
    }

    /// The messages that arrive in place of a message. Only the outcome of the affected command
    /// changes.
    func disturbed(_ content: InputMessage.Content) -> [InputMessage.Content] {
        guard let kind = tracker.disturbance?.kind, let record = tracker.command,
            content.outcome == record.id
        else { return [content] }
        switch kind {
        case .reportLost, .unknownWithLateEffect: return []
        case .reportDoubled:
            tracker.laterFacts.append((fleet.now + .milliseconds(700), content))
            return [content, content]
        case .reportLate:
            tracker.laterFacts.append((record.command.notAfter + .seconds(2), content))
            return []
        case .unknownWithEffect: return [.fact(.commandOutcomeUnknown(record.report))]
        default: return [content]
        }
    }
}

extension CommandRecord {
    /// Whether the command is another attempt at the same change, or the same change of another
    /// node.
    fileprivate func hasSameChange(as other: CommandRecord?) -> Bool {
        guard let other else { return false }
        return command.action.name == other.command.action.name
            && command.group == other.command.group
    }

    fileprivate var report: CommandReport {
        CommandReport(command: id, executor: command.executor, detail: "")
    }
}

extension InputMessage.Content {
    /// The command whose outcome the message reports; nil for other messages.
    fileprivate var outcome: CommandID? {
        switch self {
        case .fact(.commandSucceeded(let report)), .fact(.commandFailed(let report, _)),
            .fact(.commandOutcomeUnknown(let report)):
            report.command
        default: nil
        }
    }
}
