import MusterAgent
import MusterCommandLine
import MusterLog
import MusterModel
import MusterRabbit
import MusterRuntime

/// The RabbitMQ broker of a node. Each of its quorum queues is a group.
struct RabbitEngine: AgentEngine {
    static let options: [CommandOption] = [
        CommandOption(
            "rabbitmq", value: "NAME@HOST", .text,
            "the Erlang name of the node's RabbitMQ broker, which is also the name of the node; "
                + "--data is the broker's data directory"),
        CommandOption(
            "rabbitmq-cookie", value: "FILE", .file,
            "the file with the Erlang cookie of the brokers; default: that of the user who owns "
                + "--data"),
        CommandOption(
            "rabbitmq-port", value: "PORT", .number(1...65535),
            "the port at which the broker listens for other brokers; default: the one that epmd "
                + "names"),
        CommandOption(
            "rabbitmq-tls", value: "FILE", .file,
            "the TLS options of connections between brokers, as for Erlang's -ssl_dist_optfile; "
                + "default: without TLS"),
    ]

    static let example = Command.Example(
        "agent -c mq --data /var/lib/rabbitmq/mnesia --rabbitmq rabbit@mq1",
        "run an agent for a broker of RabbitMQ")

    private let node: NodeID
    private let cookie: ErlangCookie
    private let port: UInt16?
    private let security: String?

    let disk = RabbitDisk.engine
    let address: String? = nil

    init(_ call: Invocation, data: String) throws {
        let text = call.text("rabbitmq") ?? ""
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 2, parts.allSatisfy({ !$0.isEmpty }),
            let node: NodeID = try call.name(option: "rabbitmq")
        else {
            throw CommandError.usage(
                "--rabbitmq needs NAME@HOST, not \(text)",
                advice: "`rabbitmqctl status` prints the name of the broker")
        }
        try Self.checkName(node, of: data)
        self.node = node
        cookie =
            call.text("rabbitmq-cookie").map { ErlangCookie(path: $0) }
            ?? ErlangCookie(ofOwner: data)
        port = call.text("rabbitmq-port").flatMap { UInt16($0) }
        security = call.text("rabbitmq-tls")
    }

    /// RabbitMQ names the directory of a broker after it. A mistyped name would become a node that
    /// waits for its broker for ever.
    private static func checkName(_ node: NodeID, of data: String) throws {
        // A directory that cannot be read is named when the agent opens it.
        guard NodeFolder.mark(in: data) == nil, let names = try? LocalFile.names(in: data),
            !names.contains(node.text),
            let other = names.filter({ $0.contains("@") }).min(by: { $0.count < $1.count })
        else { return }
        throw CommandError.usage(
            "\(data) has the data of the broker \(other), not of \(node)",
            advice: "correct --rabbitmq or --data; `rabbitmqctl status` prints both")
    }

    /// The name is that of the broker, because brokers know each other only by name.
    func name(_ given: NodeID?) throws -> NodeID? {
        if let given, given != node {
            throw CommandError.usage(
                "--node is \(given), but the broker is \(node)",
                advice: "leave out --node, or give --node \(node)")
        }
        return node
    }

    func executor(
        _ hooks: HookExecutor?, of node: NodeID, in cluster: ClusterID
    ) -> @Sendable (NodeFolder, any EventLog) -> any Executor {
        let (cookie, port, security) = (cookie, port, security)
        return { folder, log in
            let roster = RosterReader(log, of: cluster)
            var options = RabbitOptions(node: node, cookie: cookie) { try await roster.members() }
            options.port = port
            options.security = security
            return RabbitExecutor(options: options, folder: folder, hooks: hooks)
        }
    }
}
