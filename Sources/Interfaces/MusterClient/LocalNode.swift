internal import MusterAgent
internal import MusterLogChoice
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

/// This process as a node of a cluster. It takes the place of a membership manager inside the service.
///
/// ```swift
/// let node = try await LocalNode(
///     Node("n1", data: "/var/lib/orders", address: "10.0.0.1:4000"),
///     in: "orders", log: ProcessInfo.processInfo.environment["MUSTER_LOG"])
/// try await node.run(service)
/// ```
///
/// While `run` works, any task may use the other members. Errors are `ClientError` or `CancellationError`.
public final class LocalNode: Sendable {
    /// Whether the node has a log.
    public enum Mode: String, CaseIterable, Hashable, Sendable {
        /// The service runs alone, and requests do nothing.
        case standalone
        case cluster
    }

    /// Whether the node has the data of its cluster.
    public enum SyncStatus: String, CaseIterable, Hashable, Sendable {
        /// The node is no member and does not join, or no manager has answered this start yet.
        case notStarted
        /// The node copies the data, waits for a copy, or does not keep up with its Raft groups.
        case syncing
        case synced
    }

    private let node: Node
    private let id: ClusterID
    private let session: NodeSession?
    private let hasRun = Atomic(false)

    /// Opens the log, and locks the data directory until `run` has ended.
    ///
    /// - Parameters:
    ///   - node: the settings of this node.
    ///   - cluster: the name of its cluster.
    ///   - url: as for `Cluster`. With nil or an empty text, the service runs standalone.
    ///   - logSink: gets each warning of the library as a line; nil: standard error.
    /// - Throws: `ClientError.folder` if a directory that has belonged to a cluster is to run standalone.
    public init(
        _ node: Node, in cluster: String, log url: String?,
        logSink: (@Sendable (String) -> Void)? = nil
    ) async throws {
        self.node = node
        id = try ClientError.name(cluster, "cluster")
        guard let url, !url.isEmpty else {
            if LocalFile.exists(node.data + "/muster-node") {
                throw ClientError.folder(
                    "\(node.data) has belonged to a cluster, which would not get the writes of a node that runs alone; "
                        + "give the service its log, or remove the node and delete the files muster-* there"
                )
            }
            session = nil
            return
        }
        let log = try await ClientError.translating { try await LogChoice.open(url, for: .publish) }
        let logger = Logger(level: .warning, sink: logSink.map(LogSink.init) ?? .standardError)
        let opened = Cluster(id, log: log, logger: logger)
        do {
            session = try await NodeSession(node, in: opened)
        } catch {
            await opened.close()
            throw error
        }
    }

    /// Whether the node has a log.
    public var mode: Mode { session == nil ? .standalone : .cluster }

    /// The cluster, for findings and all other requests; nil if standalone. `run` closes it at its end.
    public var cluster: Cluster? { session?.cluster }

    /// What the manager has last published. A standalone node is `synced`.
    public var syncStatus: SyncStatus {
        guard let session else { return .synced }
        guard let record = session.own.state.value.record,
            ![.known, .removed].contains(record.membership)
        else { return .notStarted }
        return record.isSynced == true ? .synced : .syncing
    }

    /// Announces the node, sends its heartbeats, and lets the service carry out its commands. Call it once.
    ///
    /// It returns when its task is cancelled or the node has left. Before that, it announces the stop, gives
    /// running commands 30 seconds, calls the service's `stop`, and closes the log, in this order.
    ///
    /// - Throws: `ClientError.leaseLost` if a newer process has become this node, and errors of `stop`.
    public func run(_ service: some ClusterService) async throws {
        if hasRun.exchange(true, ordering: .relaxed) {
            throw ClientError.invalid("a node runs only once")
        }
        var failure: (any Error)?
        if let session {
            do {
                try await session.run(service)
            } catch {
                failure = error
            }
        } else {
            await service.membersChanged(to: Membership(alone: node, in: id))
            _ = await Mailbox<Void>().next()
        }
        // A task of its own is not cancelled.
        let stopped = await Task { try await service.stop() }.result
        await session?.cluster.close()
        session?.folder.release()
        session?.own.state.update { $0 = OwnRecord.State(hasEnded: true) }
        if let failure { throw failure }
        try stopped.get()
    }

    /// The status of all nodes. A standalone node is its only member.
    public func membership() async throws -> Membership {
        guard let cluster else { return Membership(alone: node, in: id) }
        return try await ClientError.translating {
            try await ViewFollower(id, cluster.log, cluster.readers).membership
        }
    }

    /// Asks to add another node, which has to be up. Its data may be overwritten.
    ///
    /// Without a role, the node gets the one that it has announced.
    public func add(
        _ name: String, as role: NodeRole? = nil, because reason: String = "",
        waitingUpTo limit: Duration = .seconds(30)
    ) async throws -> Answer {
        let announced = try await membership().node(name)?.role
        return try await ask(.add(name, as: role ?? announced ?? .voter), reason, limit)
    }

    /// Asks to remove a node.
    public func remove(
        _ name: String, because reason: String = "", waitingUpTo limit: Duration = .seconds(30)
    ) async throws -> Answer {
        try await ask(.remove(name), reason, limit)
    }

    /// Takes this node out of its cluster, and waits until `run` has ended. It also ends a join.
    ///
    /// - Throws: `ClientError.unavailable` with the reason if the node has not left in time, for example
    ///   because it has the last copy. It keeps working then, and leaves as soon as it can.
    public func leave(waitingUpTo limit: Duration = .seconds(300)) async throws {
        guard let session else { return }
        session.departure.update { if $0 == .staying { $0 = .wanted } }
        let state = await session.own.state.first(until: .now + limit, where: \.hasEnded)
        if session.departure.value == .done { return }
        try Task.checkCancellation()
        let refusal = session.own.state.value.record?.refusal?.sentence
        let reason =
            state != nil
            ? "it has stopped before"
            : refusal ?? "`\(CommandText("why", node.name, of: id))` tells what it waits for"
        throw ClientError.unavailable("\(node.name) has not left its cluster: \(reason)")
    }

    private func ask(_ wish: MembershipChange, _ reason: String, _ limit: Duration) async throws
        -> Answer
    {
        if let cluster {
            return try await cluster.ask(wish, because: reason, as: node.name, waitingUpTo: limit)
        }
        var answer = Answer(id: "")
        answer.outcome = .completed
        return answer
    }
}
