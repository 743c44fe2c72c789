internal import MusterAgent
package import MusterLog
package import MusterModel
package import MusterRuntime
internal import Synchronization

/// Runs a fleet on a log: simulated machines, each with a real agent that has its own data
/// directory, local journal and connection to the log.
package final class FleetService: Sendable {
    private let log: any EventLog
    private let folder: String
    let machines: SimulatedMachines
    private let logger: Logger
    /// The nodes to start.
    private let orders = Mailbox<(node: NodeID, founding: @Sendable (inout Fleet) -> Void)>()
    private let processes = Mutex<[NodeID: FleetProcess]>([:])

    /// - Parameters:
    ///   - folder: the parent of the nodes' data directories.
    ///   - logger: receives the log lines of the agents.
    package init(log: any EventLog, fleet: Fleet, folder: String, logger: Logger) {
        self.log = log
        self.folder = folder
        self.logger = logger
        machines = SimulatedMachines(fleet)
    }

    /// The current time of the fleet.
    package static var now: Timestamp {
        Timestamp(milliseconds: SystemClock.wallMilliseconds())
    }

    // MARK: Actions of a person

    /// Starts the process and the agent of a node, as a new start on its disk, after the previous
    /// process has ended.
    ///
    /// - Parameter founding: a change that is made to the fleet as soon as the node is running.
    package func start(
        _ node: NodeID, founding: @escaping @Sendable (inout Fleet) -> Void = { _ in }
    ) {
        orders.send((node, founding))
    }

    /// Kills the process of the node and its agent.
    package func kill(_ node: NodeID) {
        hang(node)
        processes.withLock { $0[node] }?.stop.send(())
    }

    /// Stops the process of the node in order. Its agent announces the stop.
    package func stop(_ node: NodeID) {
        machines.with { $0.stop(node) }
        processes.withLock { $0[node] }?.stop.send(())
    }

    /// Pauses the process of the node. Its agent is silent.
    package func hang(_ node: NodeID) {
        processes.withLock { $0[node] }?.line.cut()
        machines.with { $0.stop(node) }
    }

    /// Resumes the process with the same start.
    package func resume(_ node: NodeID) {
        machines.with { $0.resume(node) }
        processes.withLock { $0[node] }?.line.mend()
    }

    // MARK: Running

    /// Runs until the task is cancelled.
    ///
    /// - Throws: errors after which an agent cannot continue.
    package func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask {
                while !Task.isCancelled {
                    // A cancellation ends the loop.
                    try? await Task.sleep(for: .milliseconds(20))
                    self.machines.advance(to: Self.now)
                }
            }
            tasks.addTask { try await self.serve() }
            defer { tasks.cancelAll() }
            try await tasks.next()
        }
    }

    private func serve() async throws {
        try await withThrowingDiscardingTaskGroup { tasks in
            while !Task.isCancelled {
                for order in await orders.next() {
                    let process = FleetProcess(order.node, line: AgentLine(log))
                    let before = processes.withLock { processes in
                        defer { processes[order.node] = process }
                        return processes[order.node]
                    }
                    tasks.addTask {
                        defer { process.ended.open() }
                        await before?.ended.wait()
                        try await self.live(process, order.founding)
                    }
                }
            }
        }
    }

    private func live(
        _ process: FleetProcess, _ founding: @Sendable (inout Fleet) -> Void
    ) async throws {
        var settings = AgentSettings(cluster: machines.with { $0.cluster })
        settings.address = "\(process.node).example:4000"
        settings.heartbeatInterval = .milliseconds(200)
        settings.observationInterval = .milliseconds(100)
        settings.stopLimit = .milliseconds(500)
        let disk = try NodeFolder(
            "\(folder)/\(process.node)", cluster: settings.cluster, node: process.node)
        defer { disk.release() }
        let identity = disk.mark.identity
        machines.with { fleet in
            fleet.boot(identity)
            founding(&fleet)
        }
        let agent = Agent(
            log: process.line, settings: settings, folder: disk,
            executor: SimulatedExecutor(machines) { disk.mark.identity }, logger: logger)
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { try await agent.run() }
            tasks.addTask { _ = await process.stop.next() }
            // When one of them ends, the other one is ended too, the agent in order.
            try await tasks.next()
            tasks.cancelAll()
            try await tasks.waitForAll()
        }
        process.line.mend()
    }
}

/// One process of a node with its agent, from start to end.
private final class FleetProcess: Sendable {
    let node: NodeID
    /// The connection of the agent to the log.
    let line: AgentLine
    let stop = Mailbox<Void>()
    let ended = Latch()

    init(_ node: NodeID, line: AgentLine) {
        self.node = node
        self.line = line
    }
}
