package import MusterLog
internal import MusterLogChoice
package import MusterRuntime
package import MusterValues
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

    package let node: Node
    package let id: ClusterID
    private let session: NodeSession?
    private let hasRun = Atomic(false)

    /// Opens the log, and locks the data directory until `run` has ended.
    ///
    /// - Parameters:
    ///   - node: the settings of this node.
    ///   - cluster: the name of its cluster.
    ///   - url: as for `MemberFeed`. With nil or an empty text, the service runs standalone.
    ///   - logSink: gets each warning of the library as a line; nil: standard error.
    /// - Throws: `ClientError.folder` if a directory that has belonged to a cluster is to run standalone.
    public init(
        _ node: Node, in cluster: String, log url: String?,
        logSink: (@Sendable (String) -> Void)? = nil
    ) async throws {
        self.node = node
        id = try ClientError.name(cluster, "cluster")
        guard let url, !url.isEmpty else {
            if node.keepsData, DataFolder.hasIdentity(node.data) {
                throw ClientError.folder(
                    "\(node.data) has belonged to a cluster, which would not get the writes of a node that runs alone; "
                        + "give the service its log, or remove the node and delete the files muster-* there"
                )
            }
            session = nil
            return
        }
        let logger = Logger(level: .warning, sink: logSink.map(LogSink.init) ?? .standardError)
        let opened = try await MemberFeed(cluster, log: url, for: .publish, logger: logger)
        do {
            session = try await NodeSession(node, in: id, link: .open(opened), logger: logger)
        } catch {
            await opened.close()
            throw error
        }
    }

    /// A node of a list that opens its log while it runs, and again after each error. It has no `feed`.
    package init(
        _ node: Node, in id: ClusterID, logger: Logger,
        opening open: @escaping @Sendable () async throws -> any EventLog
    ) async throws {
        (self.node, self.id) = (node, id)
        session = try await NodeSession(node, in: id, link: .reopening(open), logger: logger)
    }

    /// Whether the node has a log.
    public var mode: Mode { session == nil ? .standalone : .cluster }

    /// The members of the node's list; nil if standalone. `run` closes the feed at its end.
    public var feed: MemberFeed? { session?.link.feed }

    /// What the manager has last published. A standalone node is `synced`.
    public var syncStatus: SyncStatus {
        guard let session else { return .synced }
        guard let own = session.state.value.own, own.takesPart else { return .notStarted }
        return own.node.isSynced == true ? .synced : .syncing
    }

    /// Takes the node of a list out of traffic until `markReady`. It stays a member.
    ///
    /// After a call before `run`, the node starts without being ready.
    public func markUnready(because reason: String = "") {
        session?.unreadyReason.update { $0 = reason }
    }

    /// Takes back `markUnready`.
    public func markReady() { session?.unreadyReason.update { $0 = nil } }

    /// Announces the node, sends its heartbeats, and lets the service carry out its commands. Call it once.
    ///
    /// It returns when its task is cancelled or the node has left. Before that, it ends running commands,
    /// announces the stop, calls the service's `stop`, and closes the log.
    ///
    /// - Throws: `ClientError.leaseLost` if this node was silent and another process has got its name, and
    ///   errors of `stop`.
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
        await session?.close()
        if let failure { throw failure }
        try stopped.get()
    }

    /// The same for a node without data, whose service needs no calls.
    public func run() async throws {
        if node.keepsData {
            throw ClientError.invalid("a node with data needs a service that copies it")
        }
        try await run(IdleService())
    }

    /// Takes this node out of its cluster, and waits until `run` has ended. It also ends a join.
    ///
    /// - Throws: `ClientError.unavailable` with the reason if the node has not left in time, for example
    ///   because it has the last copy. It keeps working then, and leaves as soon as it can.
    public func leave(waitingUpTo limit: Duration = .seconds(300)) async throws {
        guard let session else { return }
        session.departure.update { if $0 == .staying { $0 = .wanted } }
        let state = await session.state.first(until: .now + limit, where: \.hasEnded)
        if session.departure.value == .done { return }
        try Task.checkCancellation()
        let refusal = session.state.value.own?.node.refusal
        let reason =
            state != nil
            ? "it has stopped before"
            : refusal ?? "`muster why \(node.name) --cluster \(id)` tells what it waits for"
        throw ClientError.unavailable("\(node.name) has not left its cluster: \(reason)")
    }
}

// What `muster run` needs beside the public calls.
extension LocalNode {
    /// Returns when the node is a member with its complete data, or the task is cancelled.
    ///
    /// - Parameter patience: how long it waits for the log. After that, the node's own notes count.
    package func waitForCompleteData(askingLogFor patience: Duration) async {
        _ = await session?.state.first(until: .now + patience) { $0.hasCompleteData != nil }
        _ = await session?.state.first { $0.hasCompleteData ?? $0.hadCompleteData }
    }

    /// Returns when the node has said `nodeUp` or has ended, or at the deadline.
    package func waitForStart(until deadline: ContinuousClock.Instant) async {
        _ = await session?.state.first(until: deadline) { $0.hasStarted || $0.hasEnded }
    }

    /// Sets what the node says when `run` ends. It does not wait for the answer to a leave.
    package func prepareStop(because reason: String, leaves: Bool) {
        session?.farewell.update { $0 = NodeSession.Farewell(reason: reason, leaves: leaves) }
    }

    /// Whether Muster keeps a file of this name in a data directory.
    package static func isOwnFile(_ name: String) -> Bool {
        DataFolder.File.allCases.contains { name == $0.rawValue || name == $0.rawValue + ".new" }
    }
}

private struct IdleService: ClusterService {
    var hasData: Bool { false }
    func copy(from source: CopySource) {}
    func membersChanged(to membership: Membership) {}
    func stop() {}
}
