import MusterValues

/// Rules 10.5 to 10.7: when does a member go that is down or wants to leave?
///
/// The delay begins anew after everything that has blocked a removal. For example, all five members stop
/// for a night. In the morning, the last two get their full delay from the start of the third.
enum Removals {
    static func advance(_ draft: inout NodeDraft) {
        Replacements.advance(&draft)
        guard draft.node.isMember else { return }
        if draft.node.isLeaving { return advanceLeave(&draft) }
        guard let removal = draft.node.removal else { return }

        if ignoresOutage(untilEndOf: removal, &draft) { return }
        if let refusal = refusalIfSilenceProvesNothing(draft.list) ?? refusalOfAutomation(draft) {
            draft.withdrawProposals()
            if !refusal.hasSameReason(as: removal.blocked) {
                draft.record(.removalBlocked(refusal))
            }
        } else if removal.blocked != nil || removal.since < draft.list.outageEnd ?? .zero {
            restartDelay(because: .released, &draft)
        } else if let gap = draft.whole.evidence.gap, removal.since < gap.to {
            // Just after a gap, the manager's clock can still be behind its end.
            if draft.whole.hasReached(gap.to) { restartDelay(because: .gap, &draft) }
        } else if draft.whole.hasProvedSilence(until: removal.due, lease: draft.policy.lease),
            draft.mayAct(.removal)
        {
            draft.remove(because: .silence)
        }
    }

    /// Rule 10.6. One more node can begin and end an outage again and again. With many pending removals,
    /// each of them takes note of that only when it is due. It then gets its full delay anyway.
    private static func ignoresOutage(
        untilEndOf removal: ListedNode.Deadline, _ draft: inout NodeDraft
    ) -> Bool {
        let list = draft.list
        return list.hasManyDepartures && removal.blocked == nil
            && (list.hasOutage || removal.since < list.outageEnd ?? .zero)
            && !draft.whole.hasReached(removal.due)
    }

    private static func restartDelay(because why: ListEvent.DelayReason, _ draft: inout NodeDraft) {
        draft.withdrawProposals()
        if let event = draft.whole.restartOfDelay(of: draft.node, because: why) {
            draft.record(event)
        }
    }

    private static func advanceLeave(_ draft: inout NodeDraft) {
        let obstacle = refusalOfAutomation(draft) ?? DataTrust.refusalIfNotHeardBesideSource(&draft)
        guard let refusal = obstacle else { return draft.remove(because: .leave) }
        if !refusal.hasSameReason(as: draft.node.refusal) { draft.record(.leaveRefused(refusal)) }
    }

    private static func refusalIfSilenceProvesNothing(_ list: MemberList) -> ListRefusal? {
        list.hasOutage ? .outage : list.blind.map { .blind($0.why) }
    }

    private static func refusalOfAutomation(_ draft: NodeDraft) -> ListRefusal? {
        draft.whole.refusalIfSuspended ?? DataTrust.refusalIfDataIsNeeded(draft)
            ?? draft.whole.refusalIfHeldOrPaused(draft.node)
    }
}
