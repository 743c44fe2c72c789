/// The cause of a decision.
package enum DecisionCause<Timer: Hashable & Sendable>: Hashable, Sendable {
    /// An input. `event` is the input as a structured CloudEvent; empty if the reader skipped
    /// it.
    case input(Position, appended: Timestamp, event: [UInt8])
    /// The manager has looked at something by itself.
    case timer(Timer)
    /// Something about the manager or the log itself.
    case manager(ManagerCause)

    /// Nil unless it is about the manager or the log.
    package var aboutManager: ManagerCause? {
        if case .manager(let cause) = self { cause } else { nil }
    }
}

extension SortedMap<TopicPartition, Offset> {
    /// Moves the offsets up to which a cluster has considered its inputs past a decision.
    package mutating func advance<Timer>(past cause: DecisionCause<Timer>, considered: [Position]) {
        for position in considered { self[position.partition] = position.offset }
        switch cause {
        case .input(let position, _, _), .manager(.unreadable(let position, _)):
            let offset = position.offset.next
            update(position.partition, default: offset) { $0 = Swift.max($0, offset) }
        case .manager(.inputsLost(let place, let from, let offset, _)):
            // A lower offset means that the topic was recreated, so reading starts again there.
            if offset < from { self[place] = offset }
            update(place, default: offset) { $0 = Swift.max($0, offset) }
        case .manager(.restored): self = SortedMap()
        case .timer, .manager(.skipped), .manager(.recordsLost): break
        }
    }
}
