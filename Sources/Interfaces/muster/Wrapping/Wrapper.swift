import Glibc
import MusterAgent
import MusterCommandLine
import MusterMember
import MusterRuntime

/// When does the wrapped program run, and when is its node ready?
///
/// ```
///            complete data          a stop signal, or a copy over its data
///  waiting ────────────────► running ──────────────────────────► pausing ──► signalled
///     ▲                                                                          │
///     └──────────────────────── it has ended, for a copy ────────────────────────┘
/// ```
///
/// Any other end of the program ends the wrapper. Nothing that happens to the log reaches this type.
struct Wrapper {
    enum Input: Sendable {
        case signal(Int32)
        case mayStart
        case checked(HealthCheck.Verdict)
        case programEnded(ProcessEnd)
        /// The value turns true when the program does not run.
        case stopForCopy(Watched<Bool>)
        case nodeFailed(any Error)
    }

    /// Why the wrapper ends.
    private struct Ending {
        let code: Int32
        let reason: String
    }

    private static let stopSignals = [SIGTERM, SIGINT]
    /// A terminal sends these to a whole group.
    private static let terminalSignals = [SIGINT, SIGQUIT, SIGWINCH, SIGCONT]
    private static let otherSignals = [SIGHUP, SIGUSR1, SIGUSR2, SIGALRM, SIGTSTP]
    /// The process ends within 2 s after the program.
    private static let farewellMax = Duration.milliseconds(1900)
    /// How long a node with data waits for the log before it trusts its own notes.
    private static let logPatience = Duration.seconds(2)

    private let settings: RunSettings
    private let node: LocalNode
    private let logger: Logger
    private let children: Children
    private let mailbox = Mailbox<Input>()
    private var child: Children.Child?
    /// Nil unless the node may become ready.
    private var checking: Task<Void, any Error>?
    private var isReady = false
    private var isAskedToStop = false
    /// The signal that follows the pause.
    private var pending: (signal: Int32, due: ContinuousClock.Instant)?
    private var waitingCopy: Watched<Bool>?

    init(_ settings: RunSettings, node: LocalNode, children: Children, logger: Logger) {
        (self.settings, self.node, self.children, self.logger) = (settings, node, children, logger)
    }

    /// - Returns: the exit code of the wrapper.
    mutating func run() async -> Int32 {
        watchSignals()
        node.markUnready()
        let hasEnded = Watched(false)
        let running = Task { [self] in
            await runNode()
            hasEnded.update { $0 = true }
        }
        if settings.folder != nil {
            logger.notice("the program starts when \(settings.node.name) is a member with the data")
        }
        startWhenPossible()
        let ending = await follow()

        let deadline = ContinuousClock.now + Self.farewellMax
        checking?.cancel()
        node.prepareStop(because: ending.reason, leaves: isAskedToStop && settings.folder == nil)
        // The list also hears of a program that fails at once.
        if !isAskedToStop { await node.waitForStart(until: deadline) }
        running.cancel()
        logger.notice("\(settings.node.name) stops: \(ending.reason)")
        if await hasEnded.first(until: deadline, where: { $0 }) == nil {
            logger.warning("the log has not taken the stop; the list will notice the silence")
        }
        return ending.code
    }

    private mutating func follow() async -> Ending {
        while true {
            for input in await mailbox.next(until: pending?.due) {
                if let ending = take(input) { return ending }
            }
            guard let (signal, due) = pending, due <= .now else { continue }
            pending = nil
            if child == nil { return Ending(code: 0, reason: "it was told to stop") }
            pass(signal)
        }
    }

    private mutating func take(_ input: Input) -> Ending? {
        switch input {
        case .signal(let signal): take(signal)
        case .mayStart: if !isAskedToStop { return start() }
        case .checked(let verdict): if checking != nil { take(verdict) }
        case .programEnded(let end):
            child = nil
            guard let copy = waitingCopy.take(), !isAskedToStop else {
                return Ending(code: end.code, reason: "its program \(end)")
            }
            pending = nil
            copy.update { $0 = true }
            startWhenPossible()
        case .stopForCopy(let isStopped):
            guard child != nil else {
                isStopped.update { $0 = true }
                break
            }
            logger.notice("the program is stopped, and starts again with the copy")
            if waitingCopy == nil, !isAskedToStop {
                beginStop(with: SIGTERM, because: "it gets a copy")
            }
            waitingCopy = isStopped
        case .nodeFailed(let error):
            logger.error("the node cannot take part in its list: \(error)")
            if child == nil { return Ending(code: ExitCode.failed.rawValue, reason: "\(error)") }
        }
        return nil
    }

