internal import MusterModel

extension Decider {
    /// Decides the subject of an old wake-up again, for an audit.
    func decideWake(old subject: OldSubject) -> [Event] {
        decideSeats(of: subject.group, only: subject.node.map { .saga($0) })
    }

    /// Ends a change that a release without seats was taking back; nil for all other changes.
    func endOfOldChange(_ saga: Saga) -> [Event]? {
        if let refusal = saga.oldFailure { return giveUp(saga, refusal) }
        return saga.isCancelledRemoval ? restore(saga, .superseded(saga.node)) : nil
    }
}

extension Saga {
    /// Whether it works towards its seats: it is not stalled, and is not being taken back.
    var isRunning: Bool { phase == .active && !isCancelledRemoval }
}
