import MusterAgent
import MusterCommandLine
import MusterModel
import MusterRabbit
import MusterRuntime

/// The command `setup rabbitmq`.
enum RabbitSetup {
    static let command = Command(
        "rabbitmq", "set up and start the agent of a RabbitMQ broker",
        discussion: """
            Finds the name, the data directory and the user of the broker that runs on this \
            machine. If the log answers, the command writes the agent's settings, gives the file of \
            --credential to the broker's user, and starts the unit muster-agent@NODE. It does not \
            restart the broker.

            If the broker runs as the unit rabbitmq-server, the agent gets hooks that start and stop \
            it. That unit then starts on an empty disk only when the agent allows it.
            """,
        examples: [
            .init(
                "setup rabbitmq -c mq --log kafka://broker:9092/muster",
                "start an agent beside the running broker")
        ],
        options: SetupCommands.options(ofAgent: [
            "rabbitmq-cookie", "rabbitmq-port", "rabbitmq-tls",
        ]),
        exitCodes: SetupCommands.exitCodes
    ) { call in
        try await SetupCommands.run(call) { try plan(call) }
    }

    private static let unit = "rabbitmq-server.service"

    private static func plan(_ call: Invocation) throws -> AgentPlan {
        let brokers = ServerProcess.all(named: "beam.smp").compactMap { server in
            identity(of: server).map { (server, folder: $0.folder) }
        }
        guard
            let (server, folder) = try ServerProcess.choose(
                among: brokers, data: call.text("data")),
            let name = identity(of: server)?.name
        else {
            throw CommandError(
                .notFound, "no broker runs on this machine", advice: "start it first")
        }
        let disk = try RabbitDisk(
            data: call.text("data") ?? folder, of: try call.name(name, "broker", as: NodeID.self),
            settings: RabbitSettings(environment: [:]))
        var plan = try AgentPlan(
            node: name, account: try server.account(), folder: disk.folder,
            options: try SetupCommands.settings(call, found: ["rabbitmq": name, "data": folder]))
        if server.belongs(toUnit: unit), plan.account.name == "rabbitmq" {
            try addHooks(to: &plan)
        } else {
            call.output.note("the agent gets no hooks: they need \(unit) with the user rabbitmq")
        }
        return plan
    }

    /// Each broker has files open in `FOLDER/coordination/NAME@HOST`. Nil for other Erlang programs.
    private static func identity(of server: ServerProcess) -> (folder: String, name: String)? {
        for path in server.openFiles {
            guard let middle = path.ranges(of: "/coordination/").last else { continue }
            let name = path[middle.upperBound...].prefix { $0 != "/" }
            if name.contains("@") { return (String(path[..<middle.lowerBound]), String(name)) }
        }
        return nil
    }

    private static func addHooks(to plan: inout AgentPlan) throws {
        let shipped = AgentPlan.shippedHooks + "/rabbitmq"
        plan.options["hooks"] = shipped
        try plan.copy("\(shipped)/mayStart", into: "\(AgentPlan.settings)/hooks", mode: 0o755)
        try plan.copy("\(shipped)/muster.conf", into: "\(AgentPlan.units)/\(unit).d")
        try plan.copy(rule: "\(shipped)/muster-rabbitmq.rules")
    }
}