    // MARK: The node

    private func runNode() async {
        do {
            guard let folder = settings.folder else { return try await node.run() }
            // The rest of a killed copy only takes space. The next copy reports an error.
            try? await BlockingThread.run { try folder.discardIncoming() }
            let service = FolderService(
                folder: folder, command: settings.copyCommand, stallLimit: settings.stallLimit,
                children: children, logger: logger
            ) { [mailbox] in
                let isStopped = Watched(false)
                mailbox.send(.stopForCopy(isStopped))
                _ = await isStopped.first { $0 }
                try Task.checkCancellation()
            }
            try await node.run(service)
        } catch {
            mailbox.send(.nodeFailed(error))
        }
    }

    private mutating func take(_ verdict: HealthCheck.Verdict) {
        switch verdict {
        case .passes:
            isReady = true
            node.markReady()
            logger.notice("\(settings.node.name) passes its check")
        case .fails(let reason):
            isReady = false
            node.markUnready(because: reason)
            logger.warning("\(settings.node.name) is not ready: \(reason)")
        }
    }

    // MARK: The program

    private func startWhenPossible() {
        guard settings.folder != nil else { return mailbox.send(.mayStart) }
        Task { [node, mailbox] in
            await node.waitForCompleteData(askingLogFor: Self.logPatience)
            mailbox.send(.mayStart)
        }
    }

    private mutating func start() -> Ending? {
        if let path = settings.program.first {
            do {
                let started = try children.startProgram(settings.program)
                child = started
                logger.notice("\(path) is started", ["process": .number(Int64(started.id))])
                Task { [mailbox] in
                    if let end = await started.waitForEnd() { mailbox.send(.programEnded(end)) }
                }
            } catch {
                // Shells use this code.
                return Ending(code: 126, reason: "\(path) cannot be started: \(error)")
            }
        }
        checking = Task { [settings, children, mailbox] in
            var check = settings.check
            try await check.run(children) { mailbox.send(.checked($0)) }
        }
        return nil
    }

    private mutating func beginStop(with signal: Int32, because reason: String) {
        // After a check that has only just failed, traffic may still arrive.
        let mayHaveTraffic = checking != nil && (isReady || child != nil)
        if checking != nil { node.markUnready(because: reason) }
        checking.take()?.cancel()
        isReady = false
        pending = (signal, .now + (mayHaveTraffic ? settings.pause : .zero))
    }

    // MARK: Signals

    private func watchSignals() {
        let all = Set(Self.stopSignals + Self.terminalSignals + Self.otherSignals + [SIGCHLD])
        // Under `nohup`, the end of the terminal reaches nobody.
        let wanted = all.filter { $0 != SIGHUP || !StopSignalWatch.isIgnored($0) }
        SignalStream.begin(Array(wanted)) { [children, mailbox] signal in
            if signal == SIGCHLD { children.noteEnds() } else { mailbox.send(.signal(signal)) }
        }
    }

    private mutating func take(_ signal: Int32) {
        if signal == SIGTSTP {
            // The kernel ignores SIGTSTP for a group without a terminal.
            child?.send(SIGSTOP, toGroup: true)
            kill(getpid(), SIGSTOP)
        } else if Self.stopSignals.contains(signal)
            || child == nil && [SIGHUP, SIGQUIT].contains(signal)
        {
            // A second signal cuts the pause short.
            if isAskedToStop { return pending = (signal, .now) }
            isAskedToStop = true
            logger.notice("\(settings.node.name) is told to stop, and is not ready any more")
            beginStop(with: signal, because: "it stops")
        } else {
            pass(signal)
        }
    }

    private func pass(_ signal: Int32) {
        child?.send(signal, toGroup: Self.terminalSignals.contains(signal))
    }
}
