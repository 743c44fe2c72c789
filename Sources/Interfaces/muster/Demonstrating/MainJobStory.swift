import MusterAgent
import MusterFleet
import MusterLog
import MusterModel
import MusterRuntime
import MusterState

/// The demonstration of `muster dev`, with real processes: three servers form a list, a fourth copies the
/// data and joins, and the first is killed and removed. A client follows the list.
///
/// The story only starts commands that a user could type. Its lines about events, decisions and commands
/// are read from the log.
struct MainJobStory: Story {
    let observer: StoryObserver
    private let processes: StoryProcesses
    private let client: SampleClient
    private let tell: @Sendable (StoryLine, _ label: String) -> Void

    /// The node that is killed.
    static let victim = "n1"
    /// The time limit of each step. On a quiet machine, none takes more than the removal delay.
    private static let patience = Duration.seconds(120)

    /// - Parameter tell: prints a line after a label.
    init(
        log: any EventLog, processes: StoryProcesses, partitions: UInt32,
        tell: @escaping @Sendable (StoryLine, _ label: String) -> Void
    ) {
        (self.processes, self.tell) = (processes, tell)
        client = SampleClient(file: processes.folder + "/ready.txt")
        observer = StoryObserver(
            "dev", of: DevStory.cluster, in: log, partitions: partitions, tellsFacts: true
        ) { tell($0, $0.label) }
    }

    /// - Throws: `StoryFailure` if a step does not happen.
    func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await observer.run() }
            try await form()
            try await grow()
            try await lose()
            try await explain()
        }
    }

    // MARK: Chapters

    private func form() async throws {
        say("three small web servers start under `muster run`", as: .prelude)
        _ = try await processes.lines(
            of: "configure", "configure --membership events --removal-delay 3s --as dev")
        try processes.start(
            "follow", #"follow --each '\#(SampleClient.line)' --to "$FOLDER/ready.txt""#)
        try start("n1", rack: "a")
        try await waitForServers(["n1"])
        try start("n2", rack: "b")
        try start("n3", rack: "a")
        try await waitForServers(["n1", "n2", "n3"])
        say("a client sends requests to the servers in the file of `muster follow`")
        try tellServers()
        try judge(await client.send(150), wanting: ["n1", "n2", "n3"])
    }

    private func grow() async throws {
        say("a fourth server starts with an empty folder")
        try start("n4", rack: "b")
        try await waitForServers(["n1", "n2", "n3", "n4"])
        try tellServers()
        try judge(await client.send(200), wanting: ["n1", "n2", "n3", "n4"])
    }

    private func lose() async throws {
        let others = ["n2", "n3", "n4"]
        async let tally = client.send(300)
        try await Task.sleep(for: .milliseconds(500))
        say("while the client sends, the server of \(Self.victim) gets kill -9")
        let (process, killed) = (try processes.killProgram(of: Self.victim), ContinuousClock.now)
        say("it was the process \(process)", as: .note)
        try await waitForServers(others)
        try tellServers(", within \((ContinuousClock.now - killed).milliseconds + 1) ms")
        try await wait("\(Self.victim) is removed", within: Self.patience) {
            $0.membership(of: NodeID(unchecked: Self.victim)) == .removed
        }
        try judge(await tally, wanting: others)
    }

    private func explain() async throws {
        say("an operator asks `muster why \(Self.victim) --cluster \(DevStory.cluster)`")
        try await quote("why", "why \(Self.victim)", showing: ["\(Self.victim) was removed"])
        say("an auditor runs `muster verify`, which computes each decision again")
        try await quote("verify", "verify", showing: ["verdict", "repeated decisions"])
    }

    // MARK: Steps

    private func start(_ node: String, rack: String) throws {
        guard let address = FreeAddress.find(ports: 1) else {
            throw StoryFailure("this machine has no free port")
        }
        try LocalFile.makeFolder(node, in: processes.folder)
        try processes.start(
            node,
            """
            run --node \(node) --address \(address) --label rack=\(rack) --stop-pause 0s \
            --data "$FOLDER/\(node)" --copy '"$PROGRAM" demo copy' \
            -- "$PROGRAM" demo server \(address) "$FOLDER/\(node)"
            """)
    }

    /// Waits until the file of `follow` has these nodes, and the observer has told how they became members.
    private func waitForServers(_ nodes: [String]) async throws {
        let names = nodes.joined(separator: ", ")
        try await until("only \(names) are ready", within: Self.patience) {
            try processes.check()
            return try client.servers().map(\.node) == nodes
                && nodes.allSatisfy { state?.membership(of: NodeID(unchecked: $0)) == .member }
        }
    }

    private func tellServers(_ end: String = "") throws {
        let servers = try client.servers().map { "\($0.node) \($0.address)" }
        show(servers.joined(separator: ", ") + end, as: "follow")
    }

    /// - Parameter nodes: those that must have answered.
    private func judge(_ tally: SampleClient.Tally, wanting nodes: [String]) throws {
        guard tally.lost == 0, tally.hashes.count == 1, Set(nodes).isSubset(of: tally.answers.keys)
        else { throw StoryFailure("the client is not served as it should be: \(tally)") }
        show("\(tally); all have the same data", as: "client")
    }

    /// Runs a command, and prints its output.
    ///
    /// - Parameter beginnings: those of the lines that it must have. Its other lines are details.
    private func quote(_ name: String, _ words: String, showing beginnings: [String]) async throws {
        let lines = try await processes.lines(of: name, words + " --output table --color never")
        for beginning in beginnings where !lines.contains(where: { $0.hasPrefix(beginning) }) {
            throw StoryFailure("`muster \(words)` has no line \"\(beginning)\"")
        }
        for line in lines {
            show(line, as: name, isDetail: !beginnings.contains { line.hasPrefix($0) })
        }
    }

    private func show(_ text: String, as label: String, isDetail: Bool = false) {
        tell(StoryLine(at: FleetService.now, text: text, topic: isDetail ? nil : text), label)
    }
}
