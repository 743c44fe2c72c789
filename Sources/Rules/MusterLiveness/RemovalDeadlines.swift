package import MusterModel
package import MusterVerdicts

/// Rules 6.7 and 7.10: when does the delay before a removal start again?
///
/// The delay gives a silent node and its operator time. It counts only while Muster would act at its end.
/// So it starts again in full after a gap, a freeze, a hold or a pause, and when automation is switched on.
/// A deadline that a person has put off never moves to an earlier time.
package struct RemovalDeadlines: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that gives the node its full delay again; empty if its removal is not pending.
    package func restart(of node: NodeID, because why: RemovalEvent.RescheduleReason) -> [Event] {
        guard situation.isManaged, let removal = nodes[node]?.removal else { return [] }
        return [restart(removal, of: node, because: why)]
    }

    /// The events that give all matching pending removals their full delay again.
    package func restartAll(
        because why: RemovalEvent.RescheduleReason,
        where isMeant: (PendingRemoval) -> Bool = { _ in true }
    ) -> [Event] {
        guard situation.isManaged else { return [] }
        return nodes.compactMap { node, known in
            known.removal.flatMap { isMeant($0) ? restart($0, of: node, because: why) : nil }
        }
    }

    func restart(
        _ removal: PendingRemoval, of node: NodeID, because why: RemovalEvent.RescheduleReason
    ) -> Event {
        .removal(.rescheduled(node, due: max(removal.due, now + policy.removalDelay), why: why))
    }

    /// What a new policy means for the nodes that are silent now. If it switches removals on or changes
    /// their delay, automation does not act at once on what it has only watched before.
    package func events(afterPolicyBecomes new: Policy) -> [Event] {
        guard let old = cluster.policy else { return [] }
        let switchedOn = [Rule.removal, .replacement].filter {
            old.mode($0) != .act && new.mode($0) == .act
        }
        if switchedOn.isEmpty && old.removalDelay == new.removalDelay { return [] }
        let endedProposals = cluster.proposals
            .filter { switchedOn.contains($0.rule) && nodes[$0.node]?.removal != nil }
            .map { Event.proposal(.ended($0.rule, $0.node, Refusal.superseded($0.node))) }
        return endedProposals
            + nodes.compactMap { node, known in
                guard let removal = known.removal else { return nil }
                let due = now + new.removalDelay
                // A person may have put the removal off for longer.
                let isExtended = removal.due > removal.since + old.removalDelay
                return .removal(
                    .rescheduled(
                        node, due: isExtended ? max(removal.due, due) : due, why: .released))
            }
    }
}
