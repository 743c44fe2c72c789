internal import Glibc
package import MusterRuntime
internal import Synchronization

/// Runs a server and its agent as two children, and starts each again when it ends.
///
/// It opens no log and no connection, so no failure of the agent reaches the server. It can be the first
/// process of a container: it passes signals on, and reaps orphans.
package struct Keeper: Sendable {
    /// A program with its arguments and all of its variables.
    package struct Launch: Sendable {
        let words: [String]
        let environment: [String: String]

        package init(_ words: [String], environment: [String: String]) {
            self.words = words
            self.environment = environment
        }
    }

    /// What a keeper knows of an engine.
    package protocol Server: Sendable {
        /// Whether the disk has data with which the server can continue.
        var hasData: Bool { get }

        /// Whether a server uses the data, such as that of a keeper which was killed.
        var isInUse: Bool { get }

        /// - Parameter order: the variables of the agent's order; empty for a restart.
        func launch(_ order: [String]) -> Launch
    }

    private let engine: any Server
    private let agentLaunch: Launch
    private let orders: KeeperOrders
    private let leaves: Bool
    private var server: KeptProcess
    private var agent: KeptProcess

    /// How long the server may take to stop.
    static let stopLimit = Duration.seconds(25)
    /// How long the agent may try to announce that.
    private static let agentLimit = Duration.seconds(10)
    private static let passedOn = [SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2]
    /// One bit for each signal that has come.
    private static let signals = Atomic<UInt64>(0)

    /// - Parameter leaves: whether the agent takes its node out when it stops. The server runs until then.
    package init(
        _ engine: any Server, agent: Launch, orders: KeeperOrders, leaves: Bool, logger: Logger
    ) {
        self.engine = engine
        self.orders = orders
        self.leaves = leaves
        agentLaunch = agent
        server = KeptProcess("the server", logger: logger)
        self.agent = KeptProcess("the agent", logger: logger)
    }

    /// Blocks until SIGTERM or SIGINT has come, and both children have ended.
    package mutating func run() {
        watchSignals()
        // The cluster may have changed since an earlier process got this order.
        _ = orders.takeStart()
        var isEnding = false
        while !isEnding || server.isRunning || agent.isRunning {
            let came = Self.signals.exchange(0, ordering: .relaxed)
            for number in Self.passedOn where came & 1 << number != 0 { server.send(number) }
            if came & (1 << SIGTERM | 1 << SIGINT) != 0 {
                if isEnding { agent.send(SIGTERM) }
                isEnding = true
            }
            if isEnding, !(leaves && agent.isRunning) {
                server.end(within: Self.stopLimit)
            } else {
                tendServer()
            }
            if isEnding {
                agent.end(within: leaves ? nil : Self.agentLimit)
            } else if agent.isDue {
                agent.start(agentLaunch)
            }
            poll(nil, 0, 100)
            reap()
        }
    }

    private mutating func tendServer() {
        if orders.isToStop {
            if server.isRunning {
                server.end(within: Self.stopLimit)
            } else if !engine.isInUse {
                orders.confirmStop()
            }
        } else if let order = orders.takeStart() {
            orders.forgetStop()
            if !server.isRunning { server.start(engine.launch(order)) }
        } else if server.isDue {
            server.postpone()
            if !engine.hasData {
                orders.forgetStop()
            } else if !orders.isStopped, !engine.isInUse {
                server.start(engine.launch([]))
            }
        }
    }

    private mutating func reap() {
        var status: Int32 = 0
        while case let process = waitpid(-1, &status, WNOHANG), process > 0 {
            server.noteEnd(of: process, status: status)
            agent.noteEnd(of: process, status: status)
        }
    }

    private func watchSignals() {
        Self.signals.store(0, ordering: .relaxed)
        signal(SIGCHLD, SIG_DFL)
        signal(SIGPIPE, SIG_IGN)
        // `nohup` keeps its meaning.
        for number in Self.passedOn.filter({ $0 != SIGHUP || !StopSignalWatch.isIgnored($0) }) + [
            SIGTERM, SIGINT,
        ] {
            signal(number) { Keeper.signals.bitwiseOr(1 << $0, ordering: .relaxed) }
        }
    }
}
