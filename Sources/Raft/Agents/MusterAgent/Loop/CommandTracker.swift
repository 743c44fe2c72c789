package import MusterModel
internal import MusterRuntime
internal import MusterWire

/// May this command begin, and has its outcome reached the log? (Membership rules 5.2 and 5.3.)
///
/// ```
/// waiting ──► writingStartNote ──► running ──► ended ──► reported
///    │               │                           ▲
///    └───────────────┴──── late or refused ──────┘
/// ```
///
/// Invariants:
/// - A command runs only after its start is durable in the local journal. So no command runs twice,
///   even after a crash.
/// - No command begins after its deadline, by the broker's clock.
/// - At most one command at a time changes this node's data or server of a group.
///
/// Example: the agent crashes while `addMember` runs. The next process finds a start note without
/// an outcome, and reports the outcome as unknown. When that process reads the command from the log
/// again, the id is already known, and the command is ignored.
package struct CommandTracker: Sendable {
    private let cluster: ClusterID
    private var commands = SortedMap<CommandID, TrackedCommand>()
    /// The notes that are being written to the local journal, by token.
    private var notesInFlight = SortedMap<UInt64, AgentNote>()
    private var copies = SortedMap<CommandID, CopyProgress>()

    private struct TrackedCommand: Sendable {
        var executor: NodeIdentity
        /// Nil if the command is known only from the local journal.
        var command: Command?
        var notAfter: Timestamp
        var stage: Stage
    }

    private enum Stage: Sendable {
        /// The broker's time is not known yet, or a conflicting command runs.
        case waiting
        case writingStartNote
        case running
        /// The outcome is being written to the local journal or to the log.
        case ended
        case reported
    }

    package init(cluster: ClusterID) { self.cluster = cluster }

    /// Whether any command has left the stage `waiting`, and its outcome is not in the log yet.
    var hasCommandInProgress: Bool {
        commands.contains {
            switch $0.value.stage {
            case .writingStartNote, .running, .ended: true
            case .waiting, .reported: false
            }
        }
    }

    var isWritingNotes: Bool { !notesInFlight.isEmpty }

    /// The progress of the running commands that copy data.
    var runningCopies: [CopyProgress] { copies.values }

    // MARK: Beginning a command

    /// Restores the commands of earlier processes, and reports each outcome that the log has not
    /// acknowledged.
    mutating func restore(from memory: AgentMemory, _ outbox: inout FactOutbox) {
        for (id, entry) in memory.commands {
            commands[id] = TrackedCommand(
                executor: entry.executor, command: nil, notAfter: entry.notAfter,
                stage: entry.isReported ? .reported : .ended)
            if entry.isReported { continue }
            let lost = "the agent was restarted while it carried out \(entry.action)"
            report(id, entry.outcome ?? .unknown(detail: lost), &outbox)
        }
    }

    func knows(_ id: CommandID) -> Bool { commands[id] != nil }

    /// Adds a command in the stage `waiting`. Its id must not be known yet.
    package mutating func enqueue(_ command: Command, id: CommandID) {
        commands[id] = TrackedCommand(
            executor: command.executor, command: command, notAfter: command.notAfter,
            stage: .waiting)
    }

    /// Writes the start note of each waiting command that may begin now.
    package mutating func admitWaitingCommands(
        brokerTime: Timestamp, isAgentStopping: Bool, _ outbox: inout FactOutbox,
        _ effects: inout AgentEffectBuffer
    ) {
        var busyGroups = groupsWithLocalCommand
        for (id, tracked) in commands {
            guard case .waiting = tracked.stage, let command = tracked.command else { continue }
            if isAgentStopping {
                refuse(id, .failed, "the agent is stopping", &outbox)
            } else if command.conflictsWithLocalCommand(in: busyGroups) {
                // The manager has given the running command up, for example because the log was
                // unavailable. If the waiting command expires, the manager issues a new command.
                continue
            } else if brokerTime > tracked.notAfter {
                refuse(id, .expired, expiryDetail(tracked, brokerTime), &outbox)
            } else {
                setStage(id, .writingStartNote)
                if command.action.isOnOwnNode { busyGroups.insert(command.group) }
                let note = AgentNote.began(
                    id, executor: tracked.executor, action: command.action.name,
                    notAfter: tracked.notAfter)
                write(note, &effects)
            }
        }
    }

    /// Handles the result of writing a note. Without its start note, a command is refused. An
    /// outcome is reported even if its note has failed.
    ///
    /// - Returns: the command whose start note is now durable; the caller must `start` that
    ///   command.
    package mutating func finishNote(
        _ token: UInt64, failure reason: String?, _ outbox: inout FactOutbox,
        _ effects: inout AgentEffectBuffer
    ) -> CommandID? {
        guard let note = notesInFlight[token] else { return nil }
        notesInFlight[token] = nil
        let problem = reason.map { "the agent's local journal cannot be written: \($0)" }
        effects.logIfChanged("journal", .error, problem ?? "")
        switch note {
        case .began(let id, _, _, _):
            guard let problem else { return id }
            refuse(id, .failed, "not begun: \(problem)", &outbox)
        case .ended(let id, let outcome): report(id, outcome, &outbox)
        case .reported, .permits: break
        }
        return nil
    }

    /// Checks a command a last time, because writing its start note took time.
    ///
    /// - Returns: the command to carry out; nil if the command has failed the check.
    package mutating func start(
        _ id: CommandID, on identity: NodeIdentity, observation: NodeObservation?,
        brokerTime: Timestamp?, _ outbox: inout FactOutbox, _ effects: inout AgentEffectBuffer
    ) -> Command? {
        guard let tracked = commands[id], let command = tracked.command else { return nil }
        if let brokerTime, brokerTime > tracked.notAfter {
            end(id, .failed(.expired, expiryDetail(tracked, brokerTime)), &effects)
            return nil
        }
        if let failure = command.failureIfNotMeant(for: identity, observation) {
            end(id, failure, &effects)
            return nil
        }
        setStage(id, .running)
        if case .syncGroup(let source, _) = command.action, let group = command.group {
            outbox.add(.syncStarted(identity, group: group, source: source), .other)
        }
        return command
    }

    /// The groups whose data or server on this node a command is changing. Nil stands for all of
    /// them.
    private var groupsWithLocalCommand: Set<GroupID?> {
        var busyGroups: Set<GroupID?> = []
        for (_, tracked) in commands {
            guard let command = tracked.command, command.action.isOnOwnNode else { continue }
            switch tracked.stage {
            case .writingStartNote, .running: busyGroups.insert(command.group)
            case .waiting, .ended, .reported: break
            }
        }
        return busyGroups
    }

    private func expiryDetail(_ tracked: TrackedCommand, _ brokerTime: Timestamp) -> String {
        "read \((brokerTime - tracked.notAfter).milliseconds) ms after its last moment"
    }

    /// Ends a command that was not begun. The local journal needs no note about such a command.
    private mutating func refuse(
        _ id: CommandID, _ code: CommandFailure.Code, _ detail: String, _ outbox: inout FactOutbox
    ) {
        setStage(id, .ended)
        report(id, .failed(code, detail), &outbox)
    }

    // MARK: Ending a command

    /// Whether the command has passed `start`, and has no outcome yet.
    package func isRunning(_ id: CommandID) -> Bool { commands[id]?.stage == .running }

    mutating func noteProgress(of id: CommandID, _ progress: CopyProgress) {
        if isRunning(id) { copies[id] = progress }
    }

    /// Takes the executor's outcome of a running command. A successful `prepareNode` keeps running
    /// until the cleared disk has a new store.
    mutating func executorFinished(
        _ id: CommandID, _ outcome: CommandOutcome, on identity: NodeIdentity,
        isInMemberList: Bool = false,
        _ outbox: inout FactOutbox, _ effects: inout AgentEffectBuffer
    ) {
        guard let command = commands[id]?.command else { return }
        copies[id] = nil
        if case .prepareNode = command.action, case .succeeded = outcome {
            effects.append(.renewStore(id))
            return
        }
        if case .syncGroup = command.action, let group = command.group {
            // In a list of members, the outcome itself ends the copy. It names the command, which may be cancelled.
            if !isInMemberList {
                outbox.add(outcome.factAboutCopy(of: group, on: identity), .other)
            }
        }
        end(id, outcome, &effects)
    }

    /// Writes the outcome to the local journal. `finishNote` then reports the outcome to the log.
    mutating func end(
        _ id: CommandID, _ outcome: CommandOutcome, _ effects: inout AgentEffectBuffer
    ) {
        setStage(id, .ended)
        write(.ended(id, outcome), &effects)
    }

    mutating func outcomeWasAcknowledged(
        _ id: CommandID, brokerTime: Timestamp?, _ effects: inout AgentEffectBuffer
    ) {
        setStage(id, .reported)
        write(.reported(id), &effects)
        // An hour after its deadline, a command cannot arrive again.
        guard commands.count > 1024, let brokerTime else { return }
        for (id, tracked) in commands {
            if case .reported = tracked.stage, tracked.notAfter + .seconds(3600) < brokerTime {
                commands[id] = nil
            }
        }
    }

    private func report(_ id: CommandID, _ outcome: CommandOutcome, _ outbox: inout FactOutbox) {
        guard let tracked = commands[id] else { return }
        let report = CommandReport(
            command: id, executor: tracked.executor, detail: outcome.shortenedDetail)
        outbox.add(outcome.fact(report), .commandOutcome(id), causation: "\(cluster)/\(id)")
    }

    private mutating func setStage(_ id: CommandID, _ stage: Stage) {
        commands.update(id) { $0.stage = stage }
    }

    private mutating func write(_ note: AgentNote, _ effects: inout AgentEffectBuffer) {
        let token = effects.nextToken()
        notesInFlight[token] = note
        effects.append(.note(token: token, note))
    }
}

