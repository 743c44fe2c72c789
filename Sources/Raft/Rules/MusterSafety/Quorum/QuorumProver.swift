package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Section 4 of the rules: does this step keep the majority of its group?
///
/// No command that changes members, starts a server or clears a disk is issued without a `Proof`,
/// and the journal stores the proof with the command. A proof holds if all of this is true:
///
/// 1. The newest view of the group is usable: fresh, confirmed by a majority, equal to the journal,
///    and without another change in flight (`ObservedGroup.refusalIfViewIsUnusable`).
/// 2. A majority of the present voters is healthy.
/// 3. A majority of the voters *after* the step is healthy. The group must not depend on a new
///    voter, which may fail at once. Only the second voter of a group is exempt. `ChangeConditions`
///    has these conditions.
/// 4. No policy forbids the step, such as the minimum number of voters. A request can override
///    policies, but cannot skip the first three conditions.
///
/// Flapping voters normally do not count as healthy in 2 and 3. They do count if the request has
/// the override `damped`, or if the majority already depends on them and the step only strengthens
/// the group.
///
/// `ObservedGroup` defines *usable* and *healthy*. Stopping a server that has left the group needs
/// neither a leader's view nor a healthy majority, because that server may be what prevents an
/// election.
///
/// For example, g1 has the voters n1 to n4, and n3 and n4 are down. The removal of n4 fails at 2:
/// only two of four are healthy, and three are needed. When n3 is back, three of four are healthy
/// now, and three of three afterwards, so n4 may go. The removal of n2 would also hold then: n1 and
/// n3 are two of three.
///
/// The module has two more invariants. A removal takes no copy that a protected group needs, unless
/// a request accepts the harm (`ProtectedCopies`). The last copy on a node's former disk is given
/// up only if a request lists its group by name, by kind or with `*` (`LastCopyGuard`).
package struct QuorumProver: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Checks whether a change of a group is allowed now. The proof contains the voter counts, and
    /// a refusal if the change is not allowed.
    ///
    /// - Parameters:
    ///   - requestingNode: the node whose change needs the proof. Its own command in progress is no
    ///     conflict.
    ///   - overrides: the policy checks that an operator has chosen to skip.
    package func prove(
        _ change: Proof.Change, of node: NodeID, in id: GroupID, askedBy requestingNode: NodeID,
        overrides: [Request.Override] = []
    ) -> Proof {
        let group = ObservedGroup(situation, id, askedBy: requestingNode, nodeBeingChanged: node)
        var proof = ChangeConditions(group).prove(change, of: node, overrides: overrides)
        guard proof.refusal != nil,
            let flappingRefusal = group.voters.lazy.filter({ $0 != node })
                .compactMap(automation.refusalIfFlapping).first
        else { return proof }

        // Rule 3.8: flapping voters were not counted as healthy. Repeat the proof with them, to see
        // whether they are the only reason for the refusal.
        let groupCountingFlapping = ObservedGroup(
            situation, id, askedBy: requestingNode, nodeBeingChanged: node,
            countsFlappingVoters: true)
        var proofCountingFlapping = ChangeConditions(groupCountingFlapping)
            .prove(change, of: node, overrides: overrides + [.damped])
        if let remaining = proofCountingFlapping.refusal {
            // The change is refused even with the flapping voters. Report that reason, which is
            // more useful than "too few healthy voters".
            if remaining.code != proof.refusal?.code { proof.refusal = remaining }
            return proof
        }
        let isOverridden = overrides.contains(.damped)
        let isNodeFlapping = proofCountingFlapping.overridden.contains(.damped)
        // If the group's majority already depends on flapping voters, allow a change that only
        // strengthens the group. Waiting would prolong the risk.
        if proof.healthy.count < Int(proof.needed), proofCountingFlapping.onlyStrengthensGroup,
            change.gain >= 0 || isDownOrHasLostData(node, in: id)
        {
            if !isOverridden { proofCountingFlapping.overridden.removeAll { $0 == .damped } }
            return proofCountingFlapping
        }
        guard isOverridden else {
            proof.refusal = isNodeFlapping ? automation.refusalIfFlapping(node) : flappingRefusal
            return proof
        }
        if !isNodeFlapping { proofCountingFlapping.overridden.append(.damped) }
        return proofCountingFlapping
    }

    /// The refusal if too few voters remain after this removal and the removals in progress.
    package func refusalIfBelowMinimumVoters(
        after proofs: [Proof], overrides: [Request.Override]
    ) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        return proofs.compactMap {
            MinimumVoters(ObservedGroup(situation, $0.group))
                .refusalIfConcurrentRemovalsLeaveTooFew(after: $0)
        }.first
    }

    /// Whether the member is down or has lost its data. A member that is only suspect does not
    /// count, because it may return soon.
    private func isDownOrHasLostData(_ node: NodeID, in group: GroupID) -> Bool {
        guard let nodeState = nodes[node], let member = groups[group]?.member(node) else {
            return false
        }
        return nodeState.agent == .down || !nodeState.hasData(of: member)
    }
}

extension Proof {
    /// Whether the change neither raises the size of the majority nor lowers the number of healthy
    /// voters. Only additions and removals of members qualify.
    fileprivate var onlyStrengthensGroup: Bool {
        switch change {
        case .addLearner, .addVoter, .promote, .sync, .start, .removeLearner, .removeVoter,
            .replaceVoter:
            neededAfter <= needed && healthyAfter >= healthy.count
        case .demote, .transfer, .prepare, .stop: false
        }
    }
}
