import Glibc
import MusterAPI
import MusterAgent
import MusterCommandLine
import MusterEtcd
import MusterLog
import MusterModel
import MusterRuntime

/// `muster agent --etcd-run`: the process becomes a `Keeper`, and runs the same command as its child.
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

    /// Has the process id of the keeper in its child.
    private static let keeperVariable = "_MUSTER_KEEPER"

    /// Runs the keeper until it is stopped, unless this process is an agent.
    ///
    /// It reads only the options that the server needs. A mistake in others stops only the agent.
    static func keep(_ call: Invocation, node: NodeID?, data: String) async throws -> ExitCode? {
        var environment = call.context.environment
        guard let path = call.text(program.name), let node, environment[keeperVariable] == nil
        else {
            return nil
        }
        guard access(path, X_OK) == 0 else {
            throw CommandError.usage(
                "\(path) cannot be run", advice: "give --etcd-run the path of etcd")
        }
        let places = try EtcdEngine.places(call)
        environment["NOTIFY_SOCKET"] = nil
        let keeper: Keeper
        do throws(LocalProblem) {
            let server = try KeptEtcd(
                program: path, node: node, data: data, options: places, environment: environment)
            environment[keeperVariable] = "\(getpid())"
            let words = [try LocalFile.resolve("/proc/self/exe")] + call.context.words
            keeper = Keeper(
                server, agent: Keeper.Launch(words, environment: environment),
                orders: KeeperOrders(in: data), leaves: call.flag("leave"), logger: call.logger)
        } catch {
            throw CommandError.usage("\(error.description)")
        }
        call.supervisor?.tell(.ready)
        await BlockingThread.run {
            var keeper = keeper
            keeper.run()
        }
        return .ok
    }

    /// What runs beside the agent of a keeper.
    static func services(
        _ call: Invocation, _ options: EtcdOptions, of node: NodeID, data: String,
        _ roster: RosterReader
    ) throws -> [Service] {
        let founders: [NodeID] = try call.texts(founder.name).map { try call.name($0, "founder") }
        guard let keeper = call.context.environment[keeperVariable] else {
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
