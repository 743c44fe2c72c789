package import MusterAPI
package import MusterCommandLine
import MusterLogChoice
import MusterModel
import MusterWire

/// A command of the program, not one that a manager issues to agents.
package typealias Command = MusterCommandLine.Command

/// All commands of `muster`.
package enum Table {
    /// The program as parser, help, completion, manual and reference know it.
    package static let program: Program = Program(
        "muster", "manages the membership of clustered services and explains its decisions",
        version: Release.version, libraries: [LogChoice.kafkaLibrary],
        discussion: """
            Nodes and services publish facts, such as starts, stops and the state of their groups. \
            A manager derives the membership from these facts. It issues commands to add, \
            synchronise, promote and remove members. It issues no command without a proof that the \
            cluster keeps its quorum. All decisions are recorded in one log, the journal. Commands \
            can explain, replay and verify them.
            """,
        examples: [
            .init("status", "show the health of all clusters"), .init("nodes", "list the nodes"),
        ],
        options: [
            CommonOptions.log, CommonOptions.credential, CommonOptions.kafka,
            CommonOptions.kafkaProperties,
        ],
        sections: [
            .init(
                "Run",
                [
                    DevCommand.command, CompanionProgram.demoCommand, ManagerCommand.command,
                    AgentCheck.command, RunCommand.command, SetupCommands.command,
                    ServeCommand.command,
                    TokenCommands.command,
                    CompanionProgram.simulateCommand,
                ]),
            .init(
                "Show the current state",
                [
                    StatusCommand.command, ListCommands.clusters, ListCommands.nodes,
                    NodeCommand.command, ListCommands.groups, PlacementCommand.command,
                    ListCommands.changes, ListCommands.removals, ListCommands.proposals,
                    ListCommands.commands, PolicyCommand.command,
                    ManagersCommand.command, FollowCommand.command, WatchCommand.command,
                    WaitCommand.command,
                ]),
            .init(
                "Examine the history",
                [
                    MembersCommand.command, ReadinessCommand.command, LogCommand.command,
                    WhyCommand.command,
                    AtCommand.command, DiffCommand.command,
                    ReplayCommand.command, VerifyCommand.command, BacktestCommand.command,
                ]),
            .init("Publish events", [PublishCommands.command, SchemasCommand.command]),
            .init("Request changes", RequestCommands.all + [UpgradeCommand.command]),
            .init(
                "Check and repair",
                [
                    DoctorCommand.command, QuarantineCommands.command, TopicCommands.command,
                    BackupCommands.backup, BackupCommands.restore,
                    RebaseCommand.command,
                ]),
        ],
        mostUsed: [
            "status", "nodes", "groups", "members", "why", "log", "configure", "add", "remove",
            "hold",
        ], foreignCommands: ForeignCommands.all, glossary: Glossary.terms())

    /// The commands that the HTTP API offers.
    package static let api: APICommands = .init(
        among: program.commands, requests: RequestCommands.all)
}
