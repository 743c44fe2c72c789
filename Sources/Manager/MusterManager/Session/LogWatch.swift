internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Judges the log while a manager runs, and suspends its decisions for as long as the judgement asks.
///
/// With a broken journal, the manager gives its partitions up: nobody could read what it decides. Hidden
/// inputs are awaited by the loop. Everything else is only logged.
final class LogWatch: Sendable {
    private let manager: Manager
    private let finder: InputFinder
    private let presence: ManagerPresence
    private let tell: @Sendable (LoopInput) -> Void
    private let state = Mutex(State())

    private struct State {
        /// The partitions that the group has given to this manager.
        var assigned: Set<Int32> = []
        var isJournalBroken = false
    }

    /// - Parameter tell: passes an input to the loop.
    init(
        of manager: Manager, _ finder: InputFinder, _ presence: ManagerPresence,
        tell: @escaping @Sendable (LoopInput) -> Void
    ) {
        self.manager = manager
        self.finder = finder
        self.presence = presence
        self.tell = tell
    }

    /// Takes the partitions that the group assigns. Those that were added to the topic later have no clusters.
    func assign(_ partitions: Set<Int32>) {
        change { $0.assigned = partitions.filter { $0 < finder.shares } }
    }

    /// Works until the task is cancelled.
    func run() async {
        var known: LogJudgement?
        await LogJudgement.follow({ manager.log }, clock: Self.now) { judgement in
            say(judgement, after: known)
            known = judgement
            manager.options.onJudgement(judgement)
            let isBroken = judgement.suspends(for: .journal)
            if state.withLock({ $0.isJournalBroken }) != isBroken {
                change { $0.isJournalBroken = isBroken }
            }
            // After an error, the next judgement asks again.
            if judgement.suspends(for: .inputs), let ends = try? await finder.inputEnds(of: nil) {
                tell(.inputEnds(ends, asked: nil))
            }
        }
    }

    private static func now() -> Timestamp {
        Timestamp(milliseconds: SystemClock.wallMilliseconds())
    }

    private func change(_ body: (inout State) -> Void) {
        state.withLock { state in
            body(&state)
            let partitions = state.isJournalBroken ? [] : state.assigned
            presence.works(on: partitions)
            tell(.assigned(partitions))
        }
    }

    /// Logs each finding once. The warnings of the first judgement were logged at the start.
    private func say(_ judgement: LogJudgement, after known: LogJudgement?) {
        let logger = manager.logger
        for finding in judgement.findings where known?.findings.contains(finding) != true {
            switch finding.weight {
            case .suspends: logger.error("decisions are suspended: \(finding.sentence)")
            // The manager knows that it runs, and has logged why it cannot write.
            case .problem where finding.aspect == .managers || finding.aspect == .kubernetes: break
            case .problem: logger.error(finding.sentence)
            case .warning:
                if known != nil || finding.aspect == .rights { logger.warning(finding.sentence) }
            }
        }
        if judgement.suspensions.isEmpty, known?.suspensions.isEmpty == false {
            logger.notice("decisions are no longer suspended")
        }
    }
}
