internal import MusterModel

extension Decider {
    /// Judges the subject of an old wake-up again, for an audit.
    func judge(old subject: OldSubject, _ listen: Listener) {
        judgeSeats(of: subject.group, only: subject.node.map { .change($0) }, listen)
    }

    /// Ends an intent that a release without seats was taking back; nil for all others.
    func endOfOldForm(_ intent: Intent, _ own: [Seat]) -> Events? {
        let change = intent.change
        if case .move = intent { return change.oldFailure.map { end(intent, own, $0) } }
        if let refusal = change.oldFailure { return giveUp(change, refusal) }
        return change.isCancelledRemoval ? restore(change, .superseded(change.node)) : nil
    }
}

extension Change {
    /// Whether it works towards its seats: it is not stalled, and is not being taken back.
    var isRunning: Bool { phase == .active && !isCancelledRemoval }
}
