import Glibc
import MusterCommandLine
import MusterDemoCommand
import MusterModel
import MusterRuntime
import Synchronization

/// The machines of `muster demo rabbitmq`, each with a broker and an agent.
final class RabbitServers: Sendable {
    /// The number of machines. All parts together use fewer.
    private static let count = RabbitPart.machinesMax

    let processes: DemoProcesses
    private let port: Int
    private let run: String
    private let hooks: String
    private let state = Mutex(State())

    private struct State {
        /// The numbers of machines that were not started yet.
        var unused = 1...RabbitServers.count
        /// The machines that were started and not given up.
        var inUse: [NodeID] = []
    }

    /// - Parameter programs: the folder with RabbitMQ's programs.
    init(_ processes: DemoProcesses, port: Int, programs: String) throws(CommandError) {
        self.processes = processes
        self.port = port
        run = processes.folder + "/rabbitmq"
        try processes.context.write(
            RabbitHooks.run(programs, folder: processes.folder, port: port), to: run)
        chmod(run, 0o755)
        let quoted = ShellWords.quoted(run)
        hooks = try processes.writeHooks([
            "startMember": RabbitHooks.startMember(quoted), "stopMember": RabbitHooks.stopMember,
        ])
        let cookie = (0..<32).map { _ in String(Int.random(in: 0..<16), radix: 16) }.joined()
        try processes.context.write(cookie, to: self.cookie)
        // Erlang refuses a cookie that others can read.
        chmod(self.cookie, 0o400)
    }

    /// The folder with RabbitMQ's programs. Those of Debian that are on the PATH run as another user,
    /// and belong to a folder whose programs do not.
    static func programs(_ environment: [String: String]) throws(CommandError) -> String {
        var environment = environment
        // Servers are there, but not on the PATH of every user.
        environment["PATH", default: "/usr/bin:/bin"] += ":/usr/sbin"
        let program = try RealPath.of(
            program: "rabbitmq-server", package: "rabbitmq-server", environment)
        return String(program[..<(program.lastIndex(of: "/") ?? program.endIndex)])
    }

    // MARK: Places

    private var cookie: String { processes.folder + "/.erlang.cookie" }

    /// The folder that stands for the disk of a machine.
    private func data(_ node: NodeID) -> String {
        processes.folder + "/" + node.text.prefix { $0 != "@" }
    }

    private func port(of node: NodeID) -> Int {
        let number = node.text.dropFirst().prefix { $0 != "@" }
        return port + 3 * (Int(number) ?? 0) - 2
    }

    /// The management API of a broker.
    private func url(_ node: NodeID) -> String { "http://127.0.0.1:\(port(of: node) + 1)" }

    /// The brokers that were not given up.
    var urls: [String] { state.withLock { $0.inUse }.map(url) }

    /// A machine that was not used yet.
    func next() throws(CommandError) -> NodeID {
        let number = state.withLock { state -> Int? in
            guard let first = state.unused.first, first < Self.count else { return nil }
            state.unused = first + 1...Self.count
            return first
        }
        guard let number else { throw CommandError(.failed, "there are no more machines") }
        return NodeID(unchecked: "r\(number)@localhost")
    }

    // MARK: Processes

    func server(_ node: NodeID) -> DemoProcess {
        processes.process(data(node) + "/muster-rabbitmq")
    }
    func agent(_ node: NodeID) -> DemoProcess { processes.process(data(node) + "/muster-agent") }

    private var names: DemoProcess {
        DemoProcess(
            path: processes.folder + "/names", mark: "\(port)", context: processes.context)
    }

    private var tool: DemoProcess { processes.process(processes.folder + "/tool") }

    /// Starts the first brokers of a new cluster.
    func found(_ nodes: [NodeID]) throws(CommandError) {
        // A broker would start it too, and leave it behind.
        try processes.start(names, [run, "epmd", processes.folder, "-port", "\(port)"])
        for node in nodes {
            try prepare(node, beside: nodes)
            try start(node)
        }
    }

    /// Creates the empty disk of a machine and the settings of its broker, and starts its agent.
    func begin(_ node: NodeID) throws(CommandError) {
        try prepare(node, beside: state.withLock { $0.inUse })
        try startAgent(node)
    }

    /// - Parameter others: the brokers whose cluster a broker with an empty disk joins.
    private func prepare(_ node: NodeID, beside others: [NodeID]) throws(CommandError) {
        let folder = data(node)
        try processes.make(folder)
        let members = others.contains(node) ? others : others + [node]
        let settings =
            [
                "listeners.tcp.1 = 127.0.0.1:\(port(of: node))",
                "management.tcp.ip = 127.0.0.1", "management.tcp.port = \(port(of: node) + 1)",
            ]
            + members.enumerated().map { place, member in
                "cluster_formation.classic_config.nodes.\(place + 1) = \(member)"
            }
        try processes.context.write(
            settings.map { $0 + "\n" }.joined(), to: folder + "-settings.conf")
        try processes.context.write(
            "RABBITMQ_NODENAME=\(node)\nRABBITMQ_DIST_PORT=\(port(of: node) + 2)\n",
            to: folder + "-settings.sh")
        state.withLock { state in
            if !state.inUse.contains(node) { state.inUse.append(node) }
        }
    }

