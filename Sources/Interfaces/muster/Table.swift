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
            Nodes publish events, such as their starts and stops. A manager derives the list of \
            members from them, and issues commands to add, synchronise and remove members. All \
            decisions are recorded in one log, the journal. Commands can explain, replay and \
            verify them. In a Raft cluster, the manager also changes the voters, and issues no \
            command without a proof that each group keeps its quorum.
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
                    DevCommand.command, ManagerCommand.command, RunCommand.command,
                    ServeCommand.command, TokenCommands.command,
                ]),
            .init(
                "Show the current state",
                [
                    StatusCommand.command, ListCommands.clusters, ListCommands.nodes,
                    NodeCommand.command, ListCommands.changes, ListCommands.removals,
                    ListCommands.proposals, PolicyCommand.command, ManagersCommand.command,
                    FollowCommand.command, WatchCommand.command, WaitCommand.command,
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
            .init("Request changes", RequestCommands.common),
            .init(
                "Check and repair",
                [
                    DoctorCommand.command, QuarantineCommands.command, TopicCommands.command,
                    BackupCommands.backup, BackupCommands.restore,
                    RebaseCommand.command,
                ]),
            .init("For Raft stores", RaftAppendix.commands),
        ],
        mostUsed: [
            "manager", "run", "publish", "follow", "status", "nodes", "drain", "why", "members",
            "verify",
        ], appendix: RaftAppendix.appendix, foreignCommands: ForeignCommands.all,
        glossary: Glossary.terms())

    /// The commands that the HTTP API offers.
    package static let api: APICommands = .init(
        among: program.commands, requests: RequestCommands.common + RequestCommands.ofRaft)
}
