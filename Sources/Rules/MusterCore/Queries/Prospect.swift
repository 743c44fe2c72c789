package import MusterModel
internal import MusterState

/// A change that automation will start if nothing else happens.
package struct Prospect: Hashable, Sendable {
    package var node: NodeID
    /// `removal` means that the node is silent. It is removed, or replaced if its groups need a voter.
    package var rule: Rule
    /// The earliest time of its start; nil if it starts at once.
    package var due: Timestamp?
}

extension ClusterState {
    /// What automation will do for the nodes that are silent now, and what it has only reported or
    /// proposed so far.
    ///
    /// - Parameter events: the decision that is considered. The state does not contain it yet.
    package func prospects(after events: [Event], at moment: Timestamp) -> [Prospect] {
        applying(events, at: max(at, moment)).prospects
    }

    /// The state as it would be after a decision with these events.
    func applying(_ events: [Event], at moment: Timestamp) -> ClusterState {
        var next = self
        next.at = moment
        let id = CommandID(sequence: head.sequence.next, index: 0, prefix: 0)
        for event in events { next.apply(event, id: id) }
        return next
    }

    private var prospects: [Prospect] {
        guard let policy, !isPaused(at: at) else { return [] }
        let silent = nodes.compactMap { node, known -> Prospect? in
            guard policy.removesSilentNodes, isMember(node), !known.isHeld(at: at),
                !known.staysByRequest,
                let due = known.removal?.due ?? known.dueAfterSuspicion(policy, restoredAt)
            else { return nil }
            return Prospect(node: node, rule: .removal, due: due)
        }
        let withheld = proposals.filter { entry in
            policy.mode(entry.rule) == .act && !isHeld(entry.node, at: at)
                && !silent.contains { $0.node == entry.node }
        }
        return silent + withheld.map { Prospect(node: $0.node, rule: $0.rule, due: nil) }
    }
}

extension Policy {
    /// Whether automation removes or replaces silent nodes. Otherwise it only reports or proposes
    /// this.
    package var removesSilentNodes: Bool { removal == .act || replacement == .act }
}

extension NodeState {
    /// The end of the removal delay if a suspect node stays silent; nil for other nodes.
    fileprivate func dueAfterSuspicion(_ policy: Policy, _ restored: Timestamp?) -> Timestamp? {
        guard liveness == .suspect else { return nil }
        let leases = Policy.downLeases - Policy.suspectLeases
        let since = max(
            livenessSince, restored.map { $0 + policy.lease * Policy.suspectLeases } ?? .zero)
        return since + policy.lease * leases + policy.removalDelay
    }
}
