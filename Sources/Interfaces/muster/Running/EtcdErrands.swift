import MusterAgent
import MusterCommandLine
import MusterEtcd
import MusterRuntime

/// What `muster agent` does for its etcd at once and without a log, beside the running agent.
enum EtcdErrands {
    private static let ready = CommandOption(
        flag: "ready",
        summary: "only ask whether the server of --etcd is a voter that has caught up")
    private static let force = CommandOption(
        flag: "force-new-cluster",
        summary: "after a majority is lost for good: restart the server of --etcd-run as the only "
            + "member; no other server may keep its data")
    static let options = [ready, force]

    /// Nil if the options ask for none.
    static func run(_ call: Invocation) async throws -> ExitCode? {
        guard let errand = options.first(where: { call.flag($0.name) }) else { return nil }
        if call.text("etcd") == nil { throw CommandError.usage("--\(errand.name) needs --etcd") }
        let server = try EtcdEngine(call, data: "").server
        if errand.name == force.name {
            try await forceNewCluster(server, call)
        } else if let trouble = await server.whyNotReady() {
            throw CommandError(.unhealthy, "not ready: \(trouble)")
        }
        return .ok
    }

    private static func forceNewCluster(_ server: EtcdOptions, _ call: Invocation) async throws {
        guard let data = call.text("data"), let mark = NodeFolder.mark(in: data),
            !NodeFolder.holdsNoData(data, of: mark, EtcdDisk.engine)
        else { throw CommandError(.conflict, "--data has no data of a member") }
        if let objection = await EtcdForcedStartCheck(server, folder: data).objection() {
            throw CommandError(.conflict, "\(objection), so nothing was changed")
        }
        let outcome = await SupervisorOrders(in: data).with([KeptEtcd.force + "=true"])
            .restartServer()
        guard case .succeeded = outcome else { throw CommandError(.failed, "\(outcome.detail)") }
        call.output.note("etcd is started as the only member; see `muster status`")
    }
}
