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
                + "--data is its RABBITMQ_MNESIA_BASE or RABBITMQ_MNESIA_DIR"),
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
    private let files: RabbitDisk

    var disk: EngineDisk { files.engine }
    var folder: String? { files.folder }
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
        do throws(LocalProblem) {
            let settings = RabbitSettings(environment: call.context.environment)
            files = try RabbitDisk(data: data, of: node, settings: settings)
        } catch {
            throw CommandError.usage(
                "\(error.description)",
                advice: "correct --rabbitmq or --data; `rabbitmqctl status` prints both. For a new "
                    + "broker beside another one, --data is the folder that it will have")
        }
        self.node = node
        cookie =
            call.text("rabbitmq-cookie").map { ErlangCookie(path: $0) }
            ?? ErlangCookie(ofOwner: LocalFile.exists(data) ? data : files.folder)
        port = call.text("rabbitmq-port").flatMap { UInt16($0) }
        security = call.text("rabbitmq-tls")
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
        let (cookie, port, security, files) = (cookie, port, security, files)
        return { folder, log in
            let roster = RosterReader(log, of: cluster)
            var options = RabbitOptions(node: node, cookie: cookie, disk: files) {
                try await roster.members()
            }
            options.port = port
            options.security = security
            return RabbitExecutor(options: options, folder: folder, hooks: hooks)
        }
    }
}
