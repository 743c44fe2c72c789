import MusterAgent
import MusterCommandLine
import MusterKraft
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime

/// One of Kafka's controllers with its disk, as far as the options and the disk name them.
struct KafkaEngine: AgentEngine {
    static let options: [CommandOption] = [
        CommandOption(
            "kafka-controller", value: "HOST:PORT", .text,
            "the listener of the node's Kafka controller (KRaft); --data is its metadata.log.dir"),
        CommandOption(
            "kafka-config", value: "FILE", .file,
            "the properties for TLS and login, as for --command-config of Kafka's tools"),
        CommandOption(
            "kafka-broker", value: "HOST:PORT", .text,
            "a listener of the same server as a broker, to protect its partitions"),
    ]

    static let example = Command.Example(
        "agent -c kafka --data /var/lib/kafka/metadata --kafka-controller 10.0.0.1:9093",
        "run an agent for a controller of Kafka")

    private let server: KafkaAddress
    private let broker: KafkaAddress?
    private let security: KafkaSecurity
    private let data: String
    /// Nil if the disk is not formatted yet.
    private let found: KraftDisk?

    let disk = KraftDisk.marks
    var address: String? { "\(server)" }

    init(_ call: Invocation, data: String) throws {
        let text = call.text("kafka-controller") ?? ""
        guard let address = KafkaAddress(text) else {
            throw CommandError.usage("--kafka-controller needs HOST:PORT, not \(text)")
        }
        server = address
        broker = call.text("kafka-broker").flatMap { KafkaAddress($0) }
        if let given = call.text("kafka-broker"), broker == nil {
            throw CommandError.usage("--kafka-broker needs HOST:PORT, not \(given)")
        }
        self.data = data
        do throws(LocalProblem) {
            let file = try call.text("kafka-config").map(KafkaClientFile.init)
            security = try file?.security() ?? KafkaSecurity()
            found = try KraftDisk(in: data)
        } catch {
            throw CommandError(error, "the Kafka controller cannot be reached")
        }
    }

    /// The name follows from the controller's number, because the leader of the controllers knows the
    /// others only by number.
    func name(_ given: NodeID?) throws -> NodeID? {
        guard let found else {
            // The agent may have been ended while it cleared the disk.
            if let node = given ?? NodeFolder.mark(in: data)?.identity.node { return node }
            throw CommandError(
                .failed, "\(data) is not formatted, so the number of the controller is unknown",
                advice: "run kafka-storage.sh format, or give --node controller-NUMBER")
        }
        if let given, given != found.node {
            throw CommandError.usage(
                "--node is \(given), but \(data) is of the controller \(found.id)",
                advice: "leave out --node, or give --node \(found.node)")
        }
        return found.node
    }

    func executor(
        _ hooks: HookExecutor?, of node: NodeID, in cluster: ClusterID
    ) -> @Sendable (NodeFolder, any EventLog) -> any Executor {
        let (address, broker, security) = (server, broker, security)
        return { folder, log in
            let roster = RosterReader(log, of: cluster)
            var options = KraftOptions(controller: address) { try await roster.members() }
            (options.security, options.broker) = (security, broker)
            return KraftExecutor(options: options, folder: folder, hooks: hooks)
        }
    }
}
