import Glibc
import MusterAgent
import MusterCommandLine
import MusterDemoCommand
import MusterModel
import MusterRuntime
import Synchronization

/// The machines of `muster demo kafka`: a broker, and controllers with one agent each.
final class KafkaServers: Sendable {
    /// The numbers of the controllers. All parts together use fewer.
    private static let numbers = 1...Int32(KafkaPart.machinesMax)
    private static let cluster = "bXVzdGVyLWRlbW8ta2Fma2"

    let processes: DemoProcesses
    private let port: Int
    private let hooks: String
    private let state: Mutex<ClosedRange<Int32>>

    /// - Parameter libraries: the folder `libs` of an unpacked Apache Kafka.
    init(_ processes: DemoProcesses, port: Int, libraries: String) throws(CommandError) {
        self.processes = processes
        self.port = port
        state = Mutex(Self.numbers)
        let run = processes.folder + "/kafka"
        let quoted = ShellWords.quoted(run)
        try processes.context.write(
            KafkaHooks.run(libraries, cluster: Self.cluster), to: run)
        chmod(run, 0o755)
        hooks = try processes.writeHooks([
            "prepareNode": KafkaHooks.prepareNode(quoted),
            "startMember": KafkaHooks.startMember(quoted), "stopMember": KafkaHooks.stopMember,
        ])
    }

    /// The folder with the libraries of an unpacked Apache Kafka.
    ///
    /// - Parameter home: its folder; nil: that of the variable `KAFKA_HOME`.
    /// - Throws: an error that says what is missing.
    static func libraries(
        _ home: String?, _ context: ProcessContext
    ) throws(CommandError) -> String {
        _ = try RealPath.of(
            program: "java", package: "default-jre-headless", context.environment)
        guard let home = home ?? context.environment["KAFKA_HOME"], !home.isEmpty else {
            throw CommandError.usage(
                "it is not known where Apache Kafka is",
                advice: "unpack it, and name its folder with --kafka-home")
        }
        return try RealPath.of(home + "/libs")
    }

    /// The address of the broker.
    var broker: String { "127.0.0.1:\(port)" }

    private func data(_ node: NodeID) -> String { processes.folder + "/" + node.text }

    private func address(_ number: Int32) -> String { "127.0.0.1:\(port + Int(number))" }

    /// A machine that was not used yet.
    func next() throws(CommandError) -> NodeID {
        let number = state.withLock { left -> Int32? in
            guard let first = left.first, first < Self.numbers.upperBound else { return nil }
            left = first + 1...Self.numbers.upperBound
            return first
        }
        guard let number else { throw CommandError(.failed, "there are no more machines") }
        return NodeID(unchecked: "controller-\(number)")
    }

    private func number(_ node: NodeID) -> Int32 {
        node.text.split(separator: "-").last.flatMap { Int32($0) } ?? 0
    }

    // MARK: Processes

    func server(_ node: NodeID) -> DemoProcess { processes.process(data(node) + "/muster-kafka") }
    func agent(_ node: NodeID) -> DemoProcess { processes.process(data(node) + "/muster-agent") }
    private var brokerProcess: DemoProcess {
        processes.process(processes.folder + "/broker-server")
    }

    /// Starts the first controllers of a new cluster, and its broker.
    func found(_ nodes: [NodeID]) throws(CommandError) {
        let voters = nodes.map { node in
            "\(number(node))@\(address(number(node))):\(Self.directory())"
        }.joined(separator: ",")
        for node in nodes { try begin("run", node, ["--initial-controllers", voters]) }
        let folder = processes.folder + "/broker"
        try processes.make(folder)
        try processes.context.write(
            settings(
                [
                    "process.roles=broker", "node.id=100", "listeners=PLAINTEXT://\(broker)",
                    "offsets.topic.replication.factor=1", "offsets.topic.num.partitions=1",
                    "group.initial.rebalance.delay.ms=0", "group.min.session.timeout.ms=500",
                ], folder), to: folder + ".properties")
        try processes.start(
            brokerProcess, [processes.folder + "/kafka", "run", folder + ".properties", folder])
    }

    /// A new id for a log directory. Kafka's tools take a leading hyphen for an option.
    private static func directory() -> String {
        let characters = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789")
        // The last of 22 characters has only two significant bits.
        return String((0..<21).map { _ in characters[.random(in: 0..<characters.count)] }) + "A"
    }

    /// Begins to format the empty disk of a controller that joins. The process ends when it is
    /// done.
    func format(_ node: NodeID) throws(CommandError) {
        try begin("format", node, ["--no-initial-controllers"])
    }

    /// Whether the disk is formatted and nothing uses it.
    func isFormatted(_ node: NodeID) -> Bool {
        access(data(node) + "/meta.properties", F_OK) == 0 && server(node).id == nil
    }

