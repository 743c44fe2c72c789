package import MusterModel
internal import MusterState

/// A change that automation will start if nothing else happens.
package struct UpcomingChange: Hashable, Sendable {
    package var node: NodeID
    /// The kind of automation that will act. `removal` also covers the replacement of a silent
    /// node.
    package var rule: Rule
    /// The earliest time at which the change starts; nil if it starts at once.
    package var due: Timestamp?
}

extension ClusterState {
    /// The changes that automation would start after a decision: removals of silent nodes, and open
    /// proposals whose kind of automation is then in the mode `act`.
    ///
    /// - Parameter events: the events of that decision, which are not applied to this state yet.
    package func upcomingChanges(after events: [Event], at moment: Timestamp) -> [UpcomingChange] {
        applying(events, at: max(at, moment)).upcomingChanges
    }

    /// The state as it would be after a decision with these events.
    func applying(_ events: [Event], at moment: Timestamp) -> ClusterState {
        var next = self
        next.at = moment
        let id = CommandID(sequence: head.sequence.next, index: 0, prefix: 0)
        for event in events { next.apply(event, id: id) }
        return next
    }

    private var upcomingChanges: [UpcomingChange] {
        guard let policy, !isPaused(at: at) else { return [] }
        let silent = nodes.compactMap { node, nodeState -> UpcomingChange? in
            guard policy.removesSilentNodes, isMember(node), !nodeState.isHeld(at: at),
                !nodeState.staysByRequest,
                let due = nodeState.removal?.due
                    ?? nodeState.projectedRemovalTime(policy, restoredAt)
            else { return nil }
            return UpcomingChange(node: node, rule: .removal, due: due)
        }
        let proposalsToCarryOut = proposals.filter { proposal in
            policy.mode(proposal.rule) == .act && !isHeld(proposal.node, at: at)
                && !silent.contains { $0.node == proposal.node }
        }
        return silent
            + proposalsToCarryOut.map { UpcomingChange(node: $0.node, rule: $0.rule, due: nil) }
    }
}

extension NodeState {
    /// The end of the removal delay if a suspect node stays silent; nil for other nodes.
    fileprivate func projectedRemovalTime(_ policy: Policy, _ restored: Timestamp?) -> Timestamp? {
        guard liveness == .suspect else { return nil }
        let leases = Policy.downLeases - Policy.suspectLeases
        let since = max(
            livenessSince, restored.map { $0 + policy.lease * Policy.suspectLeases } ?? .zero)
        return since + policy.lease * leases + policy.removalDelay
    }
}
