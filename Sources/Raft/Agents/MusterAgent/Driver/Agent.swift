package import MusterLog
internal import MusterLogChoice
internal import MusterModel
package import MusterRuntime

/// An agent publishes what happens to one node, and carries out the commands for this node.
///
/// `run()` works until its task is cancelled. It then announces that the node stops, and waits for
/// commands in progress.
///
/// ```swift
/// let agent = try await Agent(
///     of: "n1", in: "orders", data: "/var/lib/orders", hooks: "/etc/muster/hooks",
///     log: "kafka://broker:9092/muster")
/// try await agent.run()
/// ```
public struct Agent: Sendable {
    let log: any EventLog
    let settings: AgentSettings
    let folder: NodeFolder
    let executor: any Executor
    let logger: Logger
    let mailbox: Mailbox<AgentInput>
    let onReady: @Sendable () -> Void
    let witness: (any AgentWitness)?
    let startCheck = StartCheck()
    let dataWatch = DataWatch()
    let dataPresence: DataPresence
    private let closesLog: Bool
    private let leaves: Bool

    /// Opens the data directory of a node and an existing log, and prepares an agent that carries
    /// out commands with programs.
    ///
    /// - Parameters:
    ///   - node: the name of the node.
    ///   - cluster: the name of its cluster.
    ///   - data: the data directory of the node; created if it does not exist. The agent's own
    ///     files in it are named `muster-…`.
    ///   - hooks: the absolute path of the directory with the programs. Nobody else may have write
    ///     access.
    ///   - url: the log, for example `sqlite:muster.db`. For `https://HOST:PORT`, the variable
    ///     `MUSTER_CREDENTIAL` names the file with the node's credential.
    ///   - role: the role of the node.
    ///   - address: where other nodes reach it; may be empty.
    ///   - zone: its failure domain; may be empty.
    ///   - beatEvery: the interval of heartbeats, at most a third of the cluster's lease.
    ///   - observeEvery: the interval of observations of the node's servers.
    ///   - leaves: whether the node asks to be removed from the cluster when its agent stops.
    /// - Throws: an error that describes what is wrong with a name, a directory or the log.
    public init(
        of node: String, in cluster: String, data: String, hooks: String, log url: String,
        as role: Role = .voter, address: String = "", zone: String = "",
        beatEvery: Duration = .seconds(3), observeEvery: Duration = .seconds(2),
        leaves: Bool = false
    ) async throws {
        var settings = AgentSettings(cluster: try ClusterID(cluster))
        settings.role = role.core
        settings.address = address
        settings.zone = zone
        settings.heartbeatInterval = max(beatEvery, .milliseconds(50))
        settings.observationInterval = max(observeEvery, .milliseconds(50))
        let id = try NodeID(node)
        let programs = try HookFolder(hooks)
        // A typing error in the URL must not count a start.
        try await LogChoice.open(url, for: .read).close()
        let folder = try NodeFolder(data, cluster: settings.cluster, node: id)
        self.init(
            log: try await LogChoice.open(url, for: .publish), settings: settings, folder: folder,
            executor: HookExecutor(folder: programs, data: folder.path)
                .beside(id, of: settings.cluster),
            logger: Logger(), leaves: leaves, closesLog: true)
    }

    /// An agent on a log that is already open. The caller closes the log unless the agent is told
    /// to.
    ///
    /// - Parameters:
    ///   - leaves: whether the node asks to be removed from the cluster when it stops.
    ///   - witness: is told how the agent's work ends.
    ///   - mailbox: receives events for the agent's loop, also from a service that reports by
    ///     itself.
    ///   - onReady: called when the log has answered, before the first observation of the node's
    ///     servers, which may not run yet.
    package init(
        log: any EventLog, settings: AgentSettings, folder: NodeFolder, executor: any Executor,
        logger: Logger, leaves: Bool = false, closesLog: Bool = false,
        witness: (any AgentWitness)? = nil, mailbox: Mailbox<AgentInput> = Mailbox(),
        onReady: @escaping @Sendable () -> Void = {}
    ) {
        self.log = log
        self.closesLog = closesLog
        self.settings = settings
        self.folder = folder
        dataPresence = DataPresence(in: folder)
        self.executor = executor.serving(at: settings.address)
        self.logger = logger
        self.leaves = leaves
        self.witness = witness
        self.mailbox = mailbox
        self.onReady = onReady
    }

    /// Works until the task is cancelled.
    ///
    /// - Throws: `AgentError` with the reason why the agent cannot continue without a person, and
    ///   errors of the log.
    public func run() async throws {
        let request = StopRequest()
        // A separate task sends the final messages after a cancellation. This call waits for it.
        let work = Task.detached {
            let result = await Self.result {
                var tokens: UInt64 = 0
                while true {
                    do {
                        return try await self.work(until: request, after: tokens)
                    } catch AgentError.needsNewStart(let reason) where request.cause == nil {
                        logger.notice("the agent starts again: \(reason)")
                        try beginStart()
                        tokens += 1 << 32
                    }
                }
            }
            if closesLog { await log.close() }
            try result.get()
        }
        try await withTaskCancellationHandler {
            try await work.value
        } onCancel: {
            request.stop()
            mailbox.send(.stop(leave: leaves, reason: "the agent was asked to take the node out"))
        }
    }

    private func beginStart() throws {
        do throws(LocalProblem) {
            try dataPresence.beginStart()
        } catch {
            throw AgentError.disk("the node's new start cannot be written", error)
        }
    }

    /// How an operation ends, for work that must follow it in any case.
    static func result(_ body: () async throws -> Void) async -> Result<Void, any Error> {
        do {
            return .success(try await body())
        } catch {
            return .failure(error)
        }
    }
}

/// Why an agent stopped without being asked to.
package enum AgentError: Error, Hashable, Sendable {
    /// The identity is wrong: a newer process of the node is running, or the data belongs to
    /// another node. Starting again would not help.
    case halted(String)
    /// The identity of the node has changed and must be announced by a new start.
    case needsNewStart(String)
    /// The log failed permanently.
    case log(LogError)
    /// The node's own files cannot be used. The text names the operation. This may be temporary.
    case disk(String, LocalProblem)
}

extension AgentError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .halted(let reason), .needsNewStart(let reason): reason
        case .log(let error): error.description
        case .disk(let what, let problem): "\(what): \(problem)"
        }
    }
}
