import MusterCommandLine
import MusterDemoCommand
import MusterFleet
import MusterJournal
import MusterLog
import MusterRuntime
import MusterViews

/// Prepares the servers and the log of each demonstration, and plays its story.
enum Demonstrations {
    static func etcd(_ call: Invocation) async throws {
        let parts: [EtcdPart] = chosenParts(call)
        let port = firstPort(call)
        // Missing programs are reported before any file is written.
        let programs = try DemoPrograms(
            environment(call), needsControl: parts.contains(.drift))
        try DemoProcesses.checkPorts(port..<port + EtcdPart.portCount)
        let folder = try DevFolder.make(call.text("folder"), call.context)
        let url = "sqlite:\(folder)/muster.db"
        let processes = try DemoProcesses(
            folder: folder, log: url, environment(call), call)
        let servers = try EtcdServers(processes, port: port, programs)
        defer { servers.endAll() }
        let stage = try await StoryStage(call, url: url, isManaged: false)
        let story = EtcdStory(log: stage.log, servers: servers, tell: stage.tell)
        try await play(
            story, parts, on: stage, processes, staying: "etcd continues to run",
            onStop: { servers.endAll() })
    }

    static func kafka(_ call: Invocation) async throws {
        let parts: [KafkaPart] = chosenParts(call)
        let port = firstPort(call)
        let libraries = try KafkaServers.libraries(call.text("kafka-home"), call.context)
        try DemoProcesses.checkPorts(port..<port + KafkaPart.portCount)
        let folder = try DevFolder.make(call.text("folder"), call.context)
        let url = "kafka://127.0.0.1:\(port)/muster"
        let processes = try DemoProcesses(
            folder: folder, log: url, environment(call), call)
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

    static func rabbitmq(_ call: Invocation) async throws {
        let parts: [RabbitPart] = chosenParts(call)
        let port = firstPort(call)
        var environment = environment(call)
        let programs = try RabbitServers.programs(environment)
        // Agents ask Erlang's server of names for the ports of the brokers.
        environment["ERL_EPMD_PORT"] = "\(port)"
        try DemoProcesses.checkPorts(port..<port + RabbitPart.portCount)
        let folder = try DevFolder.make(call.text("folder"), call.context)
        let url = "sqlite:\(folder)/muster.db"
        let processes = try DemoProcesses(
            folder: folder, log: url, environment, call)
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

    // MARK: For all engines

    /// The first part and those of `--part`; all parts without this option.
    private static func chosenParts<Part: DemoPart>(_ call: Invocation) -> [Part] {
        let chosen = call.texts("part")
        return Part.allCases.enumerated().filter { place, part in
            place == 0 || chosen.isEmpty || chosen.contains(part.rawValue)
        }.map { $0.element }
    }

    private static func firstPort(_ call: Invocation) -> Int { Int(call.number("port") ?? 0) }

    /// Without variables that the programs would read as options.
    private static func environment(_ call: Invocation) -> [String: String] {
        call.context.environment.filter { name, _ in
            !["MUSTER_", "ETCD", "RABBITMQ_", "ERL_"].contains { name.hasPrefix($0) }
        }
    }

    private static func play<Stage: DemoStory>(
        _ story: Stage, _ parts: [Stage.Part], on stage: StoryStage,
        _ processes: DemoProcesses, staying: EscapedText, onStop: @escaping @Sendable () -> Void
    ) async throws {
        // A second signal ends the program at once, so the first one must stop the servers.
        try await stage.play(staying: staying, onStop: onStop) {
            story.say("in another terminal: export MUSTER_LOG=\(stage.log.url)")
            try processes.startManager()
            let played = try await story.run(parts)
            let isKept = stage.log.url.hasPrefix("sqlite:") || stage.stays
            let (written, _) = try await story.writer.check()
            let longestGap = story.writer.writes.longestGap
            let projection = try await ProjectionLoader().load(stage.log)
            let nodes = projection.reader.state(of: Stage.cluster).map { NodeView.all($0) }
            try stage.show(
                DemoResult(
                    log: isKept ? stage.log.url : nil, parts, played, written: written,
                    longestGap: longestGap, nodes: nodes))
        }
    }
}
