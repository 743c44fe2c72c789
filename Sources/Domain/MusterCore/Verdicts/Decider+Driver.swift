import MusterModel

// The driver: the only place where verdicts become events and timers. It records the reason of a wait
// when that changes, and slows down a change that begins again and again.

extension Decider {
    /// Receives the verdicts of a subject in their order.
    ///
    /// - Returns: whether it wants the next one.
    typealias Listener = (Matter, Verdict) -> Bool

    /// Gives the verdicts on all matters of a subject.
    func judge(_ subject: Subject, _ listen: Listener) {
        switch subject {
        case .liveness: _ = listen(.liveness, .settled(unless: livenessEvents()))
        case .blindness(let why): _ = listen(.liveness, .settled(unless: blindnessEvents(why)))
        case .removal(let node):
            _ = listen(.removal(node), checked(verdict(onPendingRemovalOf: node)))
        case .change(let node): judgeChange(of: node) { listen($0, checked($1)) }
        case .seats(let group): judgeSeats(of: group, listen)
        case .placement: judgePlacement(listen)
        case .request(let id):
            _ = listen(.request(id), cluster.waiting(id).map(verdict(on:)) ?? .settled)
        case .old(let old): judge(old: old, listen)
        }
    }

    /// The events of the first matter of the subject that has any.
    func drive(_ subject: Subject) -> [Event] {
        var events: [Event] = []
        judge(subject) { _, verdict in
            switch verdict {
            case .settled: break
            case .act(let action): events = action.all
            case .wait(let wait):
                if case .time(let moment) = wait.until { wake(at: moment) }
                events = record(wait)
            }
            return events.isEmpty
        }
        return events
    }

    // MARK: Reasons

    /// The events that record the reason of a wait; empty if the journal has it, or does not need it.
    private func record(_ wait: Wait) -> [Event] {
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
            // A node that leaves has no deadline. Its proofs are recorded, too.
            let refused = Event.node(.refused(node, store: known.identity.store, refusal: refusal))
            return known.leaving ? [refused, blocked] : [refused]
        case .admission(let node):
            guard let known = nodes[node], known.refused != refusal else { return [] }
            return [.node(.joinRefused(node, store: known.identity.store, refusal))]
        }
    }

    /// Whether a reason differs from the recorded one. Views that come late would alternate with
    /// another reason for ever, so they are news only while the wait is young.
    private func isNews(
        _ refusal: Refusal, after recorded: Refusal?, since: Timestamp, anyGroup: Bool = false
    ) -> Bool {
        if refusal.isSaid(by: recorded, anyGroup: anyGroup) {
            return DeliberateBug.reasonRecordedAgain.isOn
        }
        let isLate = refusal.code.isOfView && !refusal.code.isPassing
        return recorded == nil || !isLate || now < overdue(since)
    }

    // MARK: Beginnings

    /// The verdict, or a wait if it begins a change that may not begin now.
    private func checked(_ verdict: Verdict) -> Verdict {
        guard case .act(let events) = verdict else { return verdict }
        for case .change(.started(let change, _)) in events.all {
            let wanted = events.all.flatMap { event -> [Seat] in
                if case .seats(let asked) = event { asked.seats } else { [] }
            }
            if let wait = obstacle(toBeginning: .ofNode(change), with: wanted) {
                return .wait(wait)
            }
        }
        return verdict
    }
}
