internal import MusterLiveness
package import MusterModel
internal import MusterPermits
internal import MusterState
package import MusterVerdicts

/// Section 10 of the rules: who is a member, if lifecycle events alone decide that?
///
/// ```
///          nodeUp               synced              nodeDown and the delay,
///  known ─────────► joining ───────────► member ─────────────────────────► removed
///                  syncGroup            addMember   nodeLeaving, request   removeMember
/// ```
///
/// Such a cluster has no groups, so these rules take the place of changes, seats and proofs. Holds,
/// modes, heartbeats and removal delays are those of all clusters. The invariants are:
///
/// - A decision adds or removes at most one member, and announces that with the next version.
/// - A node has the data only if it is the founder, has finished its open copy, or was adopted.
/// - The source of an open copy has had the data, and has not been down, since the copy was ordered.
/// - A member with the data goes only while another one is up, unless a request accepts the loss.
///
/// `LifecycleFacts` and `ListRequests` answer inputs, together with the step that follows for their node.
/// Wake-ups take the steps that had to wait: `ListJoins` and `ListRemovals` have both.
package struct ListRules: ListComponent {
    /// A node that is gone stays in the state for so long. Until then, its heartbeat alone brings it back.
    private static let retention: Duration = .seconds(24 * 60 * 60)
    private static let forgottenPerDecisionMax = 256

    package let situation: Situation

    /// Nil for a Raft cluster.
    package init?(_ situation: Situation) {
        guard situation.cluster.hasMemberList else { return nil }
        self.situation = situation
    }

    /// - Parameter digest: tells a repeated event; nil if the fact has no id.
    package func events(for fact: Fact, digest: UInt64?) -> [Event] {
        LifecycleFacts(situation: situation).events(for: fact, digest: digest)
    }

    /// The answer to a request; nil if it is answered as in any cluster.
    package func events(for request: Request) throws(RefusalError) -> NonEmptyEvents? {
        try ListRequests(situation: situation).events(for: request).flatMap { NonEmptyEvents($0) }
    }

    /// The events that are due for a subject.
    package func events(for subject: Subject) -> [Event] {
        switch subject {
        case .liveness: return eventsOfPeriodicChecks
        case .change(let node): return events(of: node, advanceNode)
        case .removal(let node): return events(of: node, removals.advance)
        case .announcements(let version):
            let isNew = list.announcements.first?.command.version.map { $0 <= version } ?? false
            return isNew ? [.list(.announced(version))] : []
        case .blindness(let why):
            guard case .act(let events) = BlindnessGuard(situation).verdict(on: why) else {
                return []
            }
            return events.all
        case .placement, .seats, .request, .old: return []
        }
    }

    private func events(of name: NodeID, _ advance: (inout NodeDecision) -> Void) -> [Event] {
        guard let node = nodes[name] else { return [] }
        var decision = NodeDecision(node, situation)
        advance(&decision)
        return decision.events
    }

    private func advanceNode(_ decision: inout NodeDecision) {
        // A suspicion runs its course, even if the policy has stopped expecting heartbeats.
        if policy.expectsHeartbeats || decision.node.liveness == .suspect {
            switch NodeLiveness(situation).transition(of: decision.node) {
            case .none: break
            case .returned where hasOnlyTrailingHeartbeats(decision.node): break
            case .fellSilent(let events), .returned(let events), .removalScheduled(let events):
                for event in events.all { decision.record(event) }
                if decision.node.liveness == .down { decision.endWorkOfAbsentNode() }
                decision.withdrawProposals()
            }
        }
        joins.advance(&decision)
    }

    /// Rule 10.5: the last heartbeat of a process can reach the log after its `nodeDown`, which is in another topic.
    private func hasOnlyTrailingHeartbeats(_ node: NodeState) -> Bool {
        node.liveness == .down
            && node.lastHeard(evidence) - node.livenessSince < policy.heartbeatInterval
    }

    private var eventsOfPeriodicChecks: [Event] {
        // No fact leads to a look at all nodes, so the nodes that come and go meanwhile rely on this wake-up.
        situation.scheduleWakeUp(
            at: now + (policy.expectsHeartbeats ? policy.lease : Self.retention))
        if policy.expectsHeartbeats, let gap = BlindnessGuard(situation).eventsForNewHeartbeatGap {
            return gap.all
        }
        let departed = nodes.values.filter(mayBeForgotten).prefix(Self.forgottenPerDecisionMax)
        return MaintenanceHolds(situation).expiryEvents
            + departed.map { .node(.forgotten($0.identity.node)) }
    }

    /// An excluded node stays, because it would otherwise return like a new one.
    private func mayBeForgotten(_ node: NodeState) -> Bool {
        guard !node.isAdmitted, node.liveness == .down || node.leaving, !node.listing.isExcluded,
            node.hold == nil
        else { return false }
        return now - max(node.livenessSince, node.listing.departure?.at ?? .zero) >= Self.retention
    }
}
