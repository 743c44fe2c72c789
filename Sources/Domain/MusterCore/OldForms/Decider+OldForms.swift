internal import MusterModel

extension Decider {
    /// Judges the subject of an old wake-up again, for an audit.
    func judge(old subject: OldSubject, _ listen: Listener) {
        judgeSeats(of: subject.group, only: subject.node.map { .saga($0) }, listen)
    }

    /// Ends a change that a release without seats was taking back; nil for all other changes.
    func endOfOldChange(_ saga: Saga) -> Events? {
        if let refusal = saga.oldFailure { return giveUp(saga, refusal) }
        return saga.isCancelledRemoval ? restore(saga, .superseded(saga.node)) : nil
    }
}

extension Saga {
    /// Whether it works towards its seats: it is not stalled, and is not being taken back.
    var isRunning: Bool { phase == .active && !isCancelledRemoval }
}