    /// Starts a broker.
    func start(_ node: NodeID) throws(CommandError) {
        // Its output shows when it has started.
        unlink(server(node).path + ".txt")
        try processes.start(server(node), [run, "rabbitmq-server", data(node)])
    }

    /// Whether the broker has started completely.
    func isStarted(_ node: NodeID) -> Bool {
        guard server(node).id != nil,
            let output = try? processes.context.readFile(server(node).path + ".txt")
        else { return false }
        return String(decoding: output, as: UTF8.self).contains(" completed with ")
    }

    func startAgent(_ node: NodeID) throws(CommandError) {
        try processes.startMuster(
            agent(node),
            [
                "agent", "--cluster", RabbitStory.cluster.text, "--node", node.text,
                "--data", data(node), "--hooks", hooks, "--rabbitmq", node.text,
                "--rabbitmq-cookie", cookie, "--beat-every", "500ms", "--observe-every", "1s",
                "--log-level", "info",
            ])
    }

    func lose(_ node: NodeID) {
        server(node).signal(SIGKILL)
        agent(node).signal(SIGKILL)
    }

    /// Stops using a machine that does not return.
    func giveUp(_ node: NodeID) { state.withLock { $0.inUse.removeAll { $0 == node } } }

    /// Replaces the disk of a machine by an empty one.
    func takeDisk(_ node: NodeID) throws(CommandError) { try processes.takeDisk(data(node)) }

    /// Runs one of RabbitMQ's tools, like an operator who does not use Muster.
    func control(_ node: NodeID, _ words: [String]) throws(CommandError) -> DemoProcess {
        try processes.start(tool, [run, words[0], data(node)] + words.dropFirst())
        return tool
    }

    /// Ends all processes of the demonstration.
    func endAll() {
        let nodes = (1...Self.count).map { NodeID(unchecked: "r\($0)@localhost") }
        processes.endAll(nodes.flatMap { [server($0), agent($0)] } + [tool, names])
    }
}

/// The shell programs that run RabbitMQ in the demonstration.
private enum RabbitHooks {
    /// `rabbitmq PROGRAM DISK [ARGUMENT...]`
    static func run(_ programs: String, folder: String, port: Int) -> String {
        """
        #!/bin/sh
        # Runs a program of RabbitMQ for the broker with this disk.
        set -eu
        program=$1 disk=$2
        shift 2
        # Everything listens only on this machine.
        export ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT=\(port)
        only_here='-kernel inet_dist_use_interface {127,0,0,1}'
        if [ "$program" = epmd ]; then
            PATH=\(ShellWords.quoted(programs)):$PATH
            exec epmd "$@"
        fi
        export HOME=\(ShellWords.quoted(folder)) LANG=C.UTF-8
        set -a
        . "$disk-settings.sh"
        # Not the settings of an installed broker.
        RABBITMQ_CONF_ENV_FILE="$disk-settings.sh" RABBITMQ_CONFIG_FILE="$disk-settings.conf"
        RABBITMQ_ADVANCED_CONFIG_FILE="$disk-advanced.config"
        RABBITMQ_ENABLED_PLUGINS_FILE="$disk-plugins"
        RABBITMQ_MNESIA_BASE="$disk" RABBITMQ_LOG_BASE="$disk-log"
        RABBITMQ_PID_FILE="$disk-pid" ERL_CRASH_DUMP="$disk-crash.dump"
        waiting="+sbwt none +sbwtdcpu none +sbwtdio none"
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="$only_here +S 2:2 $waiting"
        RABBITMQ_CTL_ERL_ARGS=$only_here
        # The shell program becomes the broker, so the process id stays the same.
        RUNNING_UNDER_SYSTEMD=true
        set +a
        echo '[rabbitmq_management].' >"$disk-plugins"
        exec \(ShellWords.quoted(programs))/"$program" "$@"

        """
    }

    /// The process id of the broker on the node's disk, in the variable `id`; empty if it does not run.
    private static let findBroker = """
        file="$MUSTER_DATA/muster-rabbitmq.pid"
        id=$(cat "$file" 2>/dev/null || true)
        grep -qs "$MUSTER_DATA-settings" "/proc/$id/environ" || id=
        """

    /// - Parameter run: the quoted path of the program above.
    static func startMember(_ run: String) -> String {
        """
        #!/bin/sh
        # Starts the node's broker in a new session, so that it survives the agent, which waits
        # until the broker answers.
        set -eu
        \(findBroker)
        if [ -z "$id" ]; then
            setsid \(run) rabbitmq-server "$MUSTER_DATA" \
                >"$MUSTER_DATA/muster-rabbitmq.txt" 2>&1 </dev/null &
            echo $! >"$file"
        fi

        """
    }

    static let stopMember = """
        #!/bin/sh
        # Stops the broker, and waits for its end.
        set -eu
        \(findBroker)
        if [ -n "$id" ]; then
            kill "$id"
            while grep -q . "/proc/$id/cmdline" 2>/dev/null; do sleep 0.1; done
        fi

        """
}
