/// One record of the journal: the cause and all events that follow from it.
package struct Decision: Hashable, Sendable {
    /// The log's time of the decision; never before the previous decision.
    package var at: Timestamp
    package var cause: Cause
    /// Read positions that differ from those in the state: per partition the offset after the last
    /// input that was considered for the cluster.
    package var considered: [Position]
    /// The evidence that `decide` has read; nil if it read none.
    @Boxed package var evidence: Evidence?
    /// The principal of the request; nil without one.
    package var principal: Principal?
    /// The correlation of the input or of the change; empty if there is none.
    package var correlation: String
    package var manager: ManagerIdentity
    package var events: [Event]

    /// The cause of a decision.
    package enum Cause: Hashable, Sendable {
        /// An input. `event` is the input as a structured CloudEvent; empty if the reader skipped
        /// it.
        case input(Position, appended: Timestamp, event: [UInt8])
        /// A wake-up.
        case timer(Subject)
        /// Something about the manager or the log itself.
        case manager(ManagerCause)
    }

    /// Decisions without an input.
    package enum ManagerCause: Hashable, Sendable {
        /// An input whose decision could not be written. It is in quarantine, and this decision
        /// takes its place.
        case unreadable(Position, appended: Timestamp)
        /// A damaged record was skipped by request, with its reason.
        case skipped(SequenceNumber, Hash, reason: String)
        /// Inputs were lost from the log and are given up by request. Reading continues at `next`:
        /// after the gap or, if `next` is before `from`, in a new topic.
        case inputsLost(TopicPartition, from: Offset, next: Offset, reason: String)
        /// The journal was restored from a backup of that time. Its input topics are new.
        case restored(taken: Timestamp, reason: String)
        /// The journal partition has lost its newest records. Decisions between the previous one and
        /// `noticed` may be missing.
        case recordsLost(noticed: Timestamp)
    }

    package init(
        at: Timestamp, cause: Cause, considered: [Position], evidence: Evidence?,
        principal: Principal?, correlation: String, manager: ManagerIdentity, events: [Event]
    ) {
        self.at = at
        self.cause = cause
        self.considered = considered
        self.evidence = evidence
        self.principal = principal
        self.correlation = correlation
        self.manager = manager
        self.events = events
    }
}

extension Decision {
    /// Whether it records a restore. The offsets of inputs begin anew after it.
    package var isRestore: Bool {
        if case .manager(.restored) = cause { true } else { false }
    }

    /// The commands that the decision holds, with their ids.
    ///
    /// - Parameters:
    ///   - sequence: the decision's place in its chain.
    ///   - hash: the hash of the decision's bytes.
    package func commands(at sequence: SequenceNumber, hash: Hash) -> [(
        id: CommandID, command: Command
    )] {
        var result: [(id: CommandID, command: Command)] = []
        for (index, event) in events.enumerated() {
            let id = CommandID(
                sequence: sequence, index: UInt32(index), prefix: hash.words.0)
            switch event {
            case .command(.issued(let command, _)), .command(.observationAsked(let command)),
                .command(.addressAsked(let command, _)), .list(.copyOrdered(let command)),
                .list(.memberAdded(let command)), .list(.memberRemoved(let command, _)):
                result.append((id, command))
            default: continue
            }
        }
        return result
    }
}

/// The process that decided, and its version.
package struct ManagerIdentity: Hashable, Sendable {
    /// Random per process.
    package var id: Identifier
    package var version: String

    package init(id: Identifier, version: String) {
        self.id = id
        self.version = version
    }
}

/// The end of a cluster's chain, which the next record must extend.
@usableFromInline
package struct Head: Hashable, Sendable {
    package var sequence: SequenceNumber
    package var hash: Hash

    package init(sequence: SequenceNumber, hash: Hash) {
        self.sequence = sequence
        self.hash = hash
    }
}
