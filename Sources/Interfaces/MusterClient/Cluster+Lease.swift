internal import MusterAgent
internal import MusterLog
internal import MusterModel
internal import MusterRuntime

extension Cluster {
    /// Holds a node's lease while `body` runs.
    ///
    /// The node is announced and sends heartbeats until `body` returns or throws. Then it announces
    /// its stop. With `leavesAtEnd` it waits until it was removed from the cluster. A process that
    /// ends in another way is missed after the cluster's lease. If a newer process of the node
    /// starts, the lease is lost and `body` is cancelled.
    ///
    /// A node has either a lease of its service or an agent, which also carries out commands.
    ///
    /// - Parameter groups: the current state of the node's groups. Others can be reported later.
    /// - Returns: the result of `body`.
    /// - Throws: `ClientError.folder` if the data directory cannot be used, `leaseLost`, and errors
    ///   of `body`.
    public func withLease<Result: Sendable>(
        of node: Node, groups: [GroupReport] = [],
        _ body: @escaping @Sendable (Lease) async throws -> Result
    ) async throws -> Result {
        let id: NodeID = try ClientError.name(node.name, "node")
        for interval in [node.heartbeatInterval, node.reportInterval]
        where interval < .milliseconds(50) {
            throw ClientError.invalid("an interval of \(interval) is too short: at least 50 ms")
        }
        let executor = try LeaseExecutor(groups)
        let folder = try await begin(node, id)
        // The next lease must not wait until the tasks of this one are released.
        defer { folder.folder.release() }
        executor.begin(holdsData: !folder.isBlank)
        let agent = Agent(
            log: log, settings: settings(node), folder: folder.folder, executor: executor,
            logger: logger,
            leaves: node.leavesAtEnd, mailbox: executor.mailbox)
        return try await Self.run(agent, Lease(folder.folder.mark.identity, executor), body)
    }

    /// Opens the data directory on its own thread, because it waits for the disk.
    private func begin(
        _ node: Node, _ id: NodeID
    ) async throws -> (folder: NodeFolder, isBlank: Bool) {
        do {
            return try await BlockingThread.run { [cluster = self.id] in
                let folder = try NodeFolder(node.data, cluster: cluster, node: id)
                return (folder, try folder.holdsNoData())
            }
        } catch {
            throw ClientError.folder("\(error)")
        }
    }

    private func settings(_ node: Node) -> AgentSettings {
        var settings = AgentSettings(cluster: id)
        settings.role = node.role.core
        settings.address = node.address
        settings.zone = node.zone
        settings.heartbeatInterval = node.heartbeatInterval
        settings.observationInterval = node.reportInterval
        // Messages must reach the log, even if it is slow.
        settings.stopLimit = .seconds(30)
        // The service already works, and must not do so beside a newer process.
        settings.waitsForLaterStart = false
        return settings
    }

    /// Runs the agent and the body. At the end the agent announces the stop.
    private static func run<Result: Sendable>(
        _ agent: Agent, _ lease: Lease,
        _ body: @escaping @Sendable (Lease) async throws -> Result
    ) async throws -> Result {
        try await withThrowingTaskGroup(of: Result?.self) { tasks in
            tasks.addTask {
                do {
                    try await agent.run()
                } catch let error as AgentError {
                    throw ClientError.leaseLost("\(error)")
                }
                return nil
            }
            tasks.addTask { try await body(lease) }
            var result: Result?
            while let ended = try await tasks.next() {
                if let ended { result = ended }
                tasks.cancelAll()
            }
            guard let result else { throw CancellationError() }
            return result
        }
    }
}
