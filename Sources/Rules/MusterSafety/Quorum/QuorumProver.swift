package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Section 4 of the rules: does this step keep the majority of its group?
///
/// No command that changes members, starts a server or clears a disk is issued without a `Proof`, and
/// the journal stores the proof with the command. A proof
/// holds if all of this is true:
///
/// 1. The newest view of the group is usable: fresh, confirmed by a majority, equal to the journal, and
///    without another change in flight (`ObservedGroup.refusalIfViewIsUnusable`).
/// 2. A majority of the present voters is healthy.
/// 3. A majority of the voters *after* the step is healthy. The group must not depend on a new voter, which may fail
///    at once. Only the second voter of a group is exempt. `ChangeConditions` has these conditions.
/// 4. No policy forbids the step, such as the minimum number of voters. A request can override these, but
///    never the first three.
///
/// `ObservedGroup` defines *usable* and *healthy*. The stop of a server that has left the group needs neither 1 nor 2,
/// because a removed server may be what prevents an election.
///
/// For example, g1 has the voters n1 to n4, and n3 and n4 are down. The removal of n4 fails at 2: only two
/// of four are healthy, and three are needed. When n3 is back, three of four are healthy now, and three of
/// three afterwards, so n4 may go. The removal of n2 would also hold then: n1 and n3 are two of three.
package struct QuorumProver: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Whether a change of a group is allowed now, with the numbers that prove it.
    ///
    /// - Parameters:
    ///   - asker: the node whose change asks. Its own command does not stand in its way.
    ///   - overrides: the policies that a request knowingly sets aside.
    package func prove(
        _ change: Proof.Change, of node: NodeID, in id: GroupID, askedBy asker: NodeID,
        overrides: [Request.Override] = []
    ) -> Proof {
        let group = ObservedGroup(situation, id, askedBy: asker, subject: node)
        var proof = ChangeConditions(group).prove(change, of: node, overrides: overrides)
        guard proof.refusal != nil,
            let damped = group.voters.lazy.filter({ $0 != node })
                .compactMap(automation.refusalIfDamped).first
        else { return proof }

        // Rule 3.8: unstable voters did not count. Find out whether instability is the only reason for the refusal.
        let withDamped = ObservedGroup(
            situation, id, askedBy: asker, subject: node, reliesOnDamped: true)
        var relying = ChangeConditions(withDamped)
            .prove(change, of: node, overrides: overrides + [.damped])
        if let remaining = relying.refusal {
            // Name what stands in the way even then. "Too few healthy voters" would hide it.
            if remaining.code != proof.refusal?.code { proof.refusal = remaining }
            return proof
        }
        let isOverridden = overrides.contains(.damped)
        let isNodeDamped = relying.overridden.contains(.damped)
        // A group that has no majority without them is repaired at once. Waiting would keep it dependent on them.
        if proof.healthy.count < Int(proof.needed), relying.onlyStrengthensGroup,
            change.gain >= 0 || hasFailed(node, in: id)
        {
            if !isOverridden { relying.overridden.removeAll { $0 == .damped } }
            return relying
        }
        guard isOverridden else {
            proof.refusal = isNodeDamped ? automation.refusalIfDamped(node) : damped
            return proof
        }
        if !isNodeDamped { relying.overridden.append(.damped) }
        return relying
    }

    /// The refusal if too few voters remain after this removal and the removals in progress.
    package func refusalIfBelowMinimumVoters(
        after proofs: [Proof], overrides: [Request.Override]
    ) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        return proofs.compactMap {
            MinimumVoters(ObservedGroup(situation, $0.group)).refusalIfOthersLeaveToo(after: $0)
        }.first
    }

    /// Whether the member is down or has lost its data. A suspect member may be back in a moment.
    private func hasFailed(_ node: NodeID, in group: GroupID) -> Bool {
        guard let known = nodes[node], let member = groups[group]?.member(node) else {
            return false
        }
        return known.liveness == .down || known.regressed != nil
            || !member.isOn(known.identity.store)
    }
}

extension Proof {
    /// Whether the change brings a member or takes out one that does not work, and the group needs no
    /// larger majority afterwards.
    fileprivate var onlyStrengthensGroup: Bool {
        switch change {
        case .addLearner, .addVoter, .promote, .sync, .start, .removeLearner, .removeVoter,
            .replaceVoter:
            neededAfter <= needed && healthyAfter >= healthy.count
        case .demote, .transfer, .prepare, .stop: false
        }
    }
}
