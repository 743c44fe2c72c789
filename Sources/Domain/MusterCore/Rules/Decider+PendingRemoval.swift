internal import MusterModel

// Rule 6.7: a silent node is removed only if the leaders of all its groups have reported, without a
// gap during the whole delay, that they cannot reach it.

extension Decider {
    func verdict(onPendingRemovalOf node: NodeID) -> Verdict {
        guard let policy, let known = nodes[node], let removal = known.removal else {
            return .settled
        }
        func blocked(by refusal: Refusal) -> Verdict {
            wait(for: Obstacle(refusal), .removal(node), since: removal.due)
        }
        if isTakenCareOf(node), let wait = waitForChange(of: node) { return wait }
        if !cluster.isMember(node) {
            return .act(Events(.removal(.cancelled(node, why: .removed))))
        }
        if let bar = known.conflict ?? contact(with: node, policy) { return blocked(by: bar) }
        if removal.blocked?.code == .stillInContact {
            return .act(Events(restarted(node, removal, policy, .evidence)))
        }
        if let still = standstill(of: node) ?? damping(of: node) { return blocked(by: still) }
        if let code = removal.blocked?.code, code == .held || code == .paused || code == .damped {
            return .act(Events(restarted(node, removal, policy, .released)))
        }
        if now < removal.due { return .wait(Wait(.removalDelay, until: .time(removal.due))) }
        if let guarded = cluster.guarded { return blocked(by: guarded) }
        if let missing = missingEvidence(node, removal, policy) {
            // A recorded obstacle would end the proposal, although a view is only late.
            let isLate = missing.code.isOfView && proposal(.removal, node) != nil
            return isLate ? .wait(wait(for: missing, since: now)) : blocked(by: missing)
        }
        return automatic(removeByItself(node, .silence))
    }

    /// The deadline starts again in full, and never before the one to which a person has put it off.
    func restarted(
        _ node: NodeID, _ removal: PendingRemoval, _ policy: Policy,
        _ why: RemovalEvent.RescheduleReason
    ) -> Event {
        .removal(.rescheduled(node, due: max(removal.due, now + policy.removalDelay), why: why))
    }

    /// Whether the node takes part in a change that a removal does not replace. That change must end
    /// first.
    func isTakenCareOf(_ node: NodeID) -> Bool {
        guard let change = changes[node] else { return cluster.holder(of: node) != nil }
        return !change.kind.isSuperseded
    }

    /// The refusal if a leader has contact with the node: then only its agent is down.
    func contact(with node: NodeID, _ policy: Policy) -> Refusal? {
        func contact(in group: GroupID) -> Refusal? {
            guard let seen = evidence.group(group).view(of: node), seen.view.confirmed,
                now - seen.heard.appended <= policy.lease, seen.leader.node != node,
                let age = seen.view.members.first?.contactAge, age <= policy.lease
            else { return nil }
            return .stillInContact(in: group, node, seen.leader.node, silence(of: node), age)
        }
        return evidence.searching { cluster.groups(of: node).first { contact(in: $0) != nil } }
            .flatMap(contact)
    }

    /// The refusal if a group's leader has not reported during the whole delay that it cannot reach
    /// the node.
    ///
    /// Rule 8.4: among many groups, some may have lost their majority, and others are being changed.
    /// Replicas leave each group with its own proof, so one usable report is enough.
    private func missingEvidence(_ node: NodeID, _ removal: PendingRemoval, _ policy: Policy)
        -> Refusal?
    {
        func testimony(of group: GroupID) -> Testimony {
            let context = GroupContext(self, group, mover: node)
            if let refusal = context.unusable { return .unusable(refusal) }
            if context.missing[.contactAge] {
                return .tooShort(
                    .evidenceMissing(in: group, node, MissingEvidence.Value.contactAge.rawValue))
            }
            let since = context.seen.member(node)?.outOfContactSince
            let proved = since.map { now - $0 } ?? .zero
            if since != nil && proved >= policy.removalDelay { return .outOfContact }
            return .tooShort(.evidenceTooShort(in: group, node, proved, policy.removalDelay))
        }
        let own = cluster.groups(of: node)
        guard cluster.isPlaced else {
            return own.lazy.compactMap { testimony(of: $0).refusal }.first
        }
        var witnesses: [GroupID] = []
        let objection = evidence.searching {
            own.first { group in
                let said = testimony(of: group)
                if said == .outOfContact { witnesses.append(group) }
                return if case .tooShort = said { true } else { false }
            }
        }
        if let reason = objection ?? (witnesses.isEmpty ? own.first : nil) {
            return testimony(of: reason).refusal
        }
        for witness in witnesses.prefix(Self.witnessesMax) { _ = testimony(of: witness) }
        return nil
    }

    /// The decision to remove a node with replicas contains the views of so many of its groups.
    static let witnessesMax = 64

    /// What the leader of a group says about a silent member.
    private enum Testimony: Equatable {
        case outOfContact
        case tooShort(Refusal)
        case unusable(Refusal)

        var refusal: Refusal? {
            switch self {
            case .outOfContact: nil
            case .tooShort(let refusal), .unusable(let refusal): refusal
            }
        }
    }
}
