internal import Glibc
package import MusterRuntime
internal import Synchronization

/// Runs a server and its agent as two children, and starts each again when it ends.
///
/// It opens no log and no connection, so no failure of the agent reaches the server. It can be the first
/// process of a container: it reaps orphans, and signals reach its children only through it.
///
/// | signal | the agent | the server | the supervisor |
/// |---|---|---|---|
/// | SIGTERM, SIGINT | announces the stop | stops | ends after both |
/// | SIGHUP | starts again | runs on | runs on |
/// | SIGALRM | ends | runs on, for the next supervisor | ends |
/// | SIGQUIT, SIGUSR1, SIGUSR2 | runs on | gets the signal | runs on |
package struct ServerSupervisor: Sendable {
    /// A program with its arguments and all of its variables.
    package struct Launch: Sendable {
        let words: [String]
        let environment: [String: String]

        package init(_ words: [String], environment: [String: String]) {
            self.words = words
            self.environment = environment
        }
    }

    /// What a supervisor knows of an engine with certain settings.
    package protocol Server: Sendable {
        /// Whether the disk has data with which the server can continue.
        var hasData: Bool { get }

        /// Whether any server uses the data.
        var isInUse: Bool { get }

        /// The process of the server with this data, if a supervisor has started it.
        var keptProcess: Int32? { get }

        /// - Parameter order: the variables of the agent's order; empty for a restart.
        func launch(_ order: [String]) -> Launch

        /// Stores the settings as those with which the server works.
        ///
        /// - Parameter replacing: whether they replace settings that are stored already.
        func remember(replacing: Bool) throws(LocalProblem)
    }

    private let agentLaunch: Launch
    private let leaves: Bool
    private let logger: Logger
    private var server: SupervisedServer
    private var agent: SupervisedProcess

    /// How long the agent may try to announce a stop.
    private static let agentLimit = Duration.seconds(10)
    /// The packages recognize a supervisor by its handler for SIGUSR2.
    private static let passedOn = [SIGQUIT, SIGUSR1, SIGUSR2]
    /// One bit for each signal that has come.
    private static let signals = Atomic<UInt64>(0)

    /// - Parameter leaves: whether the agent takes its node out when it stops. The server runs until then.
    package init(_ server: SupervisedServer, agent: Launch, leaves: Bool, logger: Logger) {
        self.server = server
        self.leaves = leaves
        self.logger = logger
        agentLaunch = agent
        self.agent = SupervisedProcess("the agent", logger: logger)
    }

    /// Blocks until a signal has ended the supervisor's work.
    ///
    /// - Parameter onReady: is called when each signal has its meaning.
    package mutating func run(onReady: () -> Void) {
        watchSignals()
        onReady()
        var isEnding = false
        while !isEnding || server.isRunning || agent.isRunning {
            let came = takeSignals()
            server.look()
            for number in Self.passedOn where came.contains(number) { server.send(number) }
            if came.contains(SIGALRM), !isEnding { return leaveServerRunning() }
            if came.contains(SIGHUP), !isEnding {
                logger.notice("the agent is started again, and the server keeps running")
                agent.restart()
            }
            if came.contains(SIGTERM) || came.contains(SIGINT) {
                if isEnding { agent.send(SIGTERM) }
                isEnding = true
            }
            if isEnding, !(leaves && agent.isRunning) {
                server.end()
            } else {
                server.tend()
            }
            if isEnding {
                agent.end(within: leaves ? nil : Self.agentLimit)
            } else if agent.isDue {
                agent.start(agentLaunch)
            }
            waitAndReap()
        }
    }

    /// The agent gets no time to announce a stop or to leave, because its node does neither.
    private mutating func leaveServerRunning() {
        logger.notice("the agent ends, and the server keeps running")
        agent.restart()
        while agent.isRunning { waitAndReap() }
    }

    private mutating func waitAndReap() {
        poll(nil, 0, 100)
        while let (process, end) = ChildProcess.nextEnd() {
            server.noteEnd(of: process, end)
            agent.noteEnd(of: process, end)
        }
    }

    private func takeSignals() -> [Int32] {
        let bits = Self.signals.exchange(0, ordering: .relaxed)
        return (1..<32).filter { bits & 1 << $0 != 0 }
    }

    private func watchSignals() {
        Self.signals.store(0, ordering: .relaxed)
        signal(SIGCHLD, SIG_DFL)
        signal(SIGPIPE, SIG_IGN)
        for number in Self.passedOn + [SIGHUP, SIGALRM, SIGTERM, SIGINT] {
            signal(number) { ServerSupervisor.signals.bitwiseOr(1 << $0, ordering: .relaxed) }
        }
    }
}
