import MusterValues

/// A decision while the rules make it. The list stays as it was before the decision.
struct Draft {
    let list: MemberList
    let evidence: ListEvidence
    let now: Timestamp
    @Boxed private var newPolicy: ListPolicy?
    private(set) var outcome = ListOutcome()

    init(_ list: MemberList, _ evidence: ListEvidence, at now: Timestamp) {
        self.list = list
        self.evidence = evidence
        self.now = now
    }

    /// The policy as the recorded events leave it.
    var policy: ListPolicy { newPolicy ?? list.policy }

    mutating func record(_ event: ListEvent) {
        if case .list(.configured(let new)) = event { newPolicy = new }
        if outcome.events.isEmpty { outcome.events.reserveCapacity(2) }
        outcome.events.append(event)
    }

    /// Whether that time has come. If not, the manager asks again then.
    mutating func hasReached(_ moment: Timestamp) -> Bool {
        if moment > now { wakeUp(at: moment) }
        return now >= moment
    }

    /// Rule 10.15: whether that time has come, and a heartbeat would have been read until then.
    mutating func hasProvedSilence(until moment: Timestamp, lease: Duration) -> Bool {
        guard hasReached(moment) else { return false }
        guard let proved = evidence.provedUntil, moment > proved + lease / 2 else { return true }
        wakeUp(at: now + lease / 4)
        outcome.awaitsProof = true
        return false
    }

    /// Whether this decision has an event about the node, so that the list is out of date about it.
    func isChanged(_ name: NodeID) -> Bool {
        outcome.events.contains { if case .node(name, _) = $0 { true } else { false } }
    }

    /// Whether this decision has cancelled the copy to the node.
    func endsCopy(to target: NodeID) -> Bool {
        outcome.events.contains {
            if case .node(target, .copyCancelled) = $0 { true } else { false }
        }
    }

    mutating func wakeUp(at moment: Timestamp) {
        outcome.wakeUp = min(outcome.wakeUp ?? moment, moment)
    }

    /// Lets a rule decide about one node; nothing happens if the list does not know it.
    mutating func decide(about name: NodeID, _ rule: (inout NodeDraft) -> Void) {
        if let node = list.nodes[name] { decide(about: node, rule) }
    }

    mutating func decide<Failure>(
        about node: ListedNode, _ rule: (inout NodeDraft) throws(Failure) -> Void
    ) throws(Failure) {
        var draft = NodeDraft(node, self)
        try rule(&draft)
        self = draft.whole
    }

    // MARK: What stops automation

    /// Rule 10.11: the refusal of every change, also of a requested one.
    var refusalIfGroupsAreReported: ListRefusal? {
        list.groupReport.map { .groupsReported(by: $0.node) }
    }

    /// Rules 10.10 and 10.11: the refusal of copies and of automatic changes.
    var refusalIfSuspended: ListRefusal? {
        refusalIfGroupsAreReported ?? (list.awaitsConfirmation && policy.hasData ? .restored : nil)
    }

    func refusalIfHeld(_ node: ListedNode) -> ListRefusal? {
        node.holds.end(after: now).map { .held(node.name, until: $0) }
    }

    func refusalIfHeldOrPaused(_ node: ListedNode) -> ListRefusal? {
        refusalIfHeld(node) ?? list.pauses.end(after: now).map { .paused(until: $0) }
    }

    // MARK: Delays

    /// The event that gives a member its full delay again; nil if its removal is not pending. A deadline
    /// that an operator has extended is never shortened.
    func restartOfDelay(of node: ListedNode, because why: ListEvent.DelayReason)
        -> ListEvent.OfNode?
    {
        node.removal.map {
            .removalRescheduled(due: max($0.due, now + policy.removalDelay), why: why)
        }
    }

    mutating func restartAllDelays(because why: ListEvent.DelayReason) {
        for node in list.nodes.sorted(where: { $0.removal != nil }) {
            guard let event = restartOfDelay(of: node, because: why) else { continue }
            record(.node(node.name, event))
        }
    }
}
