import Glibc
import MusterAPI
import MusterAgent
import MusterCommandLine
import MusterLog
import MusterModel
import MusterReading
import MusterRemote
import MusterRuntime
import MusterWire

/// The command `agent`: runs beside one node, or watches services that have no agent.
enum AgentCommand {
    static let command = Command(
        "agent", "run the agent of a node, which reports its state and carries out commands",
        discussion: """
            Announces the node, sends heartbeats, publishes the state of the node's servers, and \
            carries out the commands that managers issue for the node, each at most once. The \
            agent stores the identity of the node and the started commands in files muster-… in \
            the data directory. A node with a new disk therefore has a new identity. For each \
            command, the agent runs a program in the folder --hooks, which has the name of the \
            kind of command. With \(EngineChoice.names), the agent uses the interface of the engine \
            instead, and programs only start and stop the server.

            SIGTERM and SIGINT stop the agent. With --leave, the agent first requests the removal \
            of the node and waits for it. SIGALRM ends the agent for a restart: the node does not \
            leave, and the server of --etcd-run keeps running.

            With --watch, the command has no node. It checks services that have no agent, and \
            publishes the results as an observer.
            """,
        examples: [
            .init(
                "agent --cluster orders --node n1 --data /var/lib/orders --hooks /etc/muster/hooks",
                "run an agent that carries out commands with programs")
        ] + engines.map { $0.example } + [
            .init(
                "agent --cluster orders --watch n1=tcp://10.0.0.1:6379 "
                    + "--watch n2=http://10.0.0.2/health",
                "check two services as an observer")
        ],
        options: [CommonOptions.reportedCluster] + node + [leave]
            + engines.flatMap { $0.options.map(\.asSetting) } + security + watch
            + ListenOptions.monitoring,
        exitCodes: [.unreachable, .conflict, .notPermitted, .interrupted, .terminated]
    ) { call in
        guard let cluster: ClusterID = try call.name(option: CommonOptions.cluster.name) else {
            throw CommandError.usage("--cluster is missing", advice: "name the node's cluster")
        }
        // With --leave, the signal for a restart ends the process at once, so that the node stays.
        if !call.flag(leave.name), !call.context.stopSignals.isEmpty {
            StopSignalWatch.treatAsTerminate(SIGALRM)
        }
        do {
            return call.texts("watch").isEmpty
                ? try await runBesideNode(call, cluster) : try await runAsObserver(call, cluster)
        } catch let error as AgentError {
            throw CommandError(error)
        }
    }

    /// The engines that an agent controls itself. Each has a file of its own.
    static var engines: [any AgentEngine.Type] {
        [EtcdEngine.self, KafkaEngine.self, RabbitEngine.self]
    }

    private static let node: [CommandOption] = [
        PublishCommands.node,
        CommandOption(
            "data", value: "FOLDER", .directory,
            "the data directory of the node's server, as its own configuration names it"),
        PublishCommands.role,
        CommandOption(
            "address", value: "ADDRESS", .text,
            "the address of the node's server; default: the one that the engine's options name"),
        PublishCommands.zone,
        CommandOption(
            "hooks", value: "FOLDER", .directory,
            "the folder with the programs for commands; other users must not "
                + "have write access"),
        CommandOption(
            "hook-limit", value: "TIME", .duration,
            "the time limit of a program; for a copy, the longest time without progress",
            default: "60s"),
        CommandOption(
            "beat-every", value: "TIME", .duration, "the interval between heartbeats", default: "3s"
        ),
        CommandOption(
            "observe-every", value: "TIME", .duration,
            "the interval between checks of the node's servers",
            default: "2s"),
    ].map(\.asSetting)

    private static let leave = CommandOption(
        flag: "leave", summary: "request the removal of the node when the agent is stopped")

    private static let security: [CommandOption] = [
        CommandOption(
            "tls-authority", value: "FILE", .file,
            "the trusted certificate authorities for HTTPS; default: those of the system"),
        CommandOption(
            "tls-certificate", value: "FILE", .file, "the client certificate of the agent"),
        CommandOption(
            "tls-key", value: "FILE", .file,
            "the private key of the client certificate; default: in the certificate file"),
    ].map(\.asSetting)

