package import MusterModel

/// An entry of the local journal: the progress of a command, or the known permits.
package enum AgentNote: Hashable, Sendable {
    /// The command is about to be carried out. Written durably before anything is done.
    case began(CommandID, executor: NodeIdentity, action: String, notAfter: Timestamp)
    case ended(CommandID, CommandOutcome)
    /// The log has acknowledged the outcome.
    case reported(CommandID)
    /// The members view shows these permits in the cluster, and no others.
    case permits([KnownPermit])
}

/// What earlier processes of the agent have done and seen: the fold of the local journal.
package struct AgentMemory: Hashable, Sendable {
    /// The commands that were begun, by id, and their progress.
    package private(set) var commands = SortedMap<CommandID, Entry>()
    /// The permits in the cluster as they were last seen.
    package private(set) var permits: [KnownPermit] = []

    /// A command that was begun.
    package struct Entry: Hashable, Sendable {
        package var executor: NodeIdentity
        package var action: String
        package var notAfter: Timestamp
        /// nil if no result was written.
        package var outcome: CommandOutcome?
        package var isReported = false
    }

    package init() {}

    /// The commands whose programs may still be at work.
    var unfinishedCommands: [CommandID] {
        commands.filter { _, entry in
            switch entry.outcome {
            case nil, .unknown: true
            case .succeeded, .failed: false
            }
        }.map(\.key)
    }

    /// Applies another note.
    package mutating func fold(_ note: AgentNote) {
        switch note {
        case .began(let id, let executor, let action, let notAfter):
            commands[id] = Entry(executor: executor, action: action, notAfter: notAfter)
        case .ended(let id, let outcome): commands.update(id) { $0.outcome = outcome }
        case .reported(let id): commands.update(id) { $0.isReported = true }
        case .permits(let known): permits = known
        }
    }

    /// Forgets old commands: their result was reported, and their deadline passed so long ago that
    /// even a message delayed by an hour could not begin them again. The latest deadline is a
    /// sufficient estimate of the broker's time.
    package mutating func forgetOld() {
        guard let latest = commands.values.map(\.notAfter).max() else { return }
        for (id, entry) in commands
        where entry.isReported && entry.notAfter + .seconds(3600) < latest {
            commands[id] = nil
        }
    }

    /// The shortest list of notes whose fold is this memory.
    package var notes: [AgentNote] {
        let ofCommands = commands.flatMap { id, entry -> [AgentNote] in
            var notes: [AgentNote] = [
                .began(id, executor: entry.executor, action: entry.action, notAfter: entry.notAfter)
            ]
            if let outcome = entry.outcome { notes.append(.ended(id, outcome)) }
            if entry.isReported { notes.append(.reported(id)) }
            return notes
        }
        return ofCommands + (permits.isEmpty ? [] : [.permits(permits)])
    }
}