extension Command {
    /// Whether this command changes data or a server of this node that a running command is
    /// changing.
    fileprivate func conflictsWithLocalCommand(in busyGroups: Set<GroupID?>) -> Bool {
        guard action.isOnOwnNode, !busyGroups.isEmpty else { return false }
        return group == nil || busyGroups.contains(nil) || busyGroups.contains(group)
    }

    /// The failure of a command for another node, disk or incarnation of its group; nil otherwise.
    fileprivate func failureIfNotMeant(for identity: NodeIdentity, _ observation: NodeObservation?)
        -> CommandOutcome?
    {
        guard executor == identity else {
            return .failed(.rejected, "the disk of the node has changed")
        }
        if action.isOnOwnNode, node != identity.node || store != identity.store {
            let own = "this node is \(identity.node) on the disk \(identity.store)"
            return .failed(.rejected, retryable: false, own)
        }
        guard incarnation != nil else { return nil }
        let running = observation?.groups.first { $0.group == group && $0.state != .stopped }
        return otherIncarnation(running?.incarnation).map { .failed(.preconditionFailed, $0) }
    }
}

extension CommandOutcome {
    /// A report has at most 64 KiB, and is read by people.
    fileprivate var shortenedDetail: String { detail.cut(toBytes: 1000) }

    fileprivate func factAboutCopy(of group: GroupID, on identity: NodeIdentity) -> Fact {
        if case .succeeded(_, let index) = self {
            return .synced(identity, group: group, index: index ?? LogIndex(0))
        }
        var isRetryable = true
        if case .failed(let failure, _) = self { isRetryable = failure.retryable }
        return .syncFailed(identity, group: group, reason: shortenedDetail, retryable: isRetryable)
    }
}
