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
    /// Nil unless it configures a cluster whose kind is still open.
    package var kindChoice: KindChoice?
    /// Whether it describes the decision of a list of members to views. It is not stored.
    package var isOfList = false

    /// The input or the timer that has led to the decision.
    package typealias Cause = DecisionCause<Subject>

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
