internal import MusterModel

extension Decider {
    /// The next time at which a wake-up may lead to events; nil if only an input can.
    var nextDeadline: Timestamp? {
        var next: Timestamp?
        func consider(_ due: Timestamp) { if due > now { next = min(next ?? due, due) } }
        livenessDeadlines(consider)
        sagas.eachValue { if case .stalled(_, let retryAt) = $0.phase { consider(retryAt) } }
        for seat in seats.all where cluster.isWorking(seat) {
            // Thousands of moves may wait for their turn.
            if case .move(let group)? = seat.owner, !hasTurn(group) { continue }
            StepMachine(self, seat).deadlines(consider)
        }
        groups.eachValue { group in
            guard let setback = group.setback else { return }
            consider(setback.again(policy ?? Policy()))
            consider(setback.until)
        }
        return next
    }
}

extension StepMachine {
    /// When the step may lead to events without new evidence.
    fileprivate func deadlines(_ consider: (Timestamp) -> Void) {
        if let outstanding = step.outstanding {
            if case .issued = step.phase {
                let limit = outstanding.command.notAfter
                consider(max(limit, copyLimit ?? limit) + .milliseconds(1))
            }
            if let next = nextLook(outstanding) { consider(next) }
        }
        guard case .ready = step.phase else { return }
        consider(step.notBefore)
        if let limit = successorLimit ?? transferLimit { consider(limit) }
        if step.name == .promote || step.blocked?.code == .notSeeded { consider(patience) }
        guard step.name == .catchUp else { return }
        consider(catchUpLimit)
        if let since = context.seen.member(node)?.caughtUpSince {
            consider(since + policy.stabilization)
        }
    }
}
