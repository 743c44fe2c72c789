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
        CommandOption(
            flag: "gate-budget",
            summary: "with --gate-set: keep the PodDisruptionBudget of that name at the quorum"),
        CommandOption(
            "gate-probe", value: "CONTAINER", .text,
            "the container that is ready only as a voter that has caught up; the gate then also counts ready pods"
        ),
        CommandOption(
            "gate-secrets", value: "NAME", .text,
            "fill the Secrets NAME-access and NAME-agents, and the folder of --access from them"),
        CommandOption(
            "gate-credential", value: "POD=NODE", .text,
            "with --gate-secrets: a pod that gets a credential", repeats: true),
        CommandOption(
            "gate-seed", value: "FILE", .file,
            "with --gate-secrets: the random text from which the credentials follow"),
        CommandOption(
            "gate-authority", value: "FILE", .file,
            "with --gate-secrets: the authority of --listen-certificate"),
        CommandOption(
            "gate-webhooks", value: "NAME", .text,
            "with --gate-secrets: the webhook configuration that gets the gate's path and authority"
        ),
    ].map(\.asSetting)

    /// Whether the options ask for the gate, which sends requests.
    package static func isWanted(_ call: Invocation) -> Bool { call.text("gate") != nil }

    /// With `--gate-secrets`, writes the files that the listeners need.
    package static func prepare(_ call: Invocation) async throws {
        guard let secrets = try secrets(call) else { return }
        do {
            try await secrets.provide()
        } catch {
            let reason = ErrorSentence.of(error)
            throw CommandError(.unreachable, "the secrets cannot be made: \(reason)")
        }
    }

    /// Starts to listen, and returns the services; none without `--gate`. The caller runs the log.
    package static func services(
        _ call: Invocation, _ log: SharedLog, warnings: KubernetesWarnings
    ) throws -> [Service] {
        guard var settings = try ListenOptions.settings(call, option: "gate") else {
            if call.text("gate-set") != nil { throw CommandError.usage("--gate-set needs --gate") }
            return []
        }
        guard settings.security != nil else { throw missingOptions }
        let (api, id) = try place(call)
        let secret = try secret(call)
        let cluster = GuardedCluster(id: id, log: log) {
            [context = call.context] in Timestamp(milliseconds: context.now())
        }
        let policy = DeclaredPolicy(
            options: call.texts("gate-policy").map { .init(assignment: $0) }, program: call.program)
        let size = call.text("gate-set").map {
            DeclaredSize(
                of: $0, api, cluster, policy: policy,
                hasBudget: call.flag("gate-budget"), warnings: warnings)
        }
        let limit = call.duration("gate-hold") ?? Claim.lengthDefault
        let permits = PodPermits(api: api, cluster: cluster, limit: limit, logger: call.logger)
        let reminder = RolloutReminder(api, cluster, logger: call.logger)
        let webhook = PodStopWebhook(
            api: api, cluster: id,
            stops: StopJudge(permits, size: size, container: call.text("gate-probe")),
            reminder: reminder, secret: PodStopWebhook.hash(ofSecret: secret), logger: call.logger)
        settings.bodyMax = PodStopWebhook.bodyMax
        let server = try HTTPServer.start(settings, option: "gate", webhook.reply)
        var services = [
            Service("gate") { await server.run() }, Service("rollouts") { await reminder.run() },
            warnings.service(
                .pods, "the gate cannot watch the pods", every: .seconds(2), permits.look),
        ]
        if let size { services.append(Service("size") { await size.run() }) }
        if let secrets = try secrets(call) {
            // An authority may be renewed, and a tool may replace the objects.
            let failure = "the secrets cannot be handed out"
            services.append(
                warnings.service(.secrets, failure, every: .seconds(15), secrets.provide))
        }
        return services
    }

    private static func secret(_ call: Invocation) throws -> String {
        guard let path = call.text("gate-secret") else { throw missingOptions }
        let secret = try starting { try KubernetesAPI.line(of: path) }
        guard secret.utf8.count >= 16 else {
            throw CommandError.usage(
                "\(path) needs at least 16 characters", advice: "use `openssl rand -hex 32`")
        }
        return secret
    }

    private static func secrets(_ call: Invocation) throws -> ChartSecrets? {
        guard let name = call.text("gate-secrets") else { return nil }
        guard let folder = call.text("access") else {
            throw CommandError.usage("--gate-secrets needs --access")
        }
        let (api, id) = try place(call)
        let nodes = try call.texts("gate-credential").map { pair in
            let parts = pair.split(separator: "=", maxSplits: 1).map(String.init)
            return (parts.first ?? "", try starting { try NodeID(parts.last ?? "") })
        }
        return ChartSecrets(
            name: name, api: api, cluster: id, folder: folder, nodes: nodes,
            seedFile: call.text("gate-seed"), authorityFile: call.text("gate-authority"),
            webhooks: call.text("gate-webhooks"))
    }

    private static func place(_ call: Invocation) throws -> (KubernetesAPI, ClusterID) {
        guard let name = call.text("gate-cluster") else { throw missingOptions }
        return try starting {
            let account = call.text("gate-account") ?? ""
            let api = try KubernetesAPI(environment: call.context.environment, account: account)
            return (api, try ClusterID(name))
        }
    }

    private static var missingOptions: CommandError {
        .usage("--gate needs --listen-certificate, --gate-cluster and --gate-secret")
    }

    private static func starting<Value>(_ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch {
            throw CommandError.usage("the gate cannot start: \(String(describing: error))")
        }
    }
}
