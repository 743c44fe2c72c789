import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterViews

/// The command `upgrade`: restarts nodes one after another.
enum UpgradeCommand {
    static let command = Command(
        "upgrade", "restart nodes one after another, for example with a new version",
        discussion: """
            For each node, Muster gets a permit to stop it, and runs PROGRAM. It then waits until \
            the node has restarted, has caught up, and has stayed healthy for --settle. A shutdown \
            that systemd has scheduled is waited for, too. The next node follows only if `muster \
            status` shows no problem. Without NODE, the command upgrades all members, leaders last.

            PROGRAM gets the name of the node in MUSTER_NODE, its cluster in MUSTER_CLUSTER and \
            its address in MUSTER_ADDRESS. It must end with exit code 0 after the restart. It may \
            run again for the node at which this command has stopped.

            The command ends with exit code 6 at the first problem. When the problem is solved, \
            repeat the same command. It continues where it stopped, because --id identifies the \
            upgraded nodes. If a run with the same --id is not known to have ended, the later run ends with 6.
            """,
        examples: [
            .init("upgrade --id v3.5 --run ./restart-node", "upgrade the whole cluster"),
            .init("upgrade --id kernel --run ./reboot-node --reboots", "wait for each reboot"),
            .init("upgrade n3 --id v3.5 --run ./restart-node", "upgrade one node"),
            .init(
                "upgrade --id v3.5 --run ./restart-node --dry-run",
                "show the order of the nodes, and what would be refused"),
        ],
        arguments: [CommonOptions.anyNodes],
        options: [
            CommonOptions.cluster,
            CommandOption("id", value: "ID", .text, "the name of the upgrade, for example v3.5"),
            CommandOption(
                "run", value: "PROGRAM", .file, "the program that stops and starts a node"),
            RequestOptions.settle, RequestOptions.reboots, CommonOptions.principal,
            RequestOptions.protected, RequestOptions.riskGroup,
            CommandOption(
                flag: "no-restart",
                summary: "the work need not restart the server, such as a defragmentation"),
            CommandOption(
                "timeout", value: "TIME", .duration,
                "the time limit for the work on one node, and again for its return; at most 24h",
                default: "30m"),
            CommandOption(
                flag: "dry-run",
                summary: "show the remaining nodes and their refusals, and restart none"),
        ],
        exitCodes: [.notFound, .conflict, .notPermitted, .interrupted, .terminated],
        result: .page(UpgradeResult.self, rows: "nodes", name: "node")
    ) { call in
        guard let id: RequestID = try call.name(option: "id") else {
            throw CommandError.usage(
                "--id is missing", advice: "name this upgrade, for example --id v3.5")
        }
        // A dry run also says if the program cannot be used.
        let program = try call.text("run").map { try UpgradeProgram($0) }
        let isDry = call.flag("dry-run")
        if program == nil, !isDry {
            throw CommandError.usage(
                "--run is missing", advice: "name the program that stops and starts a node")
        }
        let limits = NodeRestart.Limits(
            step: call.duration("timeout") ?? .seconds(1800),
            settling: try RequestOptions.settling(call),
            needsBoot: call.flag(RequestOptions.reboots.name),
            needsRestart: !call.flag("no-restart"))
        let journal = UpgradeJournal(
            call: call, id: id, principal: try RequestOptions.principal(call))
        if let ended = call.context.environment[Tether.variable]?.split(separator: "/"),
            ended.count == 2
        {
            try await journal.recordEnd(
                of: try call.name(String(ended[1]), "permit"),
                on: try call.name(String(ended[0]), "node"))
            return .ok
        }
        let upgrade = ClusterUpgrade(
            journal: journal, program: isDry ? nil : program, limits: limits)
        let rows = try await upgrade.run(RequestCommands.nodes(call))
        let result = UpgradeResult(id: id, nodes: rows)
        try call.show(result)
        return result.hasFailed ? .conflict : .ok
    }
}

private struct UpgradeResult: ResultObject {
    let id: RequestID
    let nodes: [NodeUpgrade]

    var hasFailed: Bool { nodes.contains { $0.outcome == .failed } }

    static let form = ResultForm<UpgradeResult>([
        .init("upgrade", "the name of the upgrade", .hidden) { $0.id },
        .init("isDone", "whether every node is upgraded", .hidden) { result in
            result.nodes.allSatisfy { $0.outcome == .done }
        },
        .init(
            "nodes", "the nodes, in the order of the upgrade",
            .table(nil, empty: "the cluster has no members")
        ) { $0.nodes },
        .init("next", "how to continue after a problem", .lines) {
            $0.hasFailed
                ? "solve the problem and repeat the same command; it continues with this node" : nil
        },
    ])
}

struct NodeUpgrade: ResultObject {
    enum Outcome: String, CaseIterable, ResultConvertible {
        case done
        case failed
        /// Not started yet.
        case waiting
    }

    let node: NodeID
    let outcome: Outcome
    let sentence: String

    static func notStarted(_ node: NodeID) -> NodeUpgrade {
        NodeUpgrade(node: node, outcome: .waiting, sentence: "is not started yet")
    }

    static let form = ResultForm<NodeUpgrade>([
        .init("node", "the node's name") { $0.node },
        .init(
            "outcome", "the state of the upgrade of this node",
            tones: ["done": .good, "failed": .bad]
        ) { $0.outcome },
        .init("sentence", "details about the state", title: "details") { $0.sentence },
    ])
}
