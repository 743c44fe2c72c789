import MusterValues

/// Rule 10.13: which of two processes has the name?
///
/// A second machine with a member's name and a quick restart send the same `nodeUp`. Only what follows tells them
/// apart: after a restart, the holder of the name is never heard again. So the newcomer waits as a rival.
///
/// ```
///                     the holder is heard
///  nodeUp ──► waiting ───────────────────► refused
///                │                            │
///                └──► it gets the name ◄──────┘
///                      the holder is gone
/// ```
enum Rivals {
    static func mustWait(_ event: LifecycleEvent, for holder: ListedNode, _ policy: ListPolicy)
        -> Bool
    {
        // A node that states a lease and names its process is presumed to mark its heartbeats.
        let mark = holder.profile.mark
        let isPresumed = holder.profile.lease != nil && (mark.store != nil || mark.process != nil)
        let isMarked = holder.heartbeatKind.map { $0 == .marked } ?? isPresumed
        return isMarked && holder.isWatched(under: policy) && !isGone(holder)
            && !event.mark.counts(for: mark)
    }

    static func enter(_ event: LifecycleEvent, at place: LogPlace, _ draft: inout NodeDraft) {
        let wasSource = draft.node.isSource
        let rival = Rival(event, at: place)
        Displacements.keepClaimOfRival(followedBy: rival, &draft)
        draft.record(.rivalAppeared(rival))
        Displacements.claim(for: rival, &draft)
        if wasSource && !draft.node.isSource { draft.cancelCopiesFromNode(.sourceRestarted) }
    }

    static func forget(_ draft: inout NodeDraft) {
        Displacements.keepClaimOfRival(followedBy: nil, &draft)
        draft.record(.rivalGone)
    }

    /// Whether the event says that the rival of the node stops.
    static func isEnd(_ event: LifecycleEvent, at place: LogPlace, ofRivalOf holder: ListedNode)
        -> Bool
    {
        guard let rival = holder.rival, Statement(event)?.isEnd == true else { return false }
        return event.mark.counts(for: rival.mark) && !event.mark.counts(for: holder.profile.mark)
            && !place.isOlder(than: rival.place)
    }

    static func advance(_ draft: inout NodeDraft) {
        guard let rival = draft.node.rival else { return }
        let (holder, evidence, policy) = (draft.node, draft.whole.evidence, draft.policy)
        let heard = max(rival.place.time, evidence.rivalHeartbeat ?? .zero)
        // Without heartbeats in the policy, nothing shows that the holder still runs.
        if isGone(holder) || policy.liveness == .events, mayTakeOver(rival, heard, &draft) {
            let order = EventOrder(rival.nodeUp, at: rival.place, draft.list)
            let statements = order.laterStatements(afterWaitingFor: holder.profile.mark)
            return Starts.begin(rival.nodeUp, rivalHeard: heard, followedBy: statements, &draft)
        }
        let end = max(heard, evidence.gap?.to ?? .zero) + policy.lease * DefaultTimes.downLeases
        if draft.whole.hasProvedSilence(until: end, lease: policy.lease) {
            return forget(&draft)
        }
        if rival.isRefused || isGone(holder) { return }
        // The last heartbeat of a process can follow the `nodeUp` of its successor, whichever of the two that is.
        let interval = holder.heartbeatInterval(under: policy)
        let (holderStart, holderSign) = (holder.announced, holder.lastSign(evidence.heartbeat))
        let bothRun =
            holderSign >= rival.place.time + interval
            && (holderStart < rival.place.time || heard >= holderStart + interval)
        if bothRun { draft.record(.rivalRefused) }
    }

    private static func isGone(_ holder: ListedNode) -> Bool {
        holder.liveness != .up || holder.isLeaving && !holder.isMember
    }

    private static func mayTakeOver(_ rival: Rival, _ heard: Timestamp, _ draft: inout NodeDraft)
        -> Bool
    {
        let (holder, policy) = (draft.node, draft.policy)
        guard rival.isRefused else {
            // Unless it is surely the later one, it has to show that it has not ended before the holder began.
            let isLater =
                holder.startPlace.map(rival.place.follows) ?? (rival.place.time > holder.announced)
            return isLater || heard >= holder.announced + holder.heartbeatInterval(under: policy)
        }
        guard draft.now - heard <= policy.lease else { return false }
        // A twin must not take the name of a member with the data while that only restarts.
        let mayRestart = policy.hasData && holder.isSynced && holder.isSaidToBeDown
        return !mayRestart || draft.whole.hasReached(holder.livenessSince + policy.lease)
    }
}
