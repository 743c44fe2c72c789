import MusterAgent
import MusterCommandLine
import MusterEtcd
import MusterLog
import MusterModel
import MusterRuntime
import MusterWire

/// The etcd server of a node.
struct EtcdEngine: AgentEngine {
    static let options: [CommandOption] =
        [
            CommandOption("etcd", value: "URL", .text, "the client URL of the node's etcd server"),
            CommandOption(
                "etcd-peer", value: "URL", .text, "the peer URL of the node's etcd server"),
            CommandOption(
                "etcd-other", value: "URL", .text,
                "the client URL of another member, for a node that is not a member yet",
                repeats: true),
            CommandOption(
                "etcd-advertise", value: "URL", .text,
                "the URL of the node's etcd server for the agents of other members; default: its "
                    + "client URLs"),
            CommandOption(
                "etcd-listen", value: "IP", .text,
                "the address at which a new etcd server listens, for example behind a NAT; default: the "
                    + "hosts of --etcd and --etcd-peer"),
            CommandOption(
                "etcd-metrics", value: "URL", .text,
                "the URL of etcd's metrics; default: the client URL"),
            CommandOption(
                "etcd-group", value: "NAME", .text, "the name of etcd's Raft group",
                default: "etcd"),
            CommandOption(
                "etcd-prefix", value: "PREFIX", .text,
                "the prefix of the keys in etcd in which agents store the disk of each member",
                default: "muster/"),
            CommandOption("etcd-user", value: "NAME", .text, "the user name of the agent in etcd"),
            CommandOption(
                "etcd-password-file", value: "FILE", .file,
                "the file with the password of the etcd user"),
        ] + EtcdRun.options

    static let example = Command.Example(
        "agent -c kv --node e1 --data /var/lib/etcd --hooks /etc/muster/hooks "
            + "--etcd http://127.0.0.1:2379 --etcd-peer http://10.0.0.1:2380",
        "run an agent for a member of an etcd cluster")

    let server: EtcdOptions
    private let data: String
    private let keptProgram: String?
    private let environment: [String: String]

    let disk = EtcdDisk.engine
    var address: String? { server.peer }

    /// The options with the addresses only.
    private static func places(_ call: Invocation) throws -> EtcdOptions {
        let endpoint = call.text("etcd") ?? ""
        guard let peer = call.text("etcd-peer") else {
            throw CommandError.usage(
                "--etcd-peer is missing", advice: "name the URL that other members use for this one"
            )
        }
        let urls = [endpoint, peer] + call.texts("etcd-other")
        let further = [call.text("etcd-metrics"), call.text("etcd-advertise")]
        for url in urls + further.compactMap({ $0 })
        where !EtcdOptions.isURL(url) {
            throw CommandError.usage(
                "the URLs of etcd must have the form http://HOST:PORT or https://HOST:PORT, not "
                    + "\(url)")
        }
        var options = EtcdOptions(endpoint: Self.withoutSlash(endpoint), peer: peer)
        options.others = call.texts("etcd-other").map(Self.withoutSlash)
        options.advertised = call.text("etcd-advertise").map(Self.withoutSlash)
        options.metrics = call.text("etcd-metrics").map(Self.withoutSlash)
        options.listen = call.text("etcd-listen")
        if let listen = options.listen, !EtcdOptions.isIPAddress(listen) {
            throw CommandError.usage("--etcd-listen needs an IP address, not \(listen)")
        }
        return options
    }

    init(_ call: Invocation, data: String) throws {
        self.data = data
        keptProgram = call.text(EtcdRun.program.name)
        environment = call.context.environment
        if keptProgram != nil, call.text("hooks") != nil {
            throw CommandError.usage("either --etcd-run or --hooks starts the server")
        }
        var options = try Self.places(call)
        options.security = try AgentCommand.tls(call)
        options.group = try call.name(option: "etcd-group") ?? options.group
        options.prefix = call.text("etcd-prefix") ?? options.prefix
        if let name = call.text("etcd-user") {
            guard let path = call.text("etcd-password-file") else {
                throw CommandError.usage("--etcd-user needs --etcd-password-file")
            }
            let text = String(decoding: try call.context.read(path), as: UTF8.self)
            options.credentials = EtcdCredentials(
                name: name, password: String(text.prefix { !$0.isNewline }))
        }
        server = options
    }

    private static func withoutSlash(_ url: String) -> String {
        url.hasSuffix("/") ? String(url.dropLast()) : url
    }

    func name(_ given: NodeID?) throws -> NodeID? { given }

    func executor(
        _ hooks: HookExecutor?, of node: NodeID, in cluster: ClusterID
    ) -> @Sendable (NodeFolder, any EventLog) -> any Executor {
        let (server, keptProgram, environment) = (server, keptProgram, environment)
        return { folder, log in
            var options = server
            let roster = RosterReader(log, of: cluster)
            options.neighbours = { await Self.addresses(in: roster, except: node) }
            guard let keptProgram else {
                return EtcdNode(options: options, folder: folder, hooks: hooks)
            }
            var orders = SupervisorOrders(in: folder.path)
            orders.settings = { await EtcdSettings.atStart(of: keptProgram, with: environment) }
            return EtcdNode(options: options, folder: folder, hooks: orders)
        }
    }

    func services(_ call: Invocation, of node: NodeID, _ roster: RosterReader) throws -> [Service] {
        try EtcdRun.services(call, server, of: node, data: data, roster)
    }

    /// The addresses of the other members.
    private static func addresses(in roster: RosterReader, except node: NodeID) async -> [String] {
        // Without the log, `--etcd-other` has to do.
        let others = ((try? await roster.members())?.values ?? []).filter {
            $0.node != node && !$0.address.isEmpty && $0.groups.contains { $0.role != nil }
        }
        // Those that are up can be asked at once.
        return (others.filter { $0.liveness == .up } + others.filter { $0.liveness != .up })
            .map(\.address)
    }
}
