import Glibc
import MusterAgent
import MusterCommandLine
import MusterEtcd
import MusterRuntime

/// The first process of `muster agent --etcd-run`: a `ServerSupervisor` that runs the same command as its child.
///
/// A mistake in the settings stops only that child. A server with data then gets the settings with
/// which it has last worked, or else those that can still be read.
struct EtcdKeeper {
    private let context: ProcessContext
    private let logger: Logger
    private let environment: [String: String]
    private let memory: KeptEtcdMemory

    /// Has the process id of the keeper in its child.
    static let processVariable = "_MUSTER_KEEPER"
    /// Has the keeper's data directory in its child.
    static let dataVariable = "_MUSTER_KEEPER_DATA"

    init(_ context: ProcessContext, logger: Logger) {
        self.context = context
        self.logger = logger
        environment = context.environment.filter { $0.key != "NOTIFY_SOCKET" }
        memory = KeptEtcdMemory(environment)
    }

    /// Keeps the server with settings that have no visible mistake, until a signal ends that.
    func run(with settings: KeptEtcdSettings, leaves: Bool) async throws {
        var (first, fallback) = (etcd(settings), KeptEtcd?.none)
        if var known = memory.recall(node: settings.node, data: settings.data) {
            if LocalFile.areSameFolder(known.data, settings.data) {
                known.data = settings.data
                if known != settings { fallback = etcd(known) }
            } else if isStillWanted(etcd(known), beside: first) {
                first = etcd(known)
            }
        }
        let data = first.settings.data
        let server = SupervisedServer(first, fallback: fallback, in: data, logger: logger)
        try await run(server, in: data, leaves: leaves)
    }

    /// Keeps the server of a command `agent` that has failed, until a signal ends that.
    ///
    /// - Returns: false at once if the command is another one, or has no server that needs a keeper.
    static func runAfterFailure(of context: ProcessContext) async -> Bool {
        guard context.environment[processVariable] == nil, context.words.contains("agent") else {
            return false
        }
        let salvaged = SalvagedSettings(of: Table.program, context)
        let otherUses = EtcdErrands.options.map(\.name) + ["check", "watch", "help", "version"]
        guard salvaged.command == "agent", !otherUses.contains(where: salvaged.isGiven) else {
            return false
        }
        let format = salvaged["log-format"].flatMap(Logger.Format.init) ?? .text
        let keeper = EtcdKeeper(context, logger: Logger(level: .notice, format: format))
        do {
            return try await keeper.run(with: salvaged)
        } catch {
            keeper.logger.error("the server cannot be kept: \(error)")
            return false
        }
    }

    private func run(with salvaged: SalvagedSettings) async throws -> Bool {
        let known = memory.recall(node: salvaged["node"], data: salvaged["data"])
        guard let settings = known ?? KeptEtcdSettings({ salvaged[$0] }) else { return false }
        let engine = etcd(settings)
        let server = SupervisedServer(engine, fallback: nil, in: settings.data, logger: logger)
        // The server of another user would leave files that its owner cannot use.
        guard known != nil || engine.isOwn, server.needsSupervisor else { return false }
        logger.warning("the settings have a mistake, but the server has data and runs nevertheless")
        try await run(server, in: settings.data, leaves: salvaged.isGiven("leave"))
        return true
    }

    /// Whether the server in the earlier data directory is the node's, although `--data` names another.
    private func isStillWanted(_ earlier: KeptEtcd, beside given: KeptEtcd) -> Bool {
        let isRemoved = SupervisorOrders(in: earlier.settings.data).isStopped
        return earlier.isInUse || earlier.hasData && !isRemoved && !given.hasData
    }

    private func etcd(_ settings: KeptEtcdSettings) -> KeptEtcd {
        KeptEtcd(settings, environment: environment)
    }

    private func run(_ server: SupervisedServer, in data: String, leaves: Bool) async throws {
        var variables = environment
        variables[Self.processVariable] = "\(getpid())"
        variables[Self.dataVariable] = data
        let words = [try LocalFile.resolve("/proc/self/exe")] + context.words
        let agent = ServerSupervisor.Launch(words, environment: variables)
        let keeper = ServerSupervisor(server, agent: agent, leaves: leaves, logger: logger)
        let supervisor = Supervisor(environment: context.environment)
        await BlockingThread.run {
            var keeper = keeper
            keeper.run { supervisor?.tell(.ready) }
        }
    }
}
