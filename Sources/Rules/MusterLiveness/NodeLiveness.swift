package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rules 3.3 to 3.5: is this node up, suspect or down?
///
/// ```
///        silent for a lease          silent for longer
///  up ───────────────────────► suspect ────────────────► down ──► its removal is scheduled
///   ▲                             │                        │
///   └─────────────────────────────┴────────────────────────┘
///                        a heartbeat
/// ```
///
/// Silence is measured in the log's time, and only while the manager could have heard the node. So it
/// never counts from before a gap in all heartbeats, or from before a restore of the log.
///
/// Being down removes nobody. `PendingRemovals` says what else is needed.
package struct NodeLiveness: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// What the heartbeats mean for one node.
    package enum Transition {
        /// Its recorded liveness is right, and its removal is scheduled if it should be.
        case none
        /// It has become suspect or down.
        case fellSilent(Events)
        /// It is heard again.
        case returned(Events)
        /// It is down, and lacked the deadline for its removal.
        case scheduled(Events)
    }

    /// Whether the node is up, and was heard recently enough to stay so.
    package func staysUp(_ known: borrowing NodeState) -> Bool {
        known.liveness == .up && !situation.hasPassed(silentSince(known) + suspectAfter)
    }

    /// The change of the node's liveness that is due now.
    package func transition(of known: NodeState) -> Transition {
        let (node, heard) = (known.identity.node, known.lastHeard(evidence))
        let silent = silentSince(known)
        switch known.liveness {
        case .unknown: return .none
        case .up:
            guard situation.hasPassed(silent + suspectAfter) else { return .none }
            return .fellSilent(Events(.node(.suspected(node, lastHeard: heard, by: nil))))
        case .suspect where situation.hasPassed(silent + policy.lease * Policy.downLeases):
            return .fellSilent(Events(.node(.down(node, lastHeard: heard))).then(schedule(known)))
        case .suspect, .down:
            if now - heard <= policy.lease, heard > known.livenessSince {
                let cancelled: [Event] =
                    known.removal == nil ? [] : [.removal(.cancelled(node, why: .heard))]
                return .returned(Events(.node(.returned(node))).then(cancelled))
            }
            guard known.liveness == .down, let deadline = Events(schedule(known)) else {
                return .none
            }
            return .scheduled(deadline)
        }
    }

    // MARK: What other nodes say

    /// Rule 2.7: the events if another node reports this one as down. That only makes it suspect sooner,
    /// and only if its own heartbeats are late.
    package func events(forReportedDown opinion: NodeOpinion) -> [Event] {
        guard let known = nodes[opinion.node], known.liveness == .up, situation.isManaged else {
            return []
        }
        let heard = evidence.node(opinion.node)?.heard.appended ?? known.started
        if now - heard <= policy.heartbeatInterval * 2 { return [] }
        return [.node(.suspected(opinion.node, lastHeard: heard, by: opinion.observer))]
            + AcknowledgedEntries(situation).note(of: known, inGroupsWith: [opinion.node])
    }

    /// Rule 2.7: the events if another node reports this one as up. Its silence counts from this moment, and
    /// a pending removal starts again in full. The node does not become up, so no automation starts.
    package func events(forReportedUp opinion: NodeOpinion) -> [Event] {
        let node = opinion.node
        guard situation.isManaged, let known = nodes[node], known.liveness != .unknown,
            now - known.lastSignOfLife(evidence) > policy.heartbeatInterval * 2
        else { return [] }
        return [.node(.seenUp(node, by: opinion.observer))]
            + RemovalDeadlines(situation).restart(of: node, because: .evidence)
    }

    // MARK: Silence

    private var suspectAfter: Duration { policy.lease * Policy.suspectLeases }

    /// The start of a node's silence. It is not before the last gap or restore. If no node was heard
    /// since removals were frozen, it is not before the freeze either, because the log's clock may have jumped.
    private func silentSince(_ known: borrowing NodeState) -> Timestamp {
        let heard = known.lastSignOfLife(evidence)
        let from = max(heard, evidence.gap?.to ?? heard, cluster.restoredAt ?? heard)
        guard let freeze = cluster.freeze, let newest = evidence.newest,
            newest.appended <= freeze.since
        else { return from }
        return max(from, freeze.since)
    }

    /// Rule 6.7: each member that is down has a deadline, unless a person has cancelled its removal.
    private func schedule(_ known: NodeState) -> [Event] {
        let node = known.identity.node
        guard situation.isManaged, known.removal == nil, !known.staysByRequest,
            cluster.isMember(node), !PendingRemovals(situation).hasChangeThatEndsFirst(node)
        else { return [] }
        return [
            .removal(.scheduled(node, store: known.identity.store, due: now + policy.removalDelay))
        ]
    }
}
