import MusterAgent
import MusterCommandLine
import MusterRuntime

/// The command `setup etcd`.
enum EtcdSetup {
    static let command = Command(
        "etcd", "set up and start the agent of an etcd member",
        discussion: """
            Finds the name, the URLs, the data directory, the certificates and the user of the etcd \
            that runs on this machine. Options replace what is found. If the server and the log \
            answer, the command writes the agent's settings, gives the file of --credential to the \
            server's user, and starts the unit muster-agent@NODE. It does not change or restart etcd.

            With --installation, the agent also gets hooks that start etcd as the unit etcd@NODE. A \
            new machine needs that, and --node, --etcd and --etcd-peer. If an enabled etcd.service \
            uses the same data, it no longer starts once Muster has started etcd@NODE.
            """,
        examples: [
            .init(
                "setup etcd -c kv --log https://10.0.0.9:6878 --credential /etc/muster/credential",
                "start an agent beside the running etcd")
        ],
        options: [installation]
            + SetupCommands.options(ofAgent: [
                "node", "etcd", "etcd-peer", "etcd-other", "etcd-advertise", "etcd-listen",
                "etcd-user", "etcd-password-file", "tls-authority", "tls-certificate", "tls-key",
            ]),
        exitCodes: SetupCommands.exitCodes
    ) { call in
        try await SetupCommands.run(call) { try await plan(call) }
    }

    private static let installation = CommandOption(
        "installation", value: "KIND", .word(EtcdInstallation.allCases.map(\.rawValue)),
        "let the agent start and stop an etcd that is installed in this way")

    private static func plan(_ call: Invocation) async throws -> AgentPlan {
        let kind = call.text(installation.name).flatMap(EtcdInstallation.init)
        let running = try planBesideServer(call)
        guard var plan = try running ?? kind.map({ try planOfNewMachine($0, call) }) else {
            throw CommandError(
                .notFound, "no etcd runs on this machine",
                advice: "start it if it is a member; on a new machine, give --installation")
        }
        try await check(plan, isRunning: running != nil, call)
        try kind?.addHooks(to: &plan, call.context)
        return plan
    }

    /// Nil if no server runs. A server's directory is the one whose database it has open.
    private static func planBesideServer(_ call: Invocation) throws -> AgentPlan? {
        let database = "/member/snap/db"
        let servers = ServerProcess.all(named: "etcd").compactMap { server in
            server.openFiles.first { $0.hasSuffix(database) }
                .map { (server, folder: String($0.dropLast(database.count))) }
        }
        guard
            let (server, folder) = try ServerProcess.choose(among: servers, data: call.text("data"))
        else { return nil }
        let flags = try EtcdFlags(of: server, call.context)
        return try plan(
            of: call.text("node") ?? flags.name, try server.account(),
            data: call.text("data") ?? folder, flags, call)
    }

    private static func planOfNewMachine(_ kind: EtcdInstallation, _ call: Invocation) throws
        -> AgentPlan
    {
        // etcd's settings may be a copy of another member's, so they do not decide these three.
        guard let node = call.text("node"), call.text("etcd") != nil, call.text("etcd-peer") != nil
        else {
            throw CommandError.usage(
                "no etcd runs here, so the set-up needs --node, --etcd and --etcd-peer")
        }
        return try plan(
            of: node, try Account(name: kind.user), data: call.text("data") ?? kind.data,
            try kind.flags(call.context), call)
    }

    private static func plan(
        of node: String, _ account: Account, data: String, _ flags: EtcdFlags, _ call: Invocation
    ) throws -> AgentPlan {
        var options = try SetupCommands.settings(call, found: flags.agentOptions)
        options["data"] = data
        if let missing = ["etcd", "etcd-peer"].first(where: { options[$0] == nil }) {
            throw CommandError.usage(
                "the settings of the running etcd have no URL for --\(missing)",
                advice: "give that option; `etcdctl member list` shows the URLs")
        }
        return try AgentPlan(node: node, account: account, folder: data, options: options)
    }

    /// Lets `agent --ready` check the options, and ask the server with them.
    private static func check(_ plan: AgentPlan, isRunning: Bool, _ call: Invocation) async throws {
        var context = call.context
        context.words = ["agent", "--ready"] + plan.options.map { "--\($0.key)=\($0.value)" }
        do {
            _ = try await call.program.perform(context)
        } catch let error as CommandError where error.exitCode == .unhealthy {
            guard isRunning else { return }
            throw CommandError(
                .conflict, "etcd is \(error.message); nothing was changed",
                advice: "if etcd works, give --etcd, --tls-authority, --tls-certificate, --tls-key "
                    + "or --etcd-user the values that you use with etcdctl")
        }
    }
}
