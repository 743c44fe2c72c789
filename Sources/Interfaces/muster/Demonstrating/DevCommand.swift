import MusterAPI
import MusterAgent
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

/// The command `dev`: a demonstration on this machine, with a new log.
enum DevCommand {
    static let command = Command(
        "dev", "run a demonstration with a log, a manager and four small servers",
        discussion: """
            Runs a demonstration of about 10 seconds, with real processes on this machine. Three \
            web servers start under `muster run`, and a client sends requests along `muster \
            follow`. A fourth server copies the data and joins. The first is killed, and removed \
            after its delay. The commands `why` and `verify` follow. The command prints the main \
            events that the nodes publish, and the decisions and commands of the manager. It fails \
            if a step does not happen, if a request is lost, or if a replay differs from the \
            manager's state.

            The first line contains the address of the web console, which shows the same data. The \
            log is a new file in a new folder, unless --log on the command line names another new \
            log: a file, or a prefix of topics on Kafka.

            In a Raft cluster, which --raft chooses, simulated nodes form two groups instead. A \
            fourth node joins, one fails and is removed, and another one returns in time. With \
            --replicas, they have eight groups, with replicas on some of the nodes.
            """,
        examples: [
            .init("dev", "run the demonstration"),
            .init("dev --stay", "keep the manager and the servers running afterwards"),
            .init("dev --log kafka://localhost:9092/demo", "run it on a Kafka"),
            .init("dev --raft", "show how the members of Raft groups change"),
            .init("dev --replicas 3", "show how replicas of groups are placed"),
        ],
        options: [
            StoryStage.stay, verbose,
            CommandOption(
                "folder", value: "FOLDER", .directory,
                "the folder for the log and the data of the nodes; default: a new temporary "
                    + "folder"),
            CommandOption(flag: "raft", summary: "play the story of simulated Raft nodes"),
            CommandOption(
                "replicas", value: "COUNT", .number(1...5),
                "play a story of simulated Raft groups that have so many replicas each"),
        ] + [ListenOptions.console(isSetting: false)] + ListenOptions.further,
        exitCodes: [.notPermitted, .interrupted, .terminated],
        result: .page(DevResult.self, rows: "nodes", name: "node")
    ) { call in
        // If it cannot listen, nothing is left behind.
        let console = try DemoConsole(call)
        let (url, folder) = try await place(call)
        if LocalFile.exists(folder + servers) {
            throw CommandError.usage(
                "the folder \(folder) has the servers of an earlier demonstration",
                advice: "name another --folder")
        }
        return try await StoryStage.run { try await run(call, url, folder, console) }
    }

    /// The part of the folder that has the data and the output of the servers.
    private static let servers = "/servers"
    private static let verbose = CommandOption(
        flag: "verbose", summary: "print every step, and the state at the end")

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
                "the log \(url) is not new: it has Muster's topics",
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
        stage.tell(StoryLine(at: FleetService.now, subject: "console", text: console.url))
        let outline = Mutex(StoryOutline())
        let tell: Tell = { line, label in
            guard call.flag(verbose.name) || outline.withLock({ $0.admits(line) }) else { return }
            stage.tell(line, label: label)
        }
        let partitions = UInt32(try await stage.log.journalPartitionCount() ?? 1)
        let isRaft = call.flag("raft") || call.number("replicas") != nil
        let play =
            isRaft
            ? raftPlay(call, stage.log, folder, partitions, tell)
            : try mainPlay(call, stage.log, folder, partitions, tell)
        let services = [play.nodes] + console.services(stage.log)
        try await stage.play(beside: services, staying: "the nodes continue to run") {
            try await play.story()
            try await end(call, stage, live: live.withLock { $0 })
        }
    }

    private typealias Tell = @Sendable (StoryLine, _ label: String) -> Void

    /// A story, and the service that keeps its nodes running.
    private struct Play {
        let nodes: Service
        let story: @Sendable () async throws -> Void
    }

    private static func mainPlay(
        _ call: Invocation, _ log: any EventLog, _ folder: String, _ partitions: UInt32,
        _ tell: @escaping Tell
    ) throws -> Play {
        let settings = ["MUSTER_LOG": log.url, "MUSTER_CLUSTER": DevStory.cluster.text]
        let processes = try StoryProcesses(
            folder: folder + servers, settings: settings, call.context)
        let story = MainJobStory(log: log, processes: processes, partitions: partitions, tell: tell)
        return Play(nodes: Service("servers") { await processes.run() }) { try await story.run() }
    }

    private static func raftPlay(
        _ call: Invocation, _ log: any EventLog, _ folder: String, _ partitions: UInt32,
        _ tell: @escaping Tell
    ) -> Play {
        let fleet = FleetService(
            log: log, fleet: DevStory.fleet(), folder: folder + "/nodes",
            logger: call.logger.level <= .info ? call.logger : .silent)
        let labelled: @Sendable (StoryLine) -> Void = { tell($0, $0.label) }
        return Play(nodes: Service("fleet") { try await fleet.run() }) {
            if let replicas = call.number("replicas") {
                try await PlacedStory(
                    log: log, fleet: fleet, partitions: partitions, replicas: Int(replicas),
                    tell: labelled
                ).run()
            } else {
                try await DevStory(log: log, fleet: fleet, partitions: partitions, tell: labelled)
                    .run()
            }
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
        let hint = "The nodes stop now, so they will count as down. With --stay, they run on."
        for line in (call.flag("stay") ? [""] : ["", hint]) + result.next {
            try call.output.print("\(line)")
        }
    }
}

private struct DevResult: ResultObject {
    let log: String
    let snapshot: ClusterSnapshot
    let replay: StoryReplay

    var next: [String] { ["Try next:"] + commands.map { "  muster --log \(log) \($0)" } }

    private var commands: [String] {
        if snapshot.state.hasMemberList {
            let why = "why \(MainJobStory.victim) --cluster \(snapshot.state.id)"
            return [why, "members --since 1h", "replay"]
        }
        return snapshot.state.isPlaced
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
