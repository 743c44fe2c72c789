package import MusterValues

/// Rule 10.5: what do the heartbeats of a node show?
///
/// ```
///        silent for a lease          for three leases
///  up ───────────────────────► suspect ────────────────► down ──► its removal is scheduled
///   ▲                             │                        │
///   └─────────────────────────────┴────────────────────────┘
///                        a heartbeat
/// ```
///
/// Silence counts only while the node could have been heard: never from before a gap in all heartbeats,
/// or from before a restore. Only the node itself can show that it is up.
enum Silence {
    static func advance(_ draft: inout NodeDraft) {
        let (node, lease) = (draft.node, draft.policy.lease)
        // A suspicion runs its course, even if the policy has stopped expecting heartbeats.
        guard draft.policy.expectsHeartbeats || node.liveness == .suspect else { return }
        let (heard, since) = (node.lastHeard(draft.whole.evidence.heartbeat), silentSince(draft))
        let eventCount = draft.whole.outcome.events.count
        switch node.liveness {
        case .up where draft.whole.hasReached(since + lease + .milliseconds(1)):
            draft.record(.suspected(lastHeard: heard, by: nil))
        case .suspect
        where draft.whole.hasReached(since + lease * DefaultTimes.downLeases + .milliseconds(1)):
            draft.record(.fellSilent(lastHeard: heard))
            scheduleRemoval(&draft)
        case .suspect where isHeardAgain(at: heard, draft),
            .down where isHeardAgain(at: heard, draft):
            if isTrailingHeartbeat(at: heard, draft) { return }
            draft.record(.returned)
            if node.removal != nil { draft.record(.removalCancelled(why: .heard)) }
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
        let heartbeat = draft.whole.evidence.heartbeat
        let lateAfter = policy.heartbeatInterval * 2
        if isUp {
            let lastSign = max(node.lastHeard(heartbeat), node.seenUp ?? .zero)
            guard policy.expectsHeartbeats || node.removal != nil, draft.now - lastSign > lateAfter
            else { return }
            draft.record(.seenUp(by: observer))
            if let event = draft.whole.restartOfDelay(of: node, because: .evidence) {
                draft.record(event)
            }
        } else if policy.expectsHeartbeats, node.liveness == .up {
            let heard = node.lastHeard(heartbeat)
            if draft.now - heard > lateAfter {
                draft.record(.suspected(lastHeard: heard, by: observer))
            }
        }
    }

    private static func silentSince(_ draft: NodeDraft) -> Timestamp {
        let evidence = draft.whole.evidence
        return max(
            draft.node.lastHeard(evidence.heartbeat), draft.node.seenUp ?? .zero,
            evidence.gap?.to ?? .zero, draft.list.restoredAt ?? .zero)
    }

    private static func isHeardAgain(at heard: Timestamp, _ draft: NodeDraft) -> Bool {
        draft.now - heard <= draft.policy.lease && heard > draft.node.livenessSince
    }

    /// The last heartbeat of a process can reach the log after its `nodeDown`, which is in another topic.
    private static func isTrailingHeartbeat(at heard: Timestamp, _ draft: NodeDraft) -> Bool {
        draft.node.liveness == .down
            && heard - draft.node.livenessSince < draft.policy.heartbeatInterval
    }

    private static func scheduleRemoval(_ draft: inout NodeDraft) {
        guard draft.node.isMember, draft.node.removal == nil, !draft.node.staysByRequest else {
            return
        }
        draft.record(.removalScheduled(due: draft.now + draft.policy.removalDelay))
    }
}

extension ListedNode {
    /// When its present process last showed that it runs.
    package func lastHeard(_ heartbeat: Timestamp?) -> Timestamp {
        max(started, liveness == .up ? livenessSince : started, heartbeat ?? started)
    }
}
