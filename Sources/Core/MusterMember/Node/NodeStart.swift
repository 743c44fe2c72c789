internal import MusterFormat
internal import MusterList
internal import MusterListMessages
internal import MusterValues

/// What belongs to one `nodeUp`, and what does a record on `members` mean for it?
struct NodeStart {
    enum Answer {
        /// This start has the name.
        case holds(ListMemberRecord)
        /// It waits for another process that has the name.
        case rival(of: ListMemberRecord, isRefused: Bool)
        /// It had the name, and another process has it now.
        case displaced(by: ListMemberRecord)
        /// The list has forgotten it, or was restored.
        case forgotten
        case pending
    }

    /// An order that the node has not carried out yet.
    struct Order {
        let id: CommandID
        let order: CopyOrder
        var isFetched = false
    }

    let mark: ProcessMark
    /// Nil for a node without data.
    let isBlank: Bool?
    /// What the list was told; nil: that the node is ready.
    var unreadyReason: String?
    /// Nil once a manager has answered, or the node has warned that none does.
    var warnsAt: ContinuousClock.Instant? = .now + .seconds(30)
    var wasRival = false
    /// The newest record about this start.
    var record: ListMemberRecord?
    /// Orders arrive at least once.
    var lastOrder: CommandID?
    var waitingOrder: Order?

    /// An order counts only together with the record of its decision, or a later one.
    var dueOrder: Order? {
        guard let waitingOrder, let record else { return nil }
        return record.sequence >= waitingOrder.id.sequence ? waitingOrder : nil
    }

    func answer(in new: ListMemberRecord?) -> Answer {
        guard let new else { return record != nil || wasRival ? .forgotten : .pending }
        if new.process == mark.process { return .holds(new) }
        if let rival = new.rival, rival.mark.process == mark.process {
            return .rival(of: new, isRefused: rival.isRefused)
        }
        if record != nil {
            let isEarlier = new.store == mark.store && new.start ?? .zero < mark.start ?? .zero
            return isEarlier ? .forgotten : .displaced(by: new)
        }
        // A list keeps one rival. Two would push each other out for ever.
        return wasRival && new.rival == nil ? .forgotten : .pending
    }

    func event(_ kind: LifecycleEvent.Kind, of node: NodeID, reason: String = "") -> LifecycleEvent
    {
        var event = LifecycleEvent(kind, of: node)
        (event.store, event.start, event.process) = (mark.store, mark.start, mark.process)
        event.reason = reason
        return event
    }
}
