package import MusterCommandLine
import MusterFleet
import MusterLog
import MusterRuntime
import MusterViews

/// The command `demo`: manages real software.
package enum DemoCommand {
    package static let command = Command(
        "demo", "run a demonstration with a real service", commands: [etcd, kafka, rabbitmq])

    private static let etcd = Command(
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
        options: options(EtcdStory.self, ports: EtcdServers.portsMax, from: "23790"),
        exitCodes: [.notPermitted, .interrupted, .terminated],
        result: .page(DemoResult<EtcdStory>.self, rows: "parts", name: "part")
    ) { call in
        try await run(call, EtcdStory.self) { parts, port in
            // Missing programs are reported before any file is written.
            let programs = try DemoPrograms(
                environment(call), needsControl: parts.contains(where: \.usesControl))
            try DemoProcesses.checkPorts(port..<port + EtcdServers.portsMax)
            let folder = try DevFolder.make(call.text("folder"), call.context)
            let url = "sqlite:\(folder)/muster.db"
            let processes = try DemoProcesses(
                folder: folder, log: url, environment(call), call.context)
            let servers = try EtcdServers(processes, port: port, programs)
            defer { servers.endAll() }
            let stage = try await StoryStage(call, url: url, isManaged: false)
            let story = EtcdStory(log: stage.log, servers: servers, tell: stage.tell)
            try await play(
                story, parts, on: stage, processes, staying: "etcd continues to run",
                onStop: { servers.endAll() })
        }
    }

    private static let kafka = Command(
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
        options: options(KafkaStory.self, ports: KafkaServers.portsMax, from: "23890") + [
            CommandOption(
                "kafka-home", value: "FOLDER", .directory,
                "the folder of Apache Kafka; default: the variable KAFKA_HOME")
        ],
        exitCodes: [.notPermitted, .interrupted, .terminated],
        result: .page(DemoResult<KafkaStory>.self, rows: "parts", name: "part")
    ) { call in
        try await run(call, KafkaStory.self) { parts, port in
            let libraries = try KafkaServers.libraries(call.text("kafka-home"), call.context)
            try DemoProcesses.checkPorts(port..<port + KafkaServers.portsMax)
            let folder = try DevFolder.make(call.text("folder"), call.context)
            let url = "kafka://127.0.0.1:\(port)/muster"
            let processes = try DemoProcesses(
                folder: folder, log: url, environment(call), call.context)
            let servers = try KafkaServers(processes, port: port, libraries: libraries)
            defer { servers.endAll() }
            let founders = try (0..<3).map { _ in try servers.next() }
            try await StoryStage.prepare(call, onStop: { servers.endAll() }) {
                try servers.found(founders)
                try await servers.untilBrokerServes()
            }
            let stage = try await StoryStage(call, url: url, isManaged: false)
            let story = KafkaStory(
                observer: KafkaStory.observer(in: stage.log, tell: stage.tell), servers: servers,
                writer: try await KafkaWriter("kafka://127.0.0.1:\(port)/written"),
                founders: founders)
            try await play(
                story, parts, on: stage, processes, staying: "Kafka continues to run",
                onStop: { servers.endAllButBroker() })
        }
    }

    private static let rabbitmq = Command(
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
            .init("demo rabbitmq --part lose --stay", "run one part, and keep RabbitMQ running"),
        ],
        options: options(RabbitStory.self, ports: RabbitServers.portsMax, from: "23990") + [
            CommandOption(
                "queues", value: "COUNT", .number(20...2000), "the number of queues",
                default: "200")
        ],
        exitCodes: [.notPermitted, .interrupted, .terminated],
        result: .page(DemoResult<RabbitStory>.self, rows: "parts", name: "part")
    ) { call in
        try await run(call, RabbitStory.self) { parts, port in
            var environment = environment(call)
            let programs = try RabbitServers.programs(environment)
            // Agents ask Erlang's server of names for the ports of the brokers.
            environment["ERL_EPMD_PORT"] = "\(port)"
            try DemoProcesses.checkPorts(port..<port + RabbitServers.portsMax)
            let folder = try DevFolder.make(call.text("folder"), call.context)
            let url = "sqlite:\(folder)/muster.db"
            let processes = try DemoProcesses(
                folder: folder, log: url, environment, call.context)
            let servers = try RabbitServers(processes, port: port, programs: programs)
            defer { servers.endAll() }
            let stage = try await StoryStage(call, url: url, isManaged: false)
            let story = RabbitStory(
                log: stage.log, servers: servers, queues: Int(call.number("queues") ?? 0),
                tell: stage.tell)
            try await play(
                story, parts, on: stage, processes, staying: "RabbitMQ continues to run",
                onStop: { servers.endAll() })
        }
    }

    // MARK: For all engines

    private static func options<Stage: DemoStory>(
        _: Stage.Type, ports: Int, from port: String
    ) -> [CommandOption] {
        [
            CommandOption(
                "part", value: "PART", .word(Stage.parts.map(\.name)),
                "run only this part, after the first one", repeats: true),
            CommandOption(flag: "list", summary: "list the parts and do not run them"),
            StoryStage.stay,
            CommandOption(
                "folder", value: "FOLDER", .directory,
                "the folder for the log and the data; default: a new temporary folder"),
            CommandOption(
                "port", value: "PORT", .number(1...65_000),
                "the first of \(EscapedText("\(ports)")) ports on 127.0.0.1 for the servers",
                default: port),
        ]
    }

    /// Without variables that the programs would read as options.
    private static func environment(_ call: Invocation) -> [String: String] {
        call.context.environment.filter { name, _ in
            !["MUSTER_", "ETCD", "RABBITMQ_", "ERL_"].contains { name.hasPrefix($0) }
        }
    }

    /// Lists the parts, or plays the chosen ones.
    private static func run<Stage: DemoStory>(
        _ call: Invocation, _: Stage.Type,
        _ body: ([DemoPart<Stage>], Int) async throws -> Void
    ) async throws -> ExitCode {
        if call.flag("list") {
            try call.show(DemoResult(Stage.parts))
            return .ok
        }
        let chosen = call.texts("part")
        let parts = Stage.parts.enumerated().filter { place, part in
            place == 0 || chosen.isEmpty || chosen.contains(part.name)
        }.map(\.element)
        return try await StoryStage.run { try await body(parts, Int(call.number("port") ?? 0)) }
    }

    private static func play<Stage: DemoStory>(
        _ story: Stage, _ parts: [DemoPart<Stage>], on stage: StoryStage,
        _ processes: DemoProcesses, staying: EscapedText, onStop: @escaping @Sendable () -> Void
    ) async throws {
        // A second signal ends the program at once, so the first one must stop the servers.
        try await stage.play(staying: staying, onStop: onStop) {
            story.say("in another terminal: export MUSTER_LOG=\(stage.log.url)")
            try processes.startManager()
            let told = try await story.run(parts)
            let isKept = stage.log.url.hasPrefix("sqlite:") || stage.stays
            try stage.show(
                try await DemoResult(story, in: stage.log, isKept: isKept, parts, told))
        }
    }
}
