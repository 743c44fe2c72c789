import MusterValues

/// What follows from a lifecycle event for its node?
///
/// Also an event without effect is recorded. That explains it, and keeps its repetition from having an
/// effect later. `EventOrder` says which events count, and `Starts` handles `nodeUp`.
enum Lifecycle {
    /// The state keeps so much of a reason. The journal has the whole event.
    private static let reasonBytesMax = 300

    static func decide(_ event: LifecycleEvent, at place: LogPlace, _ draft: inout Draft) {
        // A list needs no set-up, so its first event may have to record the policy.
        if !draft.list.isConfigured { draft.record(.list(.configured(draft.policy))) }
        let known = draft.list.nodes[event.node]
        if let known, Rivals.isEnd(event, at: place, ofRivalOf: known) {
            return draft.decide(about: known) { Rivals.forget(&$0) }
        }
        if let why = EventOrder(event, at: place, draft.list).reasonToIgnore(known) {
            return draft.record(.node(event.node, .ignored(event.kind, why: why)))
        }
        let reason = event.reason.cut(toBytes: reasonBytesMax)
        draft.decide(about: known ?? ListedNode(event.node, at: draft.now)) { draft in
            switch event.kind {
            case .nodeUp: Starts.announce(event, at: place, isNew: known == nil, &draft)
            case .synced: draft.admit(.copied)
            case .syncFailed: Joins.recordFailure(reason, &draft)
            case .nodeDown, .nodeLeaving, .nodeReady, .nodeUnready:
                take(event.kind, reason: reason, &draft)
            }
            // With heartbeats, only a check knows who else is up: a new manager may not have read them yet.
            if event.kind == .nodeLeaving, !draft.list.expectsHeartbeats {
                Removals.advance(&draft)
            }
        }
    }

    /// Records what a `Statement` of this kind means for the present process of the node.
    static func take(_ kind: LifecycleEvent.Kind, reason: String, _ draft: inout NodeDraft) {
        switch kind {
        case .nodeDown: stop(reason, &draft)
        case .nodeLeaving:
            draft.record(.askedToLeave(reason: reason))
            draft.endJoin(.targetGone, .ended(draft.name, .nodeLeaves))
        case .nodeReady: draft.record(.saidReady)
        case .nodeUnready: draft.record(.saidUnready(reason: reason))
        case .nodeUp, .synced, .syncFailed: break
        }
    }

    /// Rule 10.11: a newcomer of the other kind is refused. If a member turns out to be one, the list was a
    /// mistake, and all changes are suspended.
    static func refuseOtherKind(_ event: LifecycleEvent, _ draft: inout Draft) {
        let known = draft.list.nodes[event.node]
        if known?.isMember == true {
            guard draft.list.groupReport == nil else { return }
            draft.record(.node(event.node, .reportedGroups))
            for target in draft.list.index.copies.keys {
                draft.record(.node(target, .copyCancelled(.suspended)))
            }
            return
        }
        let refusal = ListRefusal.otherKind(event.node)
        if known?.refusalInEffect == refusal { return }
        draft.decide(about: known ?? ListedNode(event.node, at: draft.now)) { draft in
            draft.record(.cameUp(draft.node.profile.after(event)))
            draft.endJoin(.targetRestarted, refusal)
            draft.record(.joinRefused(refusal))
        }
    }

    private static func stop(_ reason: String, _ draft: inout NodeDraft) {
        let before = draft.node
        draft.record(.wentDown(reason: reason))
        draft.endWorkOfAbsentNode()
        DataTrust.noteAbsence(of: before, lastRan: draft.now, &draft)
        guard before.isMember, !before.isLeaving, before.liveness != .down else { return }
        draft.record(.removalScheduled(due: draft.now + draft.policy.removalDelay))
    }
}
