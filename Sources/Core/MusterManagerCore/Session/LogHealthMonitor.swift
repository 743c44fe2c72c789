internal import MusterLog
internal import MusterRuntime
internal import MusterValues
internal import Synchronization

/// Checks the log while a manager runs, and suspends the manager's decisions while a finding
/// requires that.
///
/// With a broken journal, the manager gives its partitions up: nobody could read what it decides.
/// Hidden inputs are awaited by the loop. Everything else is only logged.
final class LogHealthMonitor: Sendable {
    private let manager: ManagerSetup
    private let finder: InputFinder
    private let presence: ManagerPresence
    private let sendToLoop: @Sendable (LoopInput) -> Void
    private let state = Mutex(State())

    private struct State {
        /// The partitions that the group has given to this manager.
        var assigned: Set<Int32> = []
        var isJournalBroken = false
    }

    init(
        of manager: ManagerSetup, _ finder: InputFinder, _ presence: ManagerPresence,
        sendToLoop: @escaping @Sendable (LoopInput) -> Void
    ) {
        self.manager = manager
        self.finder = finder
        self.presence = presence
        self.sendToLoop = sendToLoop
    }

    /// Takes the partitions that the consumer group assigns. Partitions that were added after the
    /// journal was created have no clusters, and are ignored.
    func assign(_ partitions: Set<Int32>) {
        updateAssignment { $0.assigned = partitions.filter { $0 < finder.journalPartitionCount } }
    }

    /// Works until the task is cancelled.
    func run() async {
        var previous: LogJudgement?
        await LogJudgement.follow({ manager.log }, clock: Self.now) { judgement in
            logNewFindings(judgement, after: previous)
            previous = judgement
            manager.options.onJudgement(judgement)
            // Such a judgement has not looked at the journal.
            if judgement.suspends(for: .brokers) { return }
            let isBroken = judgement.suspends(for: .journal)
            if state.withLock({ $0.isJournalBroken }) != isBroken {
                updateAssignment { $0.isJournalBroken = isBroken }
            }
            // After an error, the next judgement asks again.
            if judgement.suspends(for: .inputs), let ends = try? await finder.inputEnds() {
                sendToLoop(.inputEnds(ends, asked: nil))
            }
        }
    }

    /// Logs when Kafka begins to refuse or delay this manager, also if nobody waits for the failed work.
    func logFaults() async {
        var known: [BrokerFault.Cause] = []
        // A cancellation ends the loop.
        while (try? await Task.sleep(for: .seconds(1))) != nil {
            // These have their own lines.
            let faults = manager.log.faults.filter {
                ![.replicas, .renewal, .unreachable].contains($0.cause)
            }
            for fault in faults where !known.contains(fault.cause) {
                manager.logger.warning(fault.sentence)
            }
            known = faults.map(\.cause)
        }
    }

    private static func now() -> Timestamp {
        Timestamp(milliseconds: SystemClock.wallMilliseconds())
    }

    private func updateAssignment(_ body: (inout State) -> Void) {
        state.withLock { state in
            body(&state)
            let partitions = state.isJournalBroken ? [] : state.assigned
            presence.setPartitions(to: partitions)
            sendToLoop(.assigned(partitions))
        }
    }

    /// Logs each finding once. The warnings of the first judgement were logged at the start.
    private func logNewFindings(_ judgement: LogJudgement, after previous: LogJudgement?) {
        let logger = manager.logger
        for finding in judgement.findings where previous?.findings.contains(finding) != true {
            switch finding.weight {
            case .suspends: logger.error("decisions are suspended: \(finding.sentence)")
            // The manager knows that it runs, and has logged why it cannot write.
            case .problem where finding.aspect == .managers || finding.aspect == .kubernetes: break
            // Each manager logs its own faults.
            case .problem where finding.aspect == .brokers: break
            case .warning where finding.aspect == .managers && !manager.log.faults.isEmpty: break
            case .problem: logger.error(finding.sentence)
            case .warning:
                if previous != nil || finding.aspect == .rights { logger.warning(finding.sentence) }
            }
        }
        if judgement.suspensions.isEmpty, previous?.suspensions.isEmpty == false {
            logger.notice("decisions are no longer suspended")
        }
    }
}
