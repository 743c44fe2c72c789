package import MusterValues

/// A cause, and all events of a list that follow from it.
package struct ListDecision: Hashable, Sendable {
    /// The log's time of the decision; never before the previous decision.
    package var at: Timestamp
    package var cause: DecisionCause<ListCheck>
    /// How far inputs were considered, where neither the state nor the cause says that.
    package var considered: [Position] = []
    /// What the manager knew besides the state. With it, the decision can be repeated.
    package var evidence = ListEvidence()
    /// The same for each repetition of the lifecycle event that is the cause; nil for other causes.
    package var digest: UInt64?
    /// What that event says about a process, whether it has had an effect or not; nil if it is no statement.
    @Boxed package var statement: Statement?
    /// Who has sent the request that is the cause; nil for other causes.
    package var principal: Principal?
    /// Connects related records; empty if the cause is no input.
    package var correlation = ""
    package var manager: ManagerIdentity
    package var events: [ListEvent]

    package init(
        at: Timestamp, cause: DecisionCause<ListCheck>, manager: ManagerIdentity,
        events: [ListEvent]
    ) {
        self.at = at
        self.cause = cause
        self.manager = manager
        self.events = events
    }

    /// Nil if the cause is no input.
    var placeOfInput: LogPlace? {
        guard case .input(let position, let appended, _) = cause else { return nil }
        return LogPlace(position, appended: appended, decided: at)
    }

    /// The commands that it issues.
    ///
    /// - Parameter head: its number, and the hash of its record.
    package func commands(at head: Head) -> [ListCommand] {
        events.enumerated().compactMap { place, event in
            let id = CommandID(event: place, ofDecision: head)
            return switch event {
            case .node(let node, .copyOrdered(let order)): ListCommand(id, node, .syncGroup(order))
            case .node(let node, .added(let change)): ListCommand(id, node, .addMember(change))
            case .node(let node, .removed(let change, _)):
                ListCommand(id, node, .removeMember(change))
            case .node, .list, .request: nil
            }
        }
    }
}
