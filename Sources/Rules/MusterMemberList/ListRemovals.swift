internal import MusterLiveness
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rules 10.5 to 10.7: when does a member go that is down or wants to leave?
///
/// The delay begins anew after everything that has blocked a removal. For example, all five members stop
/// for a night. In the morning, the last two get their full delay from the start of the third.
struct ListRemovals: ListComponent {
    let situation: Situation

    func advance(_ decision: inout NodeDecision) {
        guard decision.node.listing.isMember else { return }
        if decision.node.leaving { return advanceLeave(&decision) }
        guard let removal = decision.node.removal else { return }
        let name = decision.name

        if let refusal = refusalIfTooManyAreDown ?? refusalOfAutomation(decision.node) {
            decision.withdrawProposals()
            if !refusal.hasSameReason(as: removal.blocked) {
                decision.record(.removal(.blocked(name, refusal, proofs: [])))
            }
        } else if removal.blocked != nil || removal.since < list.outageEnd ?? .zero {
            for event in RemovalDeadlines(situation).eventsRestartingDelay(
                of: name, because: .released)
            {
                decision.record(event)
            }
        } else if situation.hasReached(removal.due), decision.mayAct(.removal, .remove(node: name))
        {
            decision.remove(because: .silence)
        }
    }

    /// Rule 10.7. A member that is down may never return, so only a copy that is up counts.
    func refusalIfLastCopy(_ node: NodeState) -> Refusal? {
        let name = node.identity.node
        return hasData && node.listing.isSynced && !hasSource(besides: name) ? .lastCopy(name) : nil
    }

    private func advanceLeave(_ decision: inout NodeDecision) {
        guard let refusal = refusalOfAutomation(decision.node) else {
            return decision.remove(because: .leave)
        }
        if refusal.hasSameReason(as: decision.node.refused) { return }
        decision.record(
            .node(.refused(decision.name, store: decision.node.identity.store, refusal: refusal)))
    }

    private var refusalIfTooManyAreDown: Refusal? {
        cluster.hasOutage ? .outage() : cluster.refusalIfRemovalsAreSuspended
    }

    private func refusalOfAutomation(_ node: NodeState) -> Refusal? {
        refusalIfSuspended ?? refusalIfLastCopy(node)
            ?? automation.refusalIfHeldOrPaused(node.identity.node)
    }
}
