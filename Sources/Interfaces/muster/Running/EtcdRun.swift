import Glibc
import MusterAPI
import MusterAgent
import MusterCommandLine
import MusterEtcd
import MusterLog
import MusterModel
import MusterRuntime

/// `muster agent --etcd-run`: its options, and what the agent does as the child of an `EtcdKeeper`.
enum EtcdRun {
    static let program = CommandOption(
        "etcd-run", value: "PROGRAM", .file,
        "the etcd that the agent runs itself, without hooks; it reads its variables ETCD_…")
    private static let founder = CommandOption(
        "etcd-founder", value: "NODE", .text,
        "with --etcd-run: a node of a new cluster, which the first one forms when all are empty",
        repeats: true)
    private static let formed = CommandOption(
        "etcd-formed", value: "ID", .text,
        "the id of the cluster, once it exists; then none is formed, even if the log and all disks are lost"
    )
    static let options = [program, founder, formed]

    /// Runs the keeper until it is stopped, unless this process is an agent.
    static func keep(_ call: Invocation, data: String) async throws -> ExitCode? {
        let environment = call.context.environment
        if environment[EtcdKeeper.processVariable] != nil {
            try check(data, isKeptIn: environment[EtcdKeeper.dataVariable] ?? data)
            return nil
        }
        guard let path = call.text(program.name) else { return nil }
        guard access(path, X_OK) == 0 else {
            throw CommandError.usage(
                "\(path) cannot be run", advice: "give --etcd-run the path of etcd")
        }
        if let name = environment.keys.sorted().first(where: KeptEtcd.isReserved) {
            throw CommandError.usage(
                "\(name) is set, but the agent gives etcd its directory and its members",
                advice: "unset \(name), or run etcd with hooks instead of --etcd-run")
        }
        // The agent's own checks say which of these settings is missing or wrong.
        guard let settings = KeptEtcdSettings(call.text) else { return nil }
        try await EtcdKeeper(call.context, logger: call.logger)
            .run(with: settings, leaves: call.flag("leave"))
        return .ok
    }

    /// An agent in another directory would announce the loss of a disk that its server still uses.
    private static func check(_ data: String, isKeptIn kept: String) throws(CommandError) {
        if data == kept || LocalFile.areSameFolder(data, kept) { return }
        throw .usage(
            "--data is \(data), but the server has its data in \(kept)",
            advice: "correct --data; or stop the agent, move the data away, and start the agent")
    }

    /// Forgets the settings of a server that the agent no longer runs itself.
    static func forgetUnlessKept(_ call: Invocation, node: NodeID, data: String) {
        guard call.text(program.name) == nil else { return }
        KeptEtcdMemory(call.context.environment).forget(node: node.text, data: data)
    }

    /// What runs beside the agent of a keeper.
    static func services(
        _ call: Invocation, _ options: EtcdOptions, of node: NodeID, data: String,
        _ roster: RosterReader
    ) throws -> [Service] {
        let founders: [NodeID] = try call.texts(founder.name).map { try call.name($0, "founder") }
        guard let keeper = call.context.environment[EtcdKeeper.processVariable] else {
            if founders.isEmpty { return [] }
            throw CommandError.usage("--etcd-founder needs --etcd-run")
        }
        let known = call.text(formed.name) ?? ""
        if founders.first == node, !known.isEmpty {
            call.logger.notice("no new cluster is formed: --etcd-formed names \(known)")
        }
        let founds = founders.first == node && known.isEmpty
        let founding = EtcdFounding(founders: founders, data: data, options: options)
        let service = Service("keeper") {
            async let _: Void = founds ? founding.run(roster, logger: call.logger) : ()
            while "\(getppid())" == keeper { try await Task.sleep(for: .milliseconds(500)) }
            // The server still runs, so no stop is announced. The next keeper brings its own agent.
            _exit(1)
        }
        return [service]
    }
}
