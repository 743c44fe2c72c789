package import MusterModel

// Rule 7.10: when automation is switched on, or a delay changes, it does not act at once on what it
// has only watched before. Full removal delays start again.

extension Decider {
    /// What follows a new policy for the nodes that are silent now.
    func switchedOn(from old: Policy?, to new: Policy) -> [Event] {
        guard let old else { return [] }
        let rules = Rule.allCases.filter {
            $0.isOfSilence && old.mode($0) != .act && new.mode($0) == .act
        }
        let ended = cluster.proposals.filter { rules.contains($0.rule) && isOfSilence($0) }
            .map {
                Event.proposal(.ended($0.rule, $0.node, Refusal.superseded($0.node)))
            }
        if rules.isEmpty && old.removalDelay == new.removalDelay { return [] }
        return ended
            + nodes.compactMap { node, known in
                guard let removal = known.removal else { return nil }
                let due = now + new.removalDelay
                // A person may have put it off for longer.
                let isExtended = removal.due > removal.since + old.removalDelay
                return .removal(
                    .rescheduled(
                        node, due: isExtended ? max(removal.due, due) : due, why: .released))
            }
    }

    /// The full removal delay of a node that is released from its hold; empty if it has none.
    func restartedDeadline(of node: NodeID) -> [Event] {
        guard let policy, let removal = nodes[node]?.removal else { return [] }
        return [restarted(node, removal, policy, .released)]
    }

    private func isOfSilence(_ entry: Proposal) -> Bool { nodes[entry.node]?.removal != nil }
}

extension Rule {
    /// Whether it applies to silent nodes, after the removal delay.
    fileprivate var isOfSilence: Bool { self == .removal || self == .replacement }
}

extension Policy {
    /// Whether automation removes or replaces silent nodes. Otherwise it only reports or proposes
    /// this.
    package var removesSilentNodes: Bool { removal == .act || replacement == .act }
}

/// A change that automation will start if nothing else happens.
package struct Prospect: Hashable, Sendable {
    package var node: NodeID
    /// `removal`: the node is silent. It is removed, or replaced if its groups need a voter.
    package var rule: Rule
    /// Not before this time; nil: immediately.
    package var due: Timestamp?
}

extension ClusterState {
    /// What automation will do for the nodes that are silent now, and what it has only reported or
    /// proposed so far.
    ///
    /// - Parameter events: the decision that is considered. The state does not contain it yet.
    package func prospects(after events: [Event], at moment: Timestamp) -> [Prospect] {
        var next = self
        next.at = max(at, moment)
        let id = CommandID(sequence: head.sequence.next, index: 0, prefix: 0)
        for event in events { next.apply(event, id: id) }
        return next.prospects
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