    private static let watch: [CommandOption] = [
        CommandOption(
            "watch", value: "NODE=URL", .text,
            "a service without an agent to check: tcp://HOST:PORT or an HTTP URL", repeats: true),
        CommandOption(
            "watch-every", value: "TIME", .duration,
            "the interval between checks of the services of --watch", default: "3s"),
        CommandOption(
            "observer", value: "NAME", .text, "the name of the observer in its reports",
            default: "watch"),
    ].map(\.asSetting)

    // MARK: Beside a node

    private static func runBesideNode(
        _ call: Invocation, _ cluster: ClusterID
    ) async throws -> ExitCode {
        let named: NodeID? = try call.name(option: "node")
        guard let given = call.text("data") else {
            throw named == nil
                ? missingNode
                : CommandError.usage("--data is missing", advice: "name the node's data directory")
        }
        if let code = try await EtcdRun.keep(call, data: given) { return code }
        let engine = try EngineChoice.make(call, data: given)
        let data = engine?.folder ?? given
        guard let node = try engine?.name(named) ?? named else { throw missingNode }
        let settings = try settings(call, cluster, engine)
        let makeExecutor = try executor(call, data, of: node, in: cluster, engine)
        let counts = AgentCounts()
        let monitoring = try MonitoringServer(call) { counts.write(to: &$0) }
        let owner = FolderOwner(
            cluster: cluster, node: node, address: settings.address, disk: engine?.disk)
        // A leaving node has its own time limit. A second signal ends it at once.
        let limit: Duration? = call.flag("leave") ? nil : .seconds(30)
        return try await call.withExistingLog { log in
            let others = try engine?.services(call, of: node, RosterReader(log, of: cluster)) ?? []
            try await monitoring.run("agent", on: log, stopLimit: limit, beside: others) {
                let folder = try await open(data, for: owner, call, log)
                EtcdRun.forgetUnlessKept(call, node: node, data: data)
                try await Agent(
                    log: log, settings: settings, folder: folder,
                    executor: makeExecutor(folder, log),
                    logger: call.logger, leaves: call.flag("leave"), witness: counts,
                    onReady: { monitoring.setReady() }
                ).run()
            }
            return .ok
        }
    }

    /// Errors in the options or the log are reported before the node's number of starts is increased.
    private static func open(
        _ data: String, for owner: FolderOwner, _ call: Invocation, _ log: any EventLog
    ) async throws -> NodeFolder {
        let (unused, known) = try await whenLogAnswers(call) {
            try await check(log, isFor: .node, owner.node, of: owner.cluster, call)
            return (try await owner.check(data, log), try await knownIdentity(of: owner, log))
        }
        try Task.checkCancellation()
        do throws(LocalProblem) {
            return try NodeFolder(
                data, cluster: owner.cluster, node: owner.node, replacing: unused, known: known,
                disk: owner.disk)
        } catch {
            throw CommandError(error, "the data directory cannot be used")
        }
    }

    /// Repeats the checks before the start while the log is away.
    private static func whenLogAnswers<Answer>(
        _ call: Invocation, _ body: () async throws -> Answer
    ) async throws -> Answer {
        var (pause, said) = (Duration.milliseconds(100), LogError?.none)
        while true {
            do {
                return try await body()
            } catch let error as LogError where error.isTransient {
                if error != said { call.logger.warning("the agent waits: \(error)") }
                try await Task.sleep(for: pause)
                (pause, said) = (min(pause * 2, .seconds(5)), error)
            }
        }
    }

    /// Checks the name of the cluster, and that a credential is the right one.
    static func check(
        _ log: any EventLog, isFor role: CredentialOwner.Role, _ node: NodeID?,
        of cluster: ClusterID,
        _ call: Invocation
    ) async throws {
        guard let owner = try await (log as? RemoteLog)?.owner() else {
            try await ClusterNames.check(cluster, call, log)
            return
        }
        let name = node.map { Principal(unchecked: $0.text) } ?? owner.name
        let wanted = CredentialOwner(role, name, of: cluster)
        guard owner == wanted else {
            throw CommandError(
                .notPermitted,
                "the credential is that of the \(owner.description), not of the \(wanted.description)",
                advice: "correct --cluster, --node or --credential")
        }
    }

    /// The node's identity in the members view, if its next store can depend on it.
    private static func knownIdentity(
        of owner: FolderOwner, _ log: any EventLog
    ) async throws -> NodeIdentity? {
        guard owner.disk?.stores != nil, try await !log.partitions(of: .members).isEmpty else {
            return nil
        }
        return try await RosterReader(log, of: owner.cluster).members()[owner.node].map {
            NodeIdentity(node: owner.node, store: $0.store, start: $0.start)
        }
    }

