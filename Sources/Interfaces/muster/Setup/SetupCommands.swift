import Glibc
import MusterAgent
import MusterCommandLine
import MusterModel
import MusterReading
import MusterRemote
import MusterRuntime

/// The commands `setup`: they make an agent a service of systemd.
///
/// What they find in a running server goes into the agent's settings, because the agent needs it
/// most when that server is down. The agent proves these settings like any that a person has written.
enum SetupCommands {
    static let command = Command(
        "setup", "set up and start the agent of this machine's server under systemd",
        commands: [EtcdSetup.command, RabbitSetup.command])

    static let exitCodes: [ExitCode] = [.notFound, .conflict, .notPermitted]

    /// The options for every engine, with these options of `agent`.
    static func options(ofAgent names: [String]) -> [CommandOption] {
        let wanted = ["cluster", "data", "zone"] + names
        return AgentCommand.command.options.filter { wanted.contains($0.name) } + [
            CommandOption(flag: "dry-run", summary: "show what is found, and change nothing"),
            CommandOption(flag: "overwrite", summary: "replace files that have other content"),
        ]
    }

    /// The agent's settings: those that are given, and otherwise those that were found.
    static func settings(_ call: Invocation, found: [String: String]) throws -> [String: String] {
        var settings = found
        let options = call.command.options + [CommonOptions.log, CommonOptions.credential]
        // The agent takes the node from the name of its unit.
        for option in options where option.isSetting && option.name != "node" {
            let given = call.texts(option.name)
            if !given.isEmpty { settings[option.name] = given.joined(separator: ",") }
            let isPath = option.kind == .file || option.kind == .directory
            if isPath, let path = settings[option.name], !path.hasPrefix("/") {
                throw CommandError.usage("--\(option.name) needs an absolute path, not \(path)")
            }
        }
        return settings
    }

    /// Installs a plan, if the log accepts its node.
    static func run(_ call: Invocation, plan makePlan: () async throws -> AgentPlan) async throws
        -> ExitCode
    {
        guard let cluster: ClusterID = try call.name(option: "cluster") else {
            throw CommandError.usage("--cluster is missing", advice: "name the node's cluster")
        }
        guard geteuid() == 0 else {
            throw CommandError(.notPermitted, "only root can set an agent up", advice: "use sudo")
        }
        do {
            try checkThatServiceFindsLog(call)
            let plan = try await makePlan()
            let node: NodeID = try call.name(plan.node, "node")
            try await call.withExistingLog { log in
                try await AgentCommand.check(log, isFor: .node, node, of: cluster, call)
            }
            let installer = AgentInstaller(plan: plan, call: call)
            if call.flag("dry-run") {
                try installer.describe()
                return .ok
            }
            if !call.flag("overwrite") { try installer.checkThatNothingIsOverwritten() }
            try await installer.install()
            return .ok
        } catch let problem as LocalProblem {
            throw CommandError(problem, "the agent cannot be set up")
        }
    }

    /// A service has neither the folder, nor the variables, nor the home of this command.
    private static func checkThatServiceFindsLog(_ call: Invocation) throws {
        if call.configuration[CommonOptions.log.name].origin == .builtIn {
            throw CommandError.usage("--log is missing", advice: "name the log of the manager")
        }
        if let path = call.text(CommonOptions.credential.name),
            try !LocalFile.resolve(path).hasPrefix(AgentPlan.settings + "/")
        {
            throw CommandError.usage(
                "the agent's credential must be in \(AgentPlan.settings)",
                advice: "move \(path) there")
        }
        let shared = AgentPlan.settings + "/muster.yaml"
        for option in [CommonOptions.kafka, CommonOptions.kafkaProperties] {
            switch call.configuration[option.name].origin {
            case .unset, .builtIn, .file(shared, _): break
            case .line, .environment, .file:
                throw CommandError.usage(
                    "the agent would not get the properties of --\(option.name)",
                    advice: "set them in \(shared)")
            }
        }
    }
}
