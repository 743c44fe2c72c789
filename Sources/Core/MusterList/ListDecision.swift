package import MusterValues

/// A cause, and all events of a list that follow from it.
package struct ListDecision: Hashable, Sendable {
    var fields: CopyOnWrite<Fields>

    /// What it consists of. Each field is also a property of `ListDecision` itself.
    struct Fields: Hashable, Sendable {
        /// The log's time of the decision; never before the previous decision.
        var at: Timestamp
        var cause: DecisionCause<ListCheck>
        /// How far inputs were considered, where neither the state nor the cause says that.
        var considered: [Position] = []
        /// What the manager knew besides the state. With it, the decision can be repeated.
        var evidence = ListEvidence()
        /// The same for each repetition of the lifecycle event that is the cause; nil for other causes.
        var digest: UInt64?
        /// What that event says about a process, whether it has had an effect or not; nil if it is no statement.
        @Boxed var statement: Statement?
        /// Who has sent the request that is the cause; nil for other causes.
        var principal: Principal?
        /// Connects related records; empty if the cause is no input.
        var correlation = ""
        var manager: ManagerIdentity
        var events: [ListEvent]
    }

    package init(
        at: Timestamp, cause: DecisionCause<ListCheck>, manager: ManagerIdentity,
        events: [ListEvent]
    ) {
        fields = CopyOnWrite(Fields(at: at, cause: cause, manager: manager, events: events))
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
