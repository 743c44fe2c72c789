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
    /// A lease carries out no commands. A `LocalNode` or an agent does, and takes the place of the lease.
    ///
    /// - Parameter groups: the current state of the node's groups. Others can be reported later.
    /// - Returns: the result of `body`.
    /// - Throws: `ClientError.folder` if the data directory cannot be used, `leaseLost`, and errors
    ///   of `body`.
    public func withLease<Result: Sendable>(
        of node: Node, groups: [GroupReport] = [],
        _ body: @escaping @Sendable (Lease) async throws -> Result
    ) async throws -> Result {
        let first = try NodeObservation(groups, Capabilities())
        let folder = try await node.openFolder(for: id)
        // The next lease must not wait until the tasks of this one are released.
        defer { folder.release() }
        let executor = try await LeaseExecutor(first, in: folder)
        let agent = Agent(
            log: log, settings: node.settings(for: id), folder: folder, executor: executor,
            logger: logger, leaves: node.leavesAtEnd, mailbox: executor.mailbox)
        return try await Self.run(agent, Lease(folder.mark.identity, executor), body)
    }

    /// Runs the agent and the body. At the end the agent announces the stop.
    private static func run<Result: Sendable>(
        _ agent: Agent, _ lease: Lease,
        _ body: @escaping @Sendable (Lease) async throws -> Result
    ) async throws -> Result {
        try await withThrowingTaskGroup(of: Result?.self) { tasks in
            tasks.addTask {
                try await agent.runForClient()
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

extension Agent {
    func runForClient() async throws {
        do {
            try await ClientError.translating { try await run() }
        } catch let error as AgentError {
            throw ClientError.leaseLost("\(error)")
        }
    }
}
