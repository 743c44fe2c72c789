package import MusterCommandLine
import MusterRuntime
import MusterViews

/// The command `demo`, which manages real servers.
///
/// The program `muster` knows the command, its options and its parts. The program `muster-demo`
/// plays the parts.
package enum DemoCommand {
    /// The engines that have a demonstration.
    package enum Engine: Sendable { case etcd, kafka, rabbitmq }

    /// Plays the demonstration of an engine.
    package typealias Play = @Sendable (Engine, Invocation) async throws -> ExitCode

    /// The option by which `muster` tells `muster-demo` its own path.
    package static let program = CommandOption(
        "program", value: "FILE", .file, "the program muster, which runs the manager and the agents"
    )

    /// The command with a subcommand for each engine.
    ///
    /// - Parameter others: further subcommands.
    package static func command(beside others: [Command] = [], play: @escaping Play) -> Command {
        Command(
            "demo", "run a demonstration with a real service",
            commands: [etcd(play), kafka(play), rabbitmq(play)] + others)
    }

    private static func etcd(_ play: @escaping Play) -> Command {
        Command(
            "etcd", "run a demonstration with a real etcd cluster",
            discussion: """
                Starts three etcd servers on this machine, a manager, and an agent for each server. \
                Each part shows one situation: nodes are added, lost, returned or replaced, the leader \
                is removed, all servers restart, an operator changes members with etcdctl, the manager \
                or an agent is killed, or the log is unavailable. A client writes during all parts. \
                After each part, the command checks that no acknowledged write is lost. It fails if a \
                part does not end as expected. All parts together take about three minutes. --part \
                selects single parts.

                The programs etcd (3.4 or 3.5) and etcdctl must be on the PATH. In Debian, they are \
                in the packages etcd-server and etcd-client. All files are in one folder, and all \
                processes end with the command.
                """,
            examples: [
                .init("demo etcd", "run all parts"),
                .init("demo etcd --list", "list the parts"),
                .init("demo etcd --part lose --part leader", "run two parts"),
                .init("demo etcd --part join --stay", "keep etcd running afterwards"),
            ],
            options: options(EtcdPart.self, from: "23790"),
            exitCodes: [.notPermitted, .interrupted, .terminated],
            result: .page(DemoResult<EtcdPart>.self, rows: "parts", name: "part")
        ) { call in
            call.flag("list") ? try list(EtcdPart.self, call) : try await play(.etcd, call)
        }
    }

    private static func kafka(_ play: @escaping Play) -> Command {
        Command(
            "kafka", "run a demonstration with the controllers of a real Kafka",
            discussion: """
                Starts three controllers (KRaft) and a broker of Apache Kafka on this machine, a \
                manager, and an agent for each controller. Muster's log is on the same Kafka. Each \
                part shows one situation: a controller joins, is killed for good, is removed while it \
                is the active one, or returns with an empty disk. A client writes to Kafka during all \
                parts. After each part, the command checks that no acknowledged write is lost. It \
                fails if a part does not end as expected. All parts together take about two minutes.

                Java 17 or later must be on the PATH, and --kafka-home names the folder of an unpacked \
                Apache Kafka 4.3. All files are in one folder, and all processes end with the \
                command.
                """,
            examples: [
                .init("demo kafka --kafka-home /opt/kafka", "run all parts"),
                .init("demo kafka --part leader --stay", "run one part, and keep Kafka running"),
            ],
            options: options(KafkaPart.self, from: "23890") + [
                CommandOption(
                    "kafka-home", value: "FOLDER", .directory,
                    "the folder of Apache Kafka; default: the variable KAFKA_HOME")
            ],
            exitCodes: [.notPermitted, .interrupted, .terminated],
            result: .page(DemoResult<KafkaPart>.self, rows: "parts", name: "part")
        ) { call in
            call.flag("list") ? try list(KafkaPart.self, call) : try await play(.kafka, call)
        }
    }

    private static func rabbitmq(_ play: @escaping Play) -> Command {
        Command(
            "rabbitmq", "run a demonstration with the quorum queues of a real RabbitMQ",
            discussion: """
                Starts three brokers of RabbitMQ with many quorum queues on this machine, a manager, \
                and an agent for each broker. Each part shows one situation: a broker joins, is killed \
                for good, returns with an empty disk, or is drained for an upgrade, or an operator \
                adds replicas by hand. A client publishes messages during all parts, and other queues \
                are declared and deleted. After each part, the command reads all queues and checks \
                that no confirmed message is lost. It fails if a part does not end as expected. All \
                parts together take several minutes.

                A supported RabbitMQ must be installed. In Debian, it is in the package \
                rabbitmq-server. The demonstration does not use the installed service. All files are \
                in one folder, and all processes end with the command.
                """,
            examples: [
                .init("demo rabbitmq", "run all parts"),
                .init(
                    "demo rabbitmq --part lose --stay", "run one part, and keep RabbitMQ running"),
            ],
            options: options(RabbitPart.self, from: "23990") + [
                CommandOption(
                    "queues", value: "COUNT", .number(20...2000), "the number of queues",
                    default: "200")
            ],
            exitCodes: [.notPermitted, .interrupted, .terminated],
            result: .page(DemoResult<RabbitPart>.self, rows: "parts", name: "part")
        ) { call in
            call.flag("list") ? try list(RabbitPart.self, call) : try await play(.rabbitmq, call)
        }
    }

    // MARK: For all engines

    private static func options<Part: DemoPart>(
        _: Part.Type, from port: String
    ) -> [CommandOption] {
        [
            CommandOption(
                "part", value: "PART", .word(Part.names),
                "run only this part, after the first one", repeats: true),
            CommandOption(flag: "list", summary: "list the parts and do not run them"),
            StoryStage.stay,
            CommandOption(
                "folder", value: "FOLDER", .directory,
                "the folder for the log and the data; default: a new temporary folder"),
            CommandOption(
                "port", value: "PORT", .number(1...65_000),
                "the first of \(EscapedText("\(Part.portCount)")) ports on 127.0.0.1 for the servers",
                default: port),
        ]
    }

    private static func list<Part: DemoPart>(_: Part.Type, _ call: Invocation) throws -> ExitCode {
        try call.show(DemoResult<Part>())
        return .ok
    }
}
