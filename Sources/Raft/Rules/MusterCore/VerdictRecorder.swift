internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Turns a verdict into journal events or a wake-up.
///
/// The reason of a wait is recorded only when it changes. So the journal explains each delay, but
/// does not grow during it.
struct VerdictRecorder: RuleComponent {
    let situation: Situation

    init(_ situation: Situation) { self.situation = situation }

    /// The events for a verdict; empty if there is nothing new to record.
    func events(for verdict: Verdict) -> [Event] {
        switch verdict {
        case .settled: return []
        case .act(let events): return events.all
        case .wait(let wait):
            if case .time(let moment) = wait.until { situation.scheduleWakeUp(at: moment) }
            return eventsRecordingNewReason(of: wait)
        }
    }

    private func eventsRecordingNewReason(of wait: Wait) -> [Event] {
        guard let journalField = wait.journalField, let refusal = wait.refusal else { return [] }
        switch journalField {
        case .step(let node, let group):
            guard let step = seats[node, group]?.step,
                shouldRecord(refusal, after: step.blocked, since: step.since, anyGroup: true)
            else { return [] }
            return [.step(.blocked(node, group, refusal, proof: wait.proofs.first))]
        case .removal(let node):
            guard let nodeState = nodes[node] else { return [] }
            let blocked = Event.removal(.blocked(node, refusal, proofs: wait.proofs))
            if let removal = nodeState.removal {
                return shouldRecord(refusal, after: removal.blocked, since: removal.due)
                    ? [blocked] : []
            }
            if !shouldRecord(refusal, after: nodeState.refused, since: nodeState.started) {
                return []
            }
            // The node has no pending removal in which to store the refusal, so store it in the
            // node's state. For a leaving node, a second event records the proofs.
            let refused = Event.node(
                .refused(node, store: nodeState.identity.store, refusal: refusal))
            return nodeState.leaving ? [refused, blocked] : [refused]
        case .admission(let node):
            guard let nodeState = nodes[node], nodeState.refused != refusal else { return [] }
            return [.node(.joinRefused(node, store: nodeState.identity.store, refusal))]
        }
    }

    /// Whether a refusal is new and should be recorded.
    ///
    /// Once the wait is overdue, a refusal that the next report may clear no longer replaces the
    /// recorded refusal, unless a change in flight causes it. Otherwise each late report could make
    /// the two refusals alternate, and fill the journal.
    private func shouldRecord(
        _ refusal: Refusal, after recorded: Refusal?, since: Timestamp, anyGroup: Bool = false
    ) -> Bool {
        if refusal.hasSameReason(as: recorded, anyGroup: anyGroup) { return false }
        let isCausedByLateReport =
            refusal.code.mayClearWithNextReport && !refusal.code.isCausedByChangeInFlight
        return recorded == nil || !isCausedByLateReport || now < waitBuilder.overdueTime(since)
    }
}
