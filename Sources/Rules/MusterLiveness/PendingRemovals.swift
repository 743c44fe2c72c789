package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.7: why is this silent node not removed yet?
///
/// Missing heartbeats only show that the *agent* is away. A node is removed when all of this is true, and
/// `verdictBeforeRemoval` checks it in this order:
///
/// 1. The node takes part in no other change that has to end first.
/// 2. No second process uses its name, and no leader has contact with its server.
/// 3. It is neither held nor damped, and automation is not paused.
/// 4. Its removal delay is over.
/// 5. Removals are not suspended because the manager may be blind (`BlindnessGuard`).
/// 6. The leaders of its groups have reported, during the whole delay, that they cannot reach it. Where
///    replicas are placed, one leader is enough if no other one objects.
///
/// After that, the removal still needs its proofs (`QuorumProver`), and the mode of removals must be `act`.
/// When the contact, the hold, the damping or the pause ends, the delay starts again in full.
///
/// For example, the delay is 5 minutes, and n4 is down since 10:00. Its leader reached its server until 10:03,
/// so only its agent was away until then. n4 is removed at 10:08.
package struct PendingRemovals: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// What happens instead of the node's removal; nil if the removal is due.
    package func verdictBeforeRemoval(of node: NodeID) -> Verdict? {
        guard situation.isManaged, let known = nodes[node], let removal = known.removal else {
            return .settled
        }
        func blocked(by refusal: Refusal) -> Verdict {
            waits.recorded(Obstacle(refusal), in: .removal(node), since: removal.due)
        }
        func restart(because why: RemovalEvent.RescheduleReason) -> Verdict {
            .act(Events(RemovalDeadlines(situation).restart(removal, of: node, because: why)))
        }
        if hasChangeThatEndsFirst(node), let wait = waits.forChange(of: node) { return wait }
        if !cluster.isMember(node) {
            return .act(Events(.removal(.cancelled(node, why: .removed))))
        }
        if let refusal = known.conflict ?? ServerSigns(situation).refusalIfLeaderReaches(node) {
            return blocked(by: refusal)
        }
        if removal.blocked?.code == .stillInContact { return restart(because: .evidence) }
        if let refusal = automation.refusalIfHeldOrPaused(node) ?? automation.refusalIfDamped(node)
        {
            return blocked(by: refusal)
        }
        if let code = removal.blocked?.code, code == .held || code == .paused || code == .damped {
            return restart(because: .released)
        }
        if now < removal.due { return .wait(Wait(.removalDelay, until: .time(removal.due))) }
        if let refusal = cluster.refusalIfRemovalsAreSuspended { return blocked(by: refusal) }
        guard let refusal = refusalIfLeadersHaveNotConfirmed(node) else { return nil }
        // A recorded obstacle would end the proposal, although a view is only late.
        let isLate = refusal.code.mayEndWithLaterView && automation.proposal(.removal, node) != nil
        return isLate ? .wait(waits.wait(for: refusal, since: now)) : blocked(by: refusal)
    }

    /// Whether the node takes part in a change that does not give way to a removal.
    package func hasChangeThatEndsFirst(_ node: NodeID) -> Bool {
        guard let change = changes[node] else { return cluster.changeOwner(occupying: node) != nil }
        return !change.kind.givesWayToRemoval
    }

    // MARK: The word of the leaders

    /// What the leader of a group says about a silent member.
    private enum Testimony: Equatable {
        case outOfContact
        /// The leader has not been out of contact for the whole delay, or cannot tell.
        case tooShort(Refusal)
        /// The group has no usable view.
        case unusable(Refusal)

        var refusal: Refusal? {
            switch self {
            case .outOfContact: nil
            case .tooShort(let refusal), .unusable(let refusal): refusal
            }
        }
    }

    private func testimony(of id: GroupID, about node: NodeID) -> Testimony {
        let group = ObservedGroup(situation, id, askedBy: node)
        if let refusal = group.refusalIfViewIsUnusable { return .unusable(refusal) }
        if group.missingEvidence[.contactAge] {
            return .tooShort(
                .evidenceMissing(in: id, node, MissingEvidence.Value.contactAge.rawValue))
        }
        let since = group.reports.member(node)?.outOfContactSince
        let proved = since.map { now - $0 } ?? .zero
        if since != nil && proved >= policy.removalDelay { return .outOfContact }
        return .tooShort(.evidenceTooShort(in: id, node, proved, policy.removalDelay))
    }

    /// The refusal unless the leaders have reported during the whole delay that they cannot reach the node.
    private func refusalIfLeadersHaveNotConfirmed(_ node: NodeID) -> Refusal? {
        let own = cluster.groups(of: node)
        guard cluster.isPlaced else {
            return own.lazy.compactMap { testimony(of: $0, about: node).refusal }.first
        }
        // Rule 8.4: among many groups, some have always lost their majority or are being changed. Each
        // replica leaves with its own proof, so one witness is enough if no leader objects.
        var witnesses: [GroupID] = []
        let objection = evidence.searching {
            own.first { group in
                let said = testimony(of: group, about: node)
                if said == .outOfContact { witnesses.append(group) }
                return if case .tooShort = said { true } else { false }
            }
        }
        if let reason = objection ?? (witnesses.isEmpty ? own.first : nil) {
            return testimony(of: reason, about: node).refusal
        }
        // Read the witnesses again outside of the search, so that the decision stores their views.
        for witness in witnesses.prefix(Self.witnessesMax) {
            _ = testimony(of: witness, about: node)
        }
        return nil
    }

    /// A decision about a silent node stores the views of so many of its groups.
    static let witnessesMax = 64
}