    private func begin(
        _ action: String, _ node: NodeID, _ options: [String]
    ) throws(CommandError) {
        let folder = data(node)
        try processes.make(folder)
        try processes.context.write(
            settings(
                [
                    "process.roles=controller", "node.id=\(number(node))",
                    "listeners=CONTROLLER://\(address(number(node)))",
                    "default.replication.factor=1",
                ], folder), to: folder + ".properties")
        try processes.start(
            server(node),
            [processes.folder + "/kafka", action, folder + ".properties", folder] + options)
    }

    private func settings(_ own: [String], _ folder: String) -> String {
        let controllers = Self.numbers.map(address).joined(separator: ",")
        let all = [
            "log.dirs=\(folder)", "controller.listener.names=CONTROLLER",
            "controller.quorum.bootstrap.servers=\(controllers)",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            // An election takes less than a second.
            "controller.quorum.election.timeout.ms=500", "controller.quorum.fetch.timeout.ms=1000",
            "broker.session.timeout.ms=6000", "num.network.threads=2", "num.io.threads=2",
        ]
        return (own + all).map { $0 + "\n" }.joined()
    }

    func startAgent(_ node: NodeID) throws(CommandError) {
        try processes.startMuster(
            agent(node),
            [
                "agent", "--cluster", KafkaStory.cluster.text, "--node", node.text,
                "--data", data(node), "--hooks", hooks, "--kafka-controller",
                address(number(node)), "--beat-every", "500ms", "--observe-every", "500ms",
                "--log-level", "info",
            ])
    }

    /// Waits until the broker has registered with the controllers and accepts connections.
    func untilBrokerServes() async throws {
        let probe = try Probe(node: NodeID(unchecked: "broker"), url: "tcp://\(broker)")
        let end = ContinuousClock.now + .seconds(300)
        // A process has no name for a moment while it starts another program.
        var absences = 0
        while let failure = await probe.look(limit: .seconds(1)) {
            absences = brokerProcess.id == nil ? absences + 1 : 0
            guard ContinuousClock.now < end, absences < 10 else {
                throw CommandError(
                    .failed, "the broker does not start: \(failure)",
                    advice: "see its output in \(brokerProcess.path).txt")
            }
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    func lose(_ node: NodeID) {
        server(node).signal(SIGKILL)
        agent(node).signal(SIGKILL)
    }

    /// Replaces the disk of a machine by an empty one.
    func takeDisk(_ node: NodeID) throws(CommandError) { try processes.takeDisk(data(node)) }

    /// Ends all processes but the broker. The clients of this process close quickly while it answers.
    func endAllButBroker() {
        let nodes = Self.numbers.map { NodeID(unchecked: "controller-\($0)") }
        processes.endAll(nodes.flatMap { [server($0), agent($0)] })
    }

    /// Ends all processes of the demonstration.
    func endAll() {
        endAllButBroker()
        processes.endAll([brokerProcess])
    }
}

/// The shell programs that run Kafka in the demonstration.
private enum KafkaHooks {
    /// `kafka run CONFIGURATION FOLDER [OPTION...]`, and `kafka format` with the same arguments.
    static func run(_ libraries: String, cluster: String) -> String {
        """
        #!/bin/sh
        # Runs a server of Kafka, or only formats its disk. A new disk is formatted first.
        set -eu
        action=$1 settings=$2 folder=$3
        shift 3
        # A small heap and the first compiler only: quick to start.
        export JDK_JAVA_OPTIONS='-Xms64m -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1'
        export CLASSPATH=\(ShellWords.quoted(libraries + "/*"))
        if [ ! -e "$folder/meta.properties" ]; then
            java kafka.tools.StorageTool format --cluster-id \(cluster) --config "$settings" "$@"
        fi
        if [ "$action" = run ]; then exec java kafka.Kafka "$settings"; fi

        """
    }

    /// - Parameter run: the quoted path of the program above.
    static func prepareNode(_ run: String) -> String {
        """
        #!/bin/sh
        # Formats the empty disk of the controller.
        exec \(run) format "$MUSTER_DATA.properties" "$MUSTER_DATA" --no-initial-controllers

        """
    }

    static func startMember(_ run: String) -> String {
        """
        #!/bin/sh
        # Starts the node's controller in a new session, so that it survives the agent.
        set -eu
        file="$MUSTER_DATA/muster-kafka.pid"
        if [ -e "$file" ] && grep -q kafka.Kafka "/proc/$(cat "$file")/cmdline"; then exit 0; fi
        setsid \(run) run "$MUSTER_DATA.properties" "$MUSTER_DATA" --no-initial-controllers \\
            >>"$MUSTER_DATA/muster-kafka.txt" 2>&1 </dev/null &
        echo $! >"$file"

        """
    }

    static let stopMember = """
        #!/bin/sh
        # Stops the controller, and waits for its end.
        set -eu
        file="$MUSTER_DATA/muster-kafka.pid"
        if [ -e "$file" ]; then
            id=$(cat "$file")
            kill "$id" 2>/dev/null || true
            while grep -q . "/proc/$id/cmdline" 2>/dev/null; do sleep 0.1; done
            rm "$file"
        fi

        """
}
