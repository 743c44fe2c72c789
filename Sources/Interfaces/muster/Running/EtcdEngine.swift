import MusterAgent
import MusterCommandLine
import MusterCore
import MusterEtcd
import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime

/// The etcd server of a node.
struct EtcdEngine: AgentEngine {
    static let options: [CommandOption] = [
        CommandOption("etcd", value: "URL", .text, "the client URL of the node's etcd server"),
        CommandOption("etcd-peer", value: "URL", .text, "the peer URL of the node's etcd server"),
        CommandOption(
            "etcd-other", value: "URL", .text,
            "the client URL of another member, for a node that is not a member yet", repeats: true),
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
    ]

    static let example = Command.Example(
        "agent -c kv --node e1 --data /var/lib/etcd --hooks /etc/muster/hooks "
            + "--etcd http://127.0.0.1:2379 --etcd-peer http://10.0.0.1:2380",
        "run an agent for a member of an etcd cluster")

    private let server: EtcdOptions

    let disk = EtcdDisk.engine
    var address: String? { server.peer }

    init(_ call: Invocation, data: String) throws {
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
        options.security = try AgentCommand.tls(call)
        options.others = call.texts("etcd-other").map(Self.withoutSlash)
        options.advertised = call.text("etcd-advertise").map(Self.withoutSlash)
        options.metrics = call.text("etcd-metrics").map(Self.withoutSlash)
        options.listen = call.text("etcd-listen")
        if let listen = options.listen, !EtcdOptions.isIPAddress(listen) {
            throw CommandError.usage("--etcd-listen needs an IP address, not \(listen)")
        }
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
        let server = server
        return { folder, log in
            var options = server
            options.neighbours = { await Self.addresses(of: cluster, in: log, except: node) }
            return EtcdNode(options: options, folder: folder, hooks: hooks)
        }
    }

    /// The addresses of the other members; none if the journal cannot be read.
    private static func addresses(
        of cluster: ClusterID, in log: any EventLog, except node: NodeID
    ) async -> [String] {
        // An agent may have no right to read the journal.
        let projection = try? await ProjectionLoader().load(log)
        guard let state = projection?.clusters.first(where: { $0.id == cluster }) else { return [] }
        // Those that are up can be asked at once.
        let others = state.nodes.values.filter {
            $0.identity.node != node && !$0.address.isEmpty && state.isMember($0.identity.node)
        }
        return (others.filter { $0.liveness == .up } + others.filter { $0.liveness != .up })
            .map(\.address)
    }
}
