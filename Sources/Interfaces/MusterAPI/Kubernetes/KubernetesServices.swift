import MusterAgent
package import MusterCommandLine
import MusterGateway
import MusterHTTP
import MusterModel
import MusterReading
package import MusterRuntime

/// The gate for pods and the declared size, in a manager or in `muster serve`.
package enum KubernetesServices {
    /// All are settings.
    package static let options: [CommandOption] = [
        CommandOption(
            "gate", value: "HOST:PORT", .text,
            "answer Kubernetes' admission reviews for pods at this address, with --listen-certificate"
        ),
        CommandOption(
            "gate-cluster", value: "NAME", .text,
            "the cluster in the label muster/cluster of these pods"),
        CommandOption(
            "gate-secret", value: "FILE", .file,
            "the file with the SECRET in the webhook's path, /admit/SECRET"),
        CommandOption(
            "gate-hold", value: "TIME", .duration, "the longest hold of a pod that may stop",
            default: "15m"),
        CommandOption(
            "gate-account", value: "FOLDER", .directory, "the files of the pod's service account",
            default: "/var/run/secrets/kubernetes.io/serviceaccount"),
        CommandOption(
            "gate-set", value: "NAME", .text,
            "the StatefulSet whose replicas are the size of the cluster; the ConfigMap of this name gets the cluster's id"
        ),
        CommandOption(
            "gate-policy", value: "NAME=VALUE", .text,
            "with --gate-set: an option of `configure`, applied at each start", repeats: true),
    ].map(\.asSetting)

    /// Whether the options ask for the gate, which sends requests.
    package static func isWanted(_ call: Invocation) -> Bool { call.text("gate") != nil }

    /// Starts to listen, and returns the services; none without `--gate`. The caller runs the log.
    package static func services(_ call: Invocation, _ log: SharedLog) throws -> [Service] {
        guard var settings = try ListenOptions.settings(call, option: "gate") else {
            if call.text("gate-set") != nil { throw CommandError.usage("--gate-set needs --gate") }
            return []
        }
        guard settings.security != nil, let path = call.text("gate-secret"),
            let name = call.text("gate-cluster")
        else {
            throw CommandError.usage(
                "--gate needs --listen-certificate, --gate-cluster and --gate-secret")
        }
        let (api, secret, id): (KubernetesAPI, String, ClusterID)
        do {
            api = try KubernetesAPI(
                environment: call.context.environment, account: call.text("gate-account") ?? "")
            secret = try KubernetesAPI.line(of: path)
            id = try ClusterID(name)
        } catch {
            throw CommandError.usage("the gate cannot start: \(String(describing: error))")
        }
        guard secret.utf8.count >= 16 else {
            throw CommandError.usage(
                "\(path) needs at least 16 characters", advice: "use `openssl rand -hex 32`")
        }
        let cluster = ClusterCommands(id: id, program: call.program, log: log)
        let policy = call.texts("gate-policy").map { "--" + $0 }
        let size = call.text("gate-set").map {
            DeclaredSize(of: $0, api, cluster, policy: policy, logger: call.logger)
        }
        let gate = PodGate(
            api: api, cluster: cluster, size: size, secret: Grant.hash(of: secret),
            holdLimit: call.duration("gate-hold") ?? Interval.lengthDefault, logger: call.logger)
        settings.bodyMax = PodGate.bodyMax
        let server = try HTTPServer.start(settings, option: "gate", gate.reply)
        let sizing = size.map { size in [Service("size") { await size.run() }] } ?? []
        return [Service("gate") { await server.run() }] + sizing
    }
}