    private static let missingNode = CommandError.usage(
        "--node is missing", advice: "name the node, or give --watch")

    private static func settings(
        _ call: Invocation, _ cluster: ClusterID, _ engine: (any AgentEngine)?
    ) throws -> AgentSettings {
        var settings = AgentSettings(cluster: cluster)
        settings.role = PublishCommands.role(call)
        settings.address = call.text("address") ?? engine?.address ?? ""
        settings.zone = call.text("zone") ?? ""
        settings.heartbeatInterval = try interval(call, "beat-every")
        settings.observationInterval = try interval(call, "observe-every")
        return settings
    }

    private static func interval(_ call: Invocation, _ option: String) throws -> Duration {
        let value = call.duration(option) ?? .seconds(3)
        if value < .milliseconds(50) {
            throw CommandError.usage("--\(EscapedText(option)) needs at least 50ms")
        }
        return value
    }

    /// Creates the executor of the node's commands from its folder.
    private static func executor(
        _ call: Invocation, _ data: String, of node: NodeID, in cluster: ClusterID,
        _ engine: (any AgentEngine)?
    ) throws -> @Sendable (NodeFolder, any EventLog) -> any Executor {
        var hooks: HookExecutor?
        let limit = try interval(call, "hook-limit")
        if let path = call.text("hooks") {
            do throws(LocalProblem) {
                hooks = HookExecutor(
                    folder: try HookFolder(path), data: data, timeMax: limit
                ).beside(node, of: cluster)
            } catch {
                throw CommandError(error, "the hooks cannot be used")
            }
        }
        if let engine {
            let make = engine.executor(hooks, of: node, in: cluster)
            guard let hooks else { return make }
            return { HookedEngine(make($0, $1), hooks: hooks) }
        }
        guard let hooks else {
            throw CommandError.usage(
                "neither --hooks nor \(EngineChoice.names) is given",
                advice: "one of them is necessary to carry out commands")
        }
        return { _, _ in hooks }
    }

    static func tls(_ call: Invocation) throws -> TLSFiles {
        do throws(LocalProblem) {
            return try TLSFiles(
                authority: call.text("tls-authority"), certificate: call.text("tls-certificate"),
                key: call.text("tls-key"))
        } catch {
            throw CommandError.usage("\(error.description)")
        }
    }

    // MARK: As an observer

    private static func runAsObserver(
        _ call: Invocation, _ cluster: ClusterID
    ) async throws -> ExitCode {
        let ofNodes = ["node", "data", "hooks"] + engines.map { $0.selector }
        var nodeOptions = ofNodes.filter { call.text($0) != nil }
        if call.flag("leave") { nodeOptions.append("leave") }
        if let option = nodeOptions.first {
            throw CommandError.usage(
                "--watch and --\(EscapedText(option)) cannot be used together, because an observer "
                    + "has no node",
                advice: "run one agent for the node and another one with --watch")
        }
        let probes = try call.texts("watch").map { text -> Probe in
            guard let equals = text.firstIndex(of: "=") else {
                throw CommandError.usage("--watch needs NODE=URL, not \(text)")
            }
            let node: NodeID = try call.name(String(text[..<equals]), "node")
            do throws(LocalProblem) {
                return try Probe(node: node, url: String(text[text.index(after: equals)...]))
            } catch {
                throw CommandError.usage("--watch \(node) \(error.description)")
            }
        }
        let names = probes.map(\.node)
        if let node = names.first(where: { name in names.filter { $0 == name }.count > 1 }) {
            throw CommandError.usage(
                "--watch names the node \(node) twice",
                advice: "name one URL for each node")
        }
        let every = try interval(call, "watch-every")
        let observer: Principal = try call.name(option: "observer") ?? Principal(unchecked: "watch")
        let security = try tls(call)
        let monitoring = try MonitoringServer(call) { _ in }
        return try await call.withExistingLog { log in
            let watcher = Watcher(
                log: log, cluster: cluster, observer: observer, probes: probes, every: every,
                security: security, logger: call.logger)
            try await monitoring.run("watch", on: log) {
                try await whenLogAnswers(call) {
                    try await check(log, isFor: .observer, nil, of: cluster, call)
                }
                monitoring.setReady()
                try await watcher.run()
            }
            return .ok
        }
    }
}
