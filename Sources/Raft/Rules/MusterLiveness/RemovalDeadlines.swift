package import MusterModel
package import MusterVerdicts

/// Rules 6.7 and 7.10: when does the delay before a removal start again?
///
/// The delay gives an operator time to bring a silent node back. It restarts in full after every
/// period in which Muster could not have removed the node, such as a maintenance hold or a pause of
/// automation. A deadline that an operator has extended is never shortened.
///
/// For example, the delay is 5 minutes, and the hold of the silent n4 ends at 11:00. n4 is not
/// removed before 11:05.
package struct RemovalDeadlines: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that gives the node its full delay again; empty if its removal is not pending.
    package func eventsRestartingDelay(of node: NodeID, because why: RemovalEvent.RescheduleReason)
        -> [Event]
    {
        guard situation.hasPolicy, let removal = nodes[node]?.removal else { return [] }
        return [eventRestartingDelay(removal, of: node, because: why)]
    }

    /// The events that give all matching pending removals their full delay again.
    ///
    /// - Parameter start: the earliest beginning of the delay. It is in the future if the log's clock
    ///   was set back.
    package func eventsRestartingAllDelays(
        because why: RemovalEvent.RescheduleReason, notBefore start: Timestamp = .zero,
        where isIncluded: (PendingRemoval) -> Bool = { _ in true }
    ) -> [Event] {
        guard situation.hasPolicy else { return [] }
        return nodes.compactMap { node, nodeState in
            nodeState.removal.flatMap {
                isIncluded($0)
                    ? eventRestartingDelay($0, of: node, because: why, notBefore: start) : nil
            }
        }
    }

    func eventRestartingDelay(
        _ removal: PendingRemoval, of node: NodeID, because why: RemovalEvent.RescheduleReason,
        notBefore start: Timestamp = .zero
    ) -> Event {
        let due = max(now, start) + policy.removalDelay
        return .removal(.rescheduled(node, due: max(removal.due, due), why: why))
    }

    /// The events that restart all removal delays if a new policy enables automatic removals or
    /// changes the delay. This keeps a new policy from removing silent nodes at once.
    package func events(afterPolicyBecomes new: Policy) -> [Event] {
        guard let old = cluster.policy else { return [] }
        let switchedOn = [Rule.removal, .replacement].filter {
            old.mode($0) != .act && new.mode($0) == .act
        }
        if switchedOn.isEmpty && old.removalDelay == new.removalDelay { return [] }
        let endedProposals = cluster.proposals
            .filter { switchedOn.contains($0.rule) && nodes[$0.node]?.removal != nil }
            .map {
                Event.proposal(.ended($0.rule, $0.node, Refusal.ended($0.node, .automationActs)))
            }
        return endedProposals
            + nodes.compactMap { node, nodeState in
                guard let removal = nodeState.removal else { return nil }
                let due = now + new.removalDelay
                // Keep a later deadline if an operator has extended it.
                let isExtended = removal.due > removal.since + old.removalDelay
                return .removal(
                    .rescheduled(
                        node, due: isExtended ? max(removal.due, due) : due, why: .released))
            }
    }
}
