import MusterCommandLine

/// What only Raft stores need of the program. docs/raft/reference/commands.md describes it.
enum RaftAppendix {
    static let commands: [Command] =
        [
            CompanionProgram.demoCommand, AgentCheck.command, SetupCommands.command,
            ListCommands.groups, PlacementCommand.command, ListCommands.commands,
        ] + RequestCommands.ofRaft + [UpgradeCommand.command]

    static var appendix: Appendix {
        Appendix(
            "for Raft stores", opening: "In a Raft cluster",
            commands: commands.map(\.name) + messages.map { "publish " + $0 },
            options: gateOptions + policyOptions + otherOptions)
    }

    private static let messages = [
        "node-groups", "node-stopping", "node-reported-down", "node-reported-up", "group-observed",
        "group-deleted", "sync-started", "command-succeeded", "command-failed",
        "command-outcome-unknown",
    ]

    private static let gateOptions = [
        "gate", "gate-account", "gate-authority", "gate-budget", "gate-cluster", "gate-credential",
        "gate-hold", "gate-policy", "gate-probe", "gate-secret", "gate-secrets", "gate-seed",
        "gate-set", "gate-webhooks",
    ]

    private static let policyOptions = [
        "configure --membership", "catch-up-timeout", "change-limit", "disk-use-max",
        "learners-max", "moves-max", "moves-per-node-max", "observation-age-max",
        "observation-interval", "observe-limit", "placement", "promotion", "release-min",
        "replicas", "stabilization", "start-limit", "transfer-limit", "trust-delay", "voters-max",
        "voters-min",
    ]

    private static let otherOptions = [
        "below-floor", "boot", "damped", "engine", "group", "group-on", "groups-version", "index",
        "lag", "machine", "over-voters-max", "permit", "raft", "recovery-epoch", "risk-group",
        "risk-settings", "role", "soft", "while-frozen", "wipe",
    ]
}
