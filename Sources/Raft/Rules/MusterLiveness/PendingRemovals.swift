package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.7: why is this silent node not removed yet?
///
/// Missing heartbeats only show that the *agent* is away. A node is removed when all of this is
/// true, and `verdictIfRemovalIsNotDue` checks it in this order:
///
/// 1. The node takes part in no other change that has to end first.
/// 2. No second process uses its name, and no leader has contact with its server.
/// 3. It is neither held nor flapping, and automation is not paused.
/// 4. Its removal delay is over.
/// 5. Removals are not suspended because the manager may be blind (`BlindnessGuard`).
/// 6. The leaders of its groups have reported, during the whole delay, that they cannot reach it.
///    Where replicas are placed, one leader is enough if no other one objects.
///
/// After that, the removal still needs its proofs (`QuorumProver`), and the mode of removals must
/// be `act`. When the contact, the hold, the flapping or the pause ends, the delay starts again in
/// full.
///
/// For example, the delay is 5 minutes, and n4 is down since 10:00. Its leader reached its server
/// until 10:03, so only its agent was away until then. n4 is removed at 10:08.
package struct PendingRemovals: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Checks the conditions for removing a silent node. Returns nil if all are met, and otherwise
    /// a verdict that waits, restarts the delay or cancels the removal.
    package func verdictIfRemovalIsNotDue(of node: NodeID) -> Verdict? {
        guard situation.hasPolicy, let nodeState = nodes[node], let removal = nodeState.removal
        else { return .settled }
        func verdictWhileBlocked(by refusal: Refusal) -> Verdict {
            waitBuilder.recordedWait(RefusalError(refusal), in: .removal(node), since: removal.due)
        }
        func verdictRestartingDelay(because why: RemovalEvent.RescheduleReason) -> Verdict {
            .act(
                NonEmptyEvents(
                    RemovalDeadlines(situation).eventRestartingDelay(
                        removal, of: node, because: why)))
        }
        if hasChangeBlockingRemoval(node), let wait = waitBuilder.waitForChange(of: node) {
            return wait
        }
        if !cluster.isMember(node) {
            return .act(NonEmptyEvents(.removal(.cancelled(node, why: .removed))))
        }
        if let refusal = nodeState.conflict
            ?? ServerLiveness(situation).refusalIfLeaderReaches(node)
        {
            return verdictWhileBlocked(by: refusal)
        }
        if removal.blocked?.code == .stillInContact {
            return verdictRestartingDelay(because: .evidence)
        }
        if let refusal = automation.refusalIfHeldOrPaused(node)
            ?? automation.refusalIfFlapping(node)
        {
            return verdictWhileBlocked(by: refusal)
        }
        if let code = removal.blocked?.code, code == .held || code == .paused || code == .damped {
            return verdictRestartingDelay(because: .released)
        }
        if now < removal.due { return .wait(Wait(.removalDelay, until: .time(removal.due))) }
        if let refusal = cluster.refusalIfRemovalsAreSuspended {
            return verdictWhileBlocked(by: refusal)
        }
        guard let refusal = refusalIfLeadersHaveNotConfirmed(node) else { return nil }
        // If a leader's report is merely late, do not record the refusal. Recording it would
        // withdraw the open proposal to remove the node.
        let isLate =
            refusal.code.mayClearWithNextReport && automation.openProposal(.removal, node) != nil
        return isLate
            ? .wait(waitBuilder.wait(for: refusal, since: now)) : verdictWhileBlocked(by: refusal)
    }

    /// Whether the node takes part in a change that has to end before the node can be removed.
    package func hasChangeBlockingRemoval(_ node: NodeID) -> Bool {
        guard let change = changes[node] else {
            return cluster.nodeWithChange(blocking: node) != nil
        }
        return !change.kind.givesWayToRemoval
    }

    // MARK: Confirmation by the leaders

    /// What the leader of a group says about a silent member.
    private enum LeaderContactReport: Equatable {
        case outOfContact
        /// The member has been unreachable for less than the removal delay, or the engine does not
        /// report contact times.
        case tooShort(Refusal)
        /// The leader's report is missing or cannot be relied on.
        case unusable(Refusal)

        var refusal: Refusal? {
            switch self {
            case .outOfContact: nil
            case .tooShort(let refusal), .unusable(let refusal): refusal
            }
        }
    }

    private func contactReport(of id: GroupID, about node: NodeID) -> LeaderContactReport {
        let group = ObservedGroup(situation, id, askedBy: node)
        if let refusal = group.refusalIfViewIsUnusable { return .unusable(refusal) }
        if group.missingEvidence[.contactAge] {
            return .tooShort(
                .evidenceMissing(in: id, node, MissingEvidence.Value.contactAge.rawValue))
        }
        let since = group.reports.member(node)?.outOfContactSince
        let timeOutOfContact = since.map { now - $0 } ?? .zero
        if since != nil && timeOutOfContact >= policy.removalDelay { return .outOfContact }
        return .tooShort(.evidenceTooShort(in: id, node, timeOutOfContact, policy.removalDelay))
    }

    /// The refusal if the leaders have not yet reported the node as unreachable for the whole
    /// removal delay; nil once they have.
    private func refusalIfLeadersHaveNotConfirmed(_ node: NodeID) -> Refusal? {
        let groupsOfNode = cluster.groups(of: node)
        if !cluster.isPlaced {
            return groupsOfNode.lazy.compactMap { contactReport(of: $0, about: node).refusal }.first
        }
        // Rule 8.4: with many groups, some leader is always unable to report. So one confirming
        // leader is enough, if none disagrees. The removal of each replica is still proved
        // separately.
        var confirmingGroups: [GroupID] = []
        let objectingGroup = evidence.withoutRecordingReads {
            groupsOfNode.first { group in
                let report = contactReport(of: group, about: node)
                if report == .outOfContact { confirmingGroups.append(group) }
                return if case .tooShort = report { true } else { false }
            }
        }
        if let refusingGroup = objectingGroup
            ?? (confirmingGroups.isEmpty ? groupsOfNode.first : nil)
        {
            return contactReport(of: refusingGroup, about: node).refusal
        }
        // Read the confirming leaders' reports again, this time with recording, so that the
        // decision stores them.
        for confirmingGroup in confirmingGroups.prefix(Self.storedLeaderReportsMax) {
            _ = contactReport(of: confirmingGroup, about: node)
        }
        return nil
    }

    /// A decision about a silent node stores the leaders' reports of at most this many groups.
    static let storedLeaderReportsMax = 64
}
