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
/// The invariants of this module are:
///
/// - Silence is measured in the log's time, and only while the manager could have heard the node.
///   So it never counts from before a gap in all heartbeats, or from before a restore of the log.
/// - Only the node itself can show that it is up. Reports of other nodes only change how soon it
///   becomes suspect, goes down or is removed.
/// - Silence alone removes no node. `PendingRemovals` says what else is needed.
///
/// For example, the lease is 10 seconds, and the last heartbeat of n4 came at 10:00:00. n4 is
/// suspect after 10:00:10, and down after 10:00:30.
package struct NodeLiveness: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// A change of a node's liveness, with the events that record it.
    package enum Transition {
        /// Nothing has to be recorded for the node.
        case none
        /// The node has become suspect or down.
        case fellSilent(NonEmptyEvents)
        /// The node sends heartbeats again.
        case returned(NonEmptyEvents)
        /// The node was already down, and now gets a deadline for its removal.
        case removalScheduled(NonEmptyEvents)
    }

    /// Whether the node is up, and was heard recently enough to stay so.
    package func staysUp(_ nodeState: borrowing NodeState) -> Bool {
        nodeState.liveness == .up
            && !situation.hasPassed(silentSince(nodeState) + silenceBeforeSuspicion)
    }

    /// The change of the node's liveness that is due now.
    package func transition(of nodeState: NodeState) -> Transition {
        let (node, heard) = (nodeState.identity.node, nodeState.lastHeard(evidence))
        let silenceStart = silentSince(nodeState)
        switch nodeState.liveness {
        case .unknown: return .none
        case .up:
            guard situation.hasPassed(silenceStart + silenceBeforeSuspicion) else { return .none }
            return .fellSilent(NonEmptyEvents(.node(.suspected(node, lastHeard: heard, by: nil))))
        case .suspect where situation.hasPassed(silenceStart + policy.lease * Policy.downLeases):
            let down = NodeEvent.down(
                node, lastHeard: heard, isExcused: isSilenceExcused(nodeState))
            return .fellSilent(
                NonEmptyEvents(.node(down)).appending(
                    eventsSchedulingRemoval(nodeState)))
        case .suspect, .down:
            if now - heard <= policy.lease, heard > nodeState.livenessSince {
                let cancelled: [Event] =
                    nodeState.removal == nil ? [] : [.removal(.cancelled(node, why: .heard))]
                let isExcused = nodeState.liveness == .suspect && isSilenceExcused(nodeState)
                return .returned(
                    NonEmptyEvents(.node(.returned(node, isExcused: isExcused))).appending(
                        cancelled))
            }
            guard nodeState.liveness == .down,
                let deadline = NonEmptyEvents(eventsSchedulingRemoval(nodeState))
            else { return .none }
            return .removalScheduled(deadline)
        }
    }

    /// Rule 3.8: whether the silence of a suspect node is left out of its flap score, because no
    /// node at all is being heard, or such an outage has just ended. The log is then the likely
    /// cause, and a few outages of the log would otherwise mark all nodes as flapping.
    ///
    /// A node whose score is zero is not excused, because one silence does not make it flap.
    private func isSilenceExcused(_ nodeState: NodeState) -> Bool {
        guard cluster.freeze != nil, nodeState.flaps.points(at: now) > 0, !nodeState.stopAnnounced
        else { return false }
        let isOutageGoingOn =
            evidence.newestHeartbeat.map { now - $0.appended > policy.lease } ?? true
        let outageEnd = evidence.latestHeartbeatGap?.to ?? .zero
        let hasOutageJustEnded =
            outageEnd >= nodeState.livenessSince && now - outageEnd <= policy.lease
        return isOutageGoingOn || hasOutageJustEnded
    }

    // MARK: What other nodes say

    /// Rule 2.7: handles a report by one node that another node is down. The reported node becomes
    /// suspect early, but only if its own heartbeats are late too.
    package func events(forReportedDown opinion: NodeOpinion) -> [Event] {
        guard let nodeState = nodes[opinion.node], nodeState.liveness == .up, situation.hasPolicy
        else { return [] }
        let heard = evidence.node(opinion.node)?.heard.appended ?? nodeState.started
        if now - heard <= policy.heartbeatInterval * 2 { return [] }
        return [.node(.suspected(opinion.node, lastHeard: heard, by: opinion.observer))]
            + AcknowledgedEntries(situation).eventsRecordingAcknowledgedIndexes(
                of: nodeState, inGroupsWith: [opinion.node])
    }

    /// Rule 2.7: handles a report by one node that a silent node is up. The silent node's timeouts
    /// and removal delay restart, but only its own heartbeat can mark it as up.
    package func events(forReportedUp opinion: NodeOpinion) -> [Event] {
        let node = opinion.node
        guard situation.hasPolicy, let nodeState = nodes[node], nodeState.liveness != .unknown,
            now - nodeState.lastSignOfLife(evidence) > policy.heartbeatInterval * 2
        else { return [] }
        return [.node(.seenUp(node, by: opinion.observer))]
            + RemovalDeadlines(situation).eventsRestartingDelay(of: node, because: .evidence)
    }

    // MARK: Silence

    private var silenceBeforeSuspicion: Duration { policy.lease * Policy.suspectLeases }

    /// The time from which the node's silence is measured. That is its last sign of life, or the
    /// end of the last gap in all heartbeats, or the last restore of the log, whichever is latest.
    ///
    /// If no node was heard since removals were frozen, silence counts from the freeze, because the
    /// log's clock may have jumped.
    private func silentSince(_ nodeState: borrowing NodeState) -> Timestamp {
        let heard = nodeState.lastSignOfLife(evidence)
        let from = max(heard, evidence.latestHeartbeatGap?.to ?? heard, cluster.restoredAt ?? heard)
        guard let freeze = cluster.freeze, let newest = evidence.newestHeartbeat,
            newest.appended <= freeze.since
        else { return from }
        return max(from, freeze.since)
    }

    /// Rule 6.7: the event that schedules the removal of a member that is down. Empty if the
    /// removal is already scheduled, was cancelled by an operator, or has to wait for another
    /// change.
    private func eventsSchedulingRemoval(_ nodeState: NodeState) -> [Event] {
        let node = nodeState.identity.node
        guard situation.hasPolicy, nodeState.removal == nil, !nodeState.staysByRequest,
            cluster.isMember(node), !PendingRemovals(situation).hasChangeBlockingRemoval(node)
        else { return [] }
        return [
            .removal(
                .scheduled(node, store: nodeState.identity.store, due: now + policy.removalDelay))
        ]
    }
}
