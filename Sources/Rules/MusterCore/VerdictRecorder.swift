internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// The only place where a verdict becomes events or a timer.
///
/// An action is recorded as it is. The reason of a wait is recorded once, and again when it changes. So the
/// journal tells why nothing happened, and still comes to rest.
struct VerdictRecorder: RuleComponent {
    let situation: Situation

    init(_ situation: Situation) { self.situation = situation }

    /// The events for a verdict; empty if there is nothing new to record.
    func events(for verdict: Verdict) -> [Event] {
        switch verdict {
        case .settled: return []
        case .act(let events): return events.all
        case .wait(let wait):
            if case .time(let moment) = wait.until { situation.wake(at: moment) }
            return newReason(of: wait)
        }
    }

    private func newReason(of wait: Wait) -> [Event] {
        guard let entry = wait.entry, let refusal = wait.refusal else { return [] }
        switch entry {
        case .step(let node, let group):
            guard let step = seats[node, group]?.step,
                isNews(refusal, after: step.blocked, since: step.since, anyGroup: true)
            else { return [] }
            return [.step(.blocked(node, group, refusal, proof: wait.proofs.first))]
        case .removal(let node):
            guard let known = nodes[node] else { return [] }
            let blocked = Event.removal(.blocked(node, refusal, proofs: wait.proofs))
            if let removal = known.removal {
                return isNews(refusal, after: removal.blocked, since: removal.due) ? [blocked] : []
            }
            if !isNews(refusal, after: known.refused, since: known.started) { return [] }
            // A node that is up has no pending removal, so the reason is kept with the node. If it is
            // leaving, a second event carries the proofs.
            let refused = Event.node(.refused(node, store: known.identity.store, refusal: refusal))
            return known.leaving ? [refused, blocked] : [refused]
        case .admission(let node):
            guard let known = nodes[node], known.refused != refusal else { return [] }
            return [.node(.joinRefused(node, store: known.identity.store, refusal))]
        }
    }

    /// Whether a reason differs from the recorded one. If views come late again and again, that reason would
    /// alternate with another one for ever. So it is news only until the wait is overdue.
    private func isNews(
        _ refusal: Refusal, after recorded: Refusal?, since: Timestamp, anyGroup: Bool = false
    ) -> Bool {
        if refusal.isSaid(by: recorded, anyGroup: anyGroup) {
            return DeliberateBug.reasonRecordedAgain.isOn
        }
        let isLate = refusal.code.mayEndWithLaterView && !refusal.code.isOnlyChangeInFlight
        return recorded == nil || !isLate || now < waits.overdue(since)
    }
}
