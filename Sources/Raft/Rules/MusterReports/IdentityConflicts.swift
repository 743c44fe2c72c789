package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 1.6: do two processes use the name of one node?
///
/// A conflict begins if an older process, or one with another disk, still sends heartbeats more
/// than a lease after the node's latest start. It ends when the node has restarted, and no other
/// process was heard for a lease. It ends without a restart if the heartbeats were only delayed.
/// During a conflict, the node is not healthy and gets no commands, because both processes could
/// vote in its name.
///
/// For example, the machine of n2 is cloned, and both copies run. The conflict lasts until an
/// operator stops the clone and restarts n2.
package struct IdentityConflicts: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that records a conflict with the process or disk `other`; empty if that conflict
    /// is already recorded.
    static func eventsRecordingConflict(_ nodeState: NodeState, with other: Identifier) -> [Event] {
        let node = nodeState.identity.node
        let refusal = Refusal.identityConflict(node, "\(other)")
        return nodeState.conflict == refusal ? [] : [.node(.identityConflict(node, refusal))]
    }

    /// The event if the heartbeats show that a conflict of the node has begun or ended.
    package func eventsIfConflictBeginsOrEnds(for nodeState: NodeState) -> [Event] {
        let node = nodeState.identity.node
        guard let heard = evidence.node(node), heard.identity == nodeState.identity else {
            return []
        }
        let rival = heard.rival.flatMap { $0.heard.appended > nodeState.started ? $0 : nil }
        guard nodeState.conflict != nil else {
            guard let rival, rival.heard.appended - nodeState.started > policy.lease,
                now - rival.heard.appended <= policy.lease
            else { return [] }
            let isSameDisk = rival.store == nodeState.identity.store
            // Heartbeats from a new disk may arrive before its announcement. They are a conflict
            // only if the old disk sends heartbeats at the same time.
            let isOverlap = rival.heard.appended - heard.heard.appended <= policy.lease
            if !isSameDisk && !isOverlap { return [] }
            return Self.eventsRecordingConflict(
                nodeState, with: isSameDisk ? rival.boot : rival.store)
        }
        let hasNewerStart = nodeState.conflictStart.map { nodeState.identity.start > $0 } ?? false
        guard hasNewerStart || rival.map({ wasDelayedHeartbeat($0, nodeState) }) == true,
            situation.hasPassed(nodeState.started + policy.lease),
            now - heard.heard.appended <= policy.lease,
            rival.map({ now - $0.heard.appended > policy.lease }) ?? true
        else { return [] }
        return [.node(.conflictEnded(node))]
    }

    /// Whether the conflicting heartbeats were only delayed packets of the node's previous process.
    /// After a network partition, Linux can deliver such packets for up to two minutes.
    private func wasDelayedHeartbeat(_ rival: NodeEvidence.Rival, _ nodeState: NodeState) -> Bool {
        rival.store == nodeState.identity.store && rival.start < nodeState.identity.start
            && rival.heard.appended - nodeState.started <= .seconds(120)
            && situation.hasPassed(rival.heard.appended + policy.lease * 2)
    }
}
