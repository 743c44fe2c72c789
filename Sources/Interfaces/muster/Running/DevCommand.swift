import MusterAPI
import MusterCommandLine
import MusterCore
import MusterDemoCommand
import MusterFleet
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterManager
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import Synchronization

/// The command `dev`: a demonstration with a simulated engine.
enum DevCommand {
    static let command = Command(
        "dev", "run a demonstration with a log, a manager and simulated nodes",
        discussion: """
            Runs a demonstration of about 20 seconds. Three voters form a cluster with two groups, \
            a fourth node joins under load, one node fails and is removed after its deadline, and \
            another one returns in time. The command prints the main events that the nodes \
            publish, and the decisions and commands of the manager. At the end it rebuilds the \
            projection from the log, and fails if that differs from the manager's.

            The first line contains the address of the web console, which shows the same data. The \
            log is a new file in a new folder, unless --log on the command line names another new \
            log: a file, or a prefix of topics on Kafka.

            With --replicas, the demonstration shows eight groups that have their replicas on some \
            of the nodes.
            """,
        examples: [
            .init("dev", "run the demonstration"),
            .init("dev --stay", "keep the fleet running afterwards"),
            .init("dev --log kafka://localhost:9092/demo", "run it on a Kafka"),
            .init("dev --replicas 3", "show how replicas of groups are placed"),
        ],
        options: [
            StoryStage.stay, verbose,
            CommandOption(
                "folder", value: "FOLDER", .directory,
                "the folder for the log and the data of the nodes; default: a new temporary "
                    + "folder"),
            CommandOption(
                "replicas", value: "COUNT", .number(1...5),
                "the number of replicas of each group; default: one on every node"),
        ] + [ListenOptions.console(isSetting: false)] + ListenOptions.further,
        exitCodes: [.notPermitted, .interrupted, .terminated],
        result: .page(DevResult.self, rows: "nodes", name: "node")
    ) { call in
        // If it cannot listen, nothing is left behind.
        let console = try DemoConsole(call)
        let (url, folder) = try await place(call)
        return try await StoryStage.run { try await run(call, url, folder, console) }
    }

    private static let verbose = CommandOption(
        flag: "verbose", summary: "print every step, and the nodes and groups at the end")

    /// A log in the environment or a configuration file may be in production, so only `--log` on
    /// the command line counts.
    private static func place(_ call: Invocation) async throws -> (url: String, folder: String) {
        let name = CommonOptions.log.name
        guard call.configuration[name].origin == .line(option: name) else {
            let folder = try DevFolder.make(call.text("folder"), call.context)
            return ("sqlite:" + folder + "/muster.db", folder)
        }
        let url = call.text(name) ?? ""
        if url == "memory:" {
            throw CommandError.usage(
                "a log in memory cannot be shared with the manager of the demonstration",
                advice: "omit --log, or name a new file")
        }
        let isNew = try await call.withLog(for: .write) { try await $0.describeTopics().isEmpty }
        guard isNew else {
            throw CommandError.usage(
                "the log \(url) is already in use",
                advice:
                    "the demonstration needs a new log: omit --log, or name a new file or prefix")
        }
        return (url, try DevFolder.make(call.text("folder"), call.context))
    }

    private static func run(
        _ call: Invocation, _ url: String, _ folder: String, _ console: DemoConsole
    ) async throws {
        let live = Mutex<ClusterState?>(nil)
        var options = ManagerOptions()
        options.onStates = { fold in
            let state = (fold(DevStory.cluster) as? AnyCluster)?.described
            live.withLock { $0 = state }
        }
        let stage = try await StoryStage(call, url: url, options: options)
        let fleet = FleetService(
            log: stage.log, fleet: DevStory.fleet(), folder: folder + "/nodes",
            logger: call.logger.level <= .info ? call.logger : .silent)
        let partitions = UInt32(options.partitions)
        let services = [Service("fleet") { try await fleet.run() }] + console.services(stage.log)
        stage.tell(StoryLine(at: FleetService.now, subject: "console", text: console.url))
        let outline = Mutex(StoryOutline())
        let tell: @Sendable (StoryLine) -> Void = { line in
            guard call.flag(verbose.name) || outline.withLock({ $0.admits(line) }) else { return }
            stage.tell(line, label: line.kind == .note ? "" : line.kind.rawValue)
        }
        try await stage.play(beside: services, staying: "the nodes continue to run") {
            if let replicas = call.number("replicas") {
                try await PlacedStory(
                    log: stage.log, fleet: fleet, partitions: partitions, replicas: Int(replicas),
                    tell: tell
                ).run()
            } else {
                try await DevStory(log: stage.log, fleet: fleet, partitions: partitions, tell: tell)
                    .run()
            }
            try await end(call, stage, live: live.withLock { $0 })
        }
    }

    /// - Parameter live: the state of the cluster in the manager.
    private static func end(_ call: Invocation, _ stage: StoryStage, live: ClusterState?)
        async throws
    {
        guard let live else { throw StoryFailure("the manager does not know the cluster") }
        stage.tell(
            StoryLine(at: FleetService.now, subject: "story", text: "an auditor replays the log"))
        let replay = try await StoryReplay(of: stage.log, comparedWith: live)
        let text =
            "\(replay.sequence) decisions rebuild the manager's live projection exactly "
            + "(hash \(replay.hash.description.prefix(8)))"
        stage.tell(
            StoryLine(at: FleetService.now, subject: live.id.text, text: text), label: "replay")
        let query = try Query(
            call: call, log: stage.log, projection: try await ProjectionLoader().load(stage.log))
        let state = query.projection.reader.state(of: live.id) ?? live
        let result = DevResult(
            log: stage.log.url, snapshot: try await query.snapshot(of: state), replay: replay)
        guard call.output.form == .table, !call.flag(verbose.name) else {
            return try stage.show(result)
        }
        for line in [""] + result.next { try call.output.print("\(line)") }
    }
}

private struct DevResult: ResultObject {
    let log: String
    let snapshot: ClusterSnapshot
    let replay: StoryReplay

    var next: [String] { ["Try next:"] + commands.map { "  muster --log \(log) \($0)" } }

    private var commands: [String] {
        snapshot.state.isPlaced
            ? ["placement", "why g1", "log --node n2"] : ["why n4", "log --node n4", "replay"]
    }

    static let form = ResultForm<DevResult>([
        .init("log", "the log of the demonstration", .hidden) { $0.log },
        .init("nodes", "the nodes at the end, by name", .table("nodes", empty: "no nodes")) {
            NodeView.all($0.snapshot.state)
        },
        .init("groups", "the groups at the end, by name", .table("groups", empty: "no groups")) {
            GroupView.all($0.snapshot)
        },
        .init("replayed", "the decision after which the rebuilt state was the live one", .hidden) {
            $0.replay.sequence
        },
        .init("stateHash", "SHA-256 over that state", .hidden) { $0.replay.hash },
        .init("next", "commands to try", .lines) { $0.next },
    ])
}
