import MusterValues

/// Rules 10.5 and 10.15: what do the heartbeats of a node show?
///
/// ```
///        silent for a lease          for three leases
///  up ───────────────────────► suspect ────────────────► down ──► its removal is scheduled
///   ▲                             │                        │
///   └─────────────────────────────┴────────────────────────┘
///                        a heartbeat
/// ```
///
/// Silence counts only while the node could have been heard: not before the end of a gap or before a restore,
/// and not beyond the manager's proof that the log works. Only the node itself can show that it is up.
enum Silence {
    static func advance(_ draft: inout NodeDraft) {
        noteKindOfHeartbeats(&draft)
        let (node, lease) = (draft.node, draft.node.lease(under: draft.policy))
        // A suspicion runs its course, even if the policy has stopped expecting heartbeats.
        guard node.isWatched(under: draft.policy) || node.liveness == .suspect else { return }
        let heard = node.lastHeard(draft.whole.evidence.heartbeat)
        let since = silentSince(draft) + .milliseconds(1)
        let downAt = max(
            since + lease * DefaultTimes.downLeases,
            earliestEnd(ofSuspicionSince: node.livenessSince, due: since + lease, lease: lease))
        let interval = node.heartbeatInterval(under: draft.policy)
        let eventCount = draft.whole.outcome.events.count
        switch node.liveness {
        case .up where draft.whole.hasProvedSilence(until: since + lease, lease: lease):
            suspect(lastHeard: heard, by: nil, &draft)
        case .suspect where draft.whole.hasProvedSilence(until: downAt, lease: lease):
            draft.record(.fellSilent(lastHeard: heard))
            scheduleRemoval(&draft)
        case .suspect where isHeardAgain(at: heard, draft), .down where heard > node.livenessSince:
            if let report = lastReport(of: node), heard - report < interval {
                // The last heartbeat of a process can reach the log after its `nodeDown`, which is in another topic.
                if heard - node.livenessSince >= interval { restartDelay(after: report, &draft) }
                return
            }
            draft.record(.returned)
            if node.removal != nil { draft.record(.removalCancelled(why: .heard)) }
            // A heartbeat that a manager reads late still shows that the node was not down.
            if draft.now - heard > lease { suspect(lastHeard: heard, by: nil, &draft) }
        case .down: scheduleRemoval(&draft)
        case .up, .suspect: break
        }
        guard draft.whole.outcome.events.count > eventCount else { return }
        if draft.node.liveness == .down { draft.endWorkOfAbsentNode() }
        draft.withdrawProposals()
    }

    /// Rule 2.7: what another node says only changes how soon a silent node is suspected or removed.
    static func weighOpinion(of observer: Principal, isUp: Bool, _ draft: inout NodeDraft) {
        let (node, policy) = (draft.node, draft.policy)
        let heard = node.lastHeard(draft.whole.evidence.heartbeat)
        let lateAfter = policy.heartbeatInterval * 2
        if isUp {
            let lastSign = max(heard, node.seenUp ?? .zero)
            guard node.isWatched(under: policy) || node.removal != nil,
                draft.now - lastSign > lateAfter
            else { return }
            draft.record(.seenUp(by: observer))
            if let event = draft.whole.restartOfDelay(of: node, because: .evidence) {
                draft.record(event)
            }
        } else if node.isWatched(under: policy), node.liveness == .up {
            let end = max(heard, draft.whole.evidence.gap?.to ?? .zero) + lateAfter
            if draft.whole.hasProvedSilence(until: end + .milliseconds(1), lease: lateAfter) {
                suspect(lastHeard: heard, by: observer, &draft)
            }
        }
    }

    private static func noteKindOfHeartbeats(_ draft: inout NodeDraft) {
        let (node, evidence) = (draft.node, draft.whole.evidence)
        guard draft.policy.liveness != .events, let heard = evidence.heartbeat,
            node.departure == nil || heard >= node.announced,
            node.heartbeatKind == nil || node.heartbeatKind == .anonymous && evidence.isMarked
        else { return }
        draft.record(.watched(evidence.isMarked ? .marked : .anonymous))
    }

    private static func suspect(
        lastHeard: Timestamp, by observer: Principal?, _ draft: inout NodeDraft
    ) {
        let before = draft.node
        draft.record(.suspected(lastHeard: lastHeard, by: observer))
        let lastRan = before.lastSign(draft.whole.evidence.heartbeat)
        DataTrust.noteAbsence(of: before, lastRan: lastRan, &draft)
    }

    /// A new manager may not know of the gap that has made a suspicion late. That gap may also have taken
    /// up to half of the lease before the suspicion.
    private static func earliestEnd(
        ofSuspicionSince start: Timestamp, due: Timestamp, lease: Duration
    ) -> Timestamp {
        let wasLate = start > due + lease / 2
        return start + lease * (DefaultTimes.downLeases - 1) + (wasLate ? lease / 2 : .zero)
    }

    private static func silentSince(_ draft: NodeDraft) -> Timestamp {
        let evidence = draft.whole.evidence
        return max(
            draft.node.lastHeard(evidence.heartbeat), draft.node.seenUp ?? .zero,
            evidence.gap?.to ?? .zero, draft.list.restoredAt ?? .zero)
    }

    private static func isHeardAgain(at heard: Timestamp, _ draft: NodeDraft) -> Bool {
        draft.now - heard <= draft.node.lease(under: draft.policy)
            && heard > draft.node.livenessSince
    }

    /// When a `nodeDown` has last said that the node is down; nil if it is not down, or only silent.
    private static func lastReport(of node: ListedNode) -> Timestamp? {
        guard node.liveness == .down else { return nil }
        // A `nodeDown` about a node that is down already changes nothing else.
        let reports = node.statements.all.filter {
            $0.statement.kind == .nodeDown && $0.statement.mark.counts(for: node.profile.mark)
        }
        return (reports.map(\.place.time) + (node.isSaidToBeDown ? [node.livenessSince] : [])).max()
    }

    /// A manager may read a second `nodeDown` before the heartbeats that refute the first. The delay counts from the second.
    private static func restartDelay(after report: Timestamp, _ draft: inout NodeDraft) {
        guard let removal = draft.node.removal, removal.since < report,
            let event = draft.whole.restartOfDelay(of: draft.node, because: .evidence)
        else { return }
        draft.withdrawProposals()
        draft.record(event)
    }

    private static func scheduleRemoval(_ draft: inout NodeDraft) {
        guard draft.node.isMember, draft.node.removal == nil, !draft.node.staysByRequest else {
            return
        }
        draft.record(.removalScheduled(due: draft.now + draft.policy.removalDelay))
    }
}
