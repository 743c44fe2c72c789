package import MusterModel

extension ClusterState {
    /// All commands without an outcome, in id order.
    package var outstandingCommands: [(id: CommandID, command: Command)] {
        (issuedCommands + openCopies).sorted { $0.id < $1.id }.map {
            (id: $0.id, command: $0.command)
        }
    }

    /// The commands that a manager publishes again when it takes over. Commands from before a
    /// restore of the log are omitted, because they may have been executed long ago.
    package var commandsToRepublish: [(id: CommandID, command: Command)] {
        (issuedCommands + nodes.values.compactMap { $0.addressCorrection?.outstanding })
            .filter { command in restoredAt.map { command.issued > $0 } ?? true }
            .map { (id: $0.id, command: $0.command) }
    }

    /// The copies of a `MemberList` that have not ended, in the order of their nodes.
    package var openCopies: [IssuedCommand] {
        hasMemberList ? nodes.values.compactMap(\.listing.copy) : []
    }

    var issuedCommands: [IssuedCommand] {
        withLegacyStepsMigrated.seats.all.compactMap(\.step.outstanding).sorted { $0.id < $1.id }
    }
}
