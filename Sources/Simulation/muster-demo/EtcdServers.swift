import Glibc
import MusterAgent
import MusterCommandLine
import MusterDemoCommand
import MusterFleet
import MusterHTTP
import MusterModel
import MusterRuntime
import Synchronization

/// The machines of `muster demo etcd`, each with an etcd server and an agent.
final class EtcdServers: Sendable {
    /// The names of the machines. All parts together use fewer.
    static let names = (1...EtcdPart.machinesMax).map { "e\($0)" }
    let processes: DemoProcesses
    private let port: Int
    private let programs: DemoPrograms
    private let hooks: String
    private let state = Mutex(State())

    private struct State {
        /// The names of machines that were not started yet.
        var unused = EtcdServers.names[...]
        /// The machines that were started and not given up.
        var inUse: [String] = []
    }

    init(
        _ processes: DemoProcesses, port: Int, _ programs: DemoPrograms
    ) throws(CommandError) {
        self.processes = processes
        self.port = port
        self.programs = programs
        hooks = try processes.writeHooks([
            "startMember": EtcdHooks.startMember(programs.etcd), "stopMember": EtcdHooks.stopMember,
        ])
    }

    // MARK: Places

    private func data(_ name: String) -> String { processes.folder + "/" + name }
    func client(_ name: String) -> String { "http://127.0.0.1:\(port(of: name))" }

    func peer(_ name: String) -> String { "http://127.0.0.1:\(port(of: name) + 1)" }

    private func port(of name: String) -> Int {
        port + 2 * (Self.names.firstIndex(of: name) ?? 0)
    }

    /// The client URLs of the machines that were not given up.
    var clients: [String] { state.withLock { $0.inUse }.map(client) }

    func next() throws(CommandError) -> String {
        if let name = state.withLock({ $0.unused.popFirst() }) { return name }
        throw CommandError(.failed, "there are no more machines")
    }

    func path(_ file: String, of name: String) -> String { data(name) + "/" + file }

    /// Adds shell commands to the next start of the server by its agent.
    func meet(_ name: String, _ text: String) throws(CommandError) {
        try processes.context.write(text + "\n", to: path(EtcdHooks.meeting, of: name))
    }

    // MARK: Processes

    func server(_ name: String) -> DemoProcess {
        processes.process(path("muster-etcd", of: name))
    }
    func agent(_ name: String) -> DemoProcess {
        processes.process(path("muster-agent", of: name))
    }

    /// Starts the first servers of a new cluster.
    func found(_ names: [String]) throws(CommandError) {
        let members = names.map { "\($0)=\(peer($0))" }.joined(separator: ",")
        for name in names {
            try make(name)
            try startServer(name, among: members, state: "new")
        }
    }

    /// Starts the agent of a new machine, or of one with an empty disk.
    func begin(_ name: String) throws(CommandError) {
        try make(name)
        try startAgent(name)
    }

    private func make(_ name: String) throws(CommandError) {
        try processes.make(data(name))
        state.withLock { state in
            if !state.inUse.contains(name) { state.inUse.append(name) }
        }
    }

    func startAgent(_ name: String) throws(CommandError) {
        let others = Self.names.filter { $0 != name }.flatMap { ["--etcd-other", client($0)] }
        try processes.startMuster(
            agent(name),
            [
                "agent", "--cluster", EtcdStory.cluster.text,
                "--node", name, "--data", data(name), "--hooks", hooks,
                "--etcd", client(name), "--etcd-peer", peer(name), "--beat-every", "500ms",
                "--observe-every", "500ms", "--log-level", "info",
            ] + others)
    }

    /// Starts a server that was a member before.
    func startServer(_ name: String) throws(CommandError) {
        try startServer(name, among: "\(name)=\(peer(name))", state: "existing")
    }

    private func startServer(
        _ name: String, among members: String, state: String
    ) throws(CommandError) {
        let (client, peer) = (client(name), peer(name))
        try processes.start(
            server(name),
            [
                programs.etcd, "--name", name, "--data-dir", path("etcd", of: name),
                "--log-level", "warn", "--listen-client-urls", client,
                "--advertise-client-urls", client, "--listen-peer-urls", peer,
                "--initial-advertise-peer-urls", peer, "--initial-cluster", members,
                "--initial-cluster-state", state,
            ] + EtcdHooks.pace)
    }

    func lose(_ name: String) {
        server(name).signal(SIGKILL)
        agent(name).signal(SIGKILL)
    }

    /// Stops using a machine that does not return.
    func giveUp(_ name: String) { state.withLock { $0.inUse.removeAll { $0 == name } } }

    /// Replaces the disk of a machine by an empty one.
    func takeDisk(_ name: String) throws(CommandError) { try processes.takeDisk(data(name)) }

    /// Runs etcdctl, like an operator who does not use Muster.
    ///
    /// - Returns: its process. The list of members shows whether it succeeded.
    func control(_ words: [String]) throws(CommandError) -> DemoProcess {
        let endpoints = clients.joined(separator: ",")
        try processes.start(
            control, [try programs.etcdctl(), "--endpoints", endpoints, Self.patience] + words,
            ["ETCDCTL_API": "3"])
        return control
    }

    private static let patience = "--command-timeout=5s"

    private var control: DemoProcess {
        DemoProcess(
            path: processes.folder + "/muster-etcdctl", mark: Self.patience,
            context: processes.context)
    }

    /// Ends all processes of the demonstration.
    func endAll() {
        processes.endAll([control] + Self.names.flatMap { [server($0), agent($0)] })
    }
}

/// The programs by which the agents of the demonstration start and stop their servers.
enum EtcdHooks {
    /// A file with shell commands that the next start of a server runs once.
    static let meeting = "muster-meeting"
    /// An election takes less than a second.
    static let pace = ["--heartbeat-interval", "50", "--election-timeout", "500"]

    static func startMember(_ etcd: String) -> String {
        """
        #!/bin/sh
        # Starts the node's etcd in a new session, so that it survives the agent.
        set -eu
        # Runs additional commands of the demonstration once, if there are any.
        meeting="$MUSTER_DATA/\(meeting)"
        if mv "$meeting" "$meeting.met" 2>/dev/null; then . "$meeting.met"; fi
        setsid \(ShellWords.quoted(etcd)) --name "$MUSTER_ETCD_NAME" \\
            --data-dir "$MUSTER_DATA/etcd" --log-level warn \\
            --listen-client-urls "$MUSTER_ETCD_CLIENT_URL" \\
            --advertise-client-urls "$MUSTER_ETCD_CLIENT_URL" \\
            --listen-peer-urls "$MUSTER_ETCD_PEER_URL" \\
            --initial-advertise-peer-urls "$MUSTER_ETCD_PEER_URL" \\
            --initial-cluster "$MUSTER_ETCD_INITIAL_CLUSTER" \\
            --initial-cluster-state existing \(pace.joined(separator: " ")) \\
            >>"$MUSTER_DATA/muster-etcd.txt" 2>&1 </dev/null &
        echo $! >"$MUSTER_DATA/muster-etcd.pid"

        """
    }

    static let stopMember = """
        #!/bin/sh
        set -eu
        if [ -e "$MUSTER_DATA/muster-etcd.pid" ]; then
            kill "$(cat "$MUSTER_DATA/muster-etcd.pid")" 2>/dev/null || true
            rm "$MUSTER_DATA/muster-etcd.pid"
        fi

        """
}
