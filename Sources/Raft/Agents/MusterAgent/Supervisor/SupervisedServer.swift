internal import Glibc
package import MusterRuntime

/// The server of a `ServerSupervisor`. It follows the agent's orders, and otherwise runs whenever it has data.
///
/// A server outlives its supervisor, and the next supervisor adopts it. Only the supervisor that has the lock of
/// the data directory does anything, so a second one neither takes orders nor stops the server.
package struct SupervisedServer: Sendable {
    private let given: any ServerSupervisor.Server
    private let fallback: (any ServerSupervisor.Server)?
    private let orders: SupervisorOrders
    private let logger: Logger
    private var lock: SupervisorLock
    private var process: SupervisedProcess
    private var usesFallback = false
    /// The server that runs and has not opened its data yet; nil if there is none.
    private var trial: Trial?
    private var nextLook = ContinuousClock.now

    private enum Trial { case ordered, restarted, adopted }

    /// How long the server may take to stop.
    static let stopLimit = Duration.seconds(25)

    /// - Parameters:
    ///   - fallback: the server with the settings that have last worked, if these are others. The two
    ///     take turns until one has opened the data.
    ///   - folder: the agent's data directory.
    package init(
        _ given: any ServerSupervisor.Server, fallback: (any ServerSupervisor.Server)?,
        in folder: String,
        logger: Logger
    ) {
        self.given = given
        self.fallback = fallback
        self.logger = logger
        orders = SupervisorOrders(in: folder)
        lock = SupervisorLock(of: folder)
        process = SupervisedProcess("the server", logger: logger)
    }

    /// Whether the server has data, and neither another supervisor nor another program runs it.
    package var needsSupervisor: Bool {
        var lock = lock
        defer { lock.release() }
        return given.hasData && lock.take() && (!given.isInUse || given.keptProcess != nil)
    }

    private var engine: any ServerSupervisor.Server { (usesFallback ? fallback : nil) ?? given }

    var isRunning: Bool { process.isRunning }

    func send(_ signal: Int32) { process.send(signal) }

    /// Finds out what has happened to the server. It precedes `tend` and `end`.
    mutating func look() {
        process.noteEndIfAdopted()
        let wasHeld = lock.isHeld
        guard lock.take() else { return }
        // The cluster may have changed since an earlier process got this order.
        if !wasHeld { _ = orders.takeStart() }
        guard !wasHeld || .now >= nextLook else { return }
        nextLook = .now + .milliseconds(500)
        if !process.isRunning, !wasHeld || engine.isInUse, let left = engine.keptProcess {
            process.adopt(left)
            trial = .adopted
        }
        if let passed = trial, process.isRunning, engine.isInUse {
            trial = nil
            // The settings of an adopted server are not known. These are better than none.
            remember(replacing: passed != .adopted)
        }
    }

    /// Carries out the agent's orders, and starts a server that has data and no order to stop.
    mutating func tend() {
        guard lock.isHeld else { return }
        if orders.isToStop {
            if process.isRunning {
                end()
            } else if !engine.isInUse {
                orders.confirmStop()
            }
        } else if let order = orders.takeStart() {
            orders.forgetStop()
            if process.isRunning { return }
            usesFallback = false
            start(order, as: .ordered)
        } else if process.isDue {
            process.postpone()
            if !engine.hasData {
                orders.forgetStop()
            } else if !orders.isStopped, !engine.isInUse {
                restart()
            }
        }
    }

    /// Tells the server to stop. A call after the limit kills it.
    mutating func end() {
        trial = nil
        process.end(within: Self.stopLimit)
    }

    mutating func noteEnd(of child: pid_t, _ end: ProcessEnd) {
        process.noteEnd(of: child, end)
    }

    private mutating func restart() {
        if trial == .restarted, fallback != nil {
            usesFallback.toggle()
            if usesFallback {
                logger.warning(
                    "the server fails with the present settings, and gets those that last worked")
            }
        }
        start([], as: .restarted)
    }

    private mutating func start(_ order: [String], as kind: Trial) {
        trial = kind
        // Somebody may send SIGHUP to all processes of the service, to reload it.
        process.start(engine.launch(order), ignoring: SIGHUP)
    }

    private func remember(replacing: Bool) {
        do {
            try engine.remember(replacing: replacing)
        } catch {
            logger.warning("the settings of the server cannot be stored: \(error)")
        }
    }
}
