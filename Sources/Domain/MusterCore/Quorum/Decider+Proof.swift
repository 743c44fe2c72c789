internal import MusterModel

// The proof before each command: section 4 of docs/guides/membership-rules.md.

extension Decider {
    /// Whether a change of a group is allowed now, with the numbers that prove it.
    func prove(
        _ change: Proof.Change, of node: NodeID, in group: GroupID, mover: NodeID,
        overrides: [Request.Override] = []
    ) -> Proof {
        let context = GroupContext(self, group, mover: mover, subject: node)
        var proof = prove(change, of: node, context, overrides)
        guard proof.refusal != nil,
            let unstable = context.voters.lazy.filter({ $0 != node }).compactMap(damping(of:)).first
        else { return proof }
        // If only unstable voters are missing, they are the reason. A request may rely on them. So may the repair
        // of a group that has no majority without them, because waiting would only keep it dependent on them.
        let relyingContext = GroupContext(
            self, group, mover: mover, subject: node, reliesOnDamped: true)
        var relying = prove(change, of: node, relyingContext, overrides)
        if relying.refusal != nil { return proof }
        if proof.healthy.count < Int(proof.needed), relying.onlyMends,
            change.gain >= 0 || hasFailed(node, in: group)
        {
            return relying
        }
        guard overrides.contains(.damped) else {
            proof.refusal = unstable
            return proof
        }
        if !relying.overridden.contains(.damped) { relying.overridden.append(.damped) }
        return relying
    }

    /// Whether the member is down or has lost its data. One that is only suspect may be back in a moment.
    private func hasFailed(_ node: NodeID, in group: GroupID) -> Bool {
        guard let known = nodes[node], let member = groups[group]?.member(node) else {
            return false
        }
        return known.liveness == .down || known.regressed != nil
            || !member.isOn(known.identity.store)
    }

    private func prove(
        _ change: Proof.Change, of node: NodeID, _ context: GroupContext,
        _ overrides: [Request.Override]
    ) -> Proof {
        var proof = context.proof(change, of: node)
        proof.missing = context.missing
        proof.refusal = context.refusal(for: change, of: node, proof: proof)
        if proof.refusal != nil { return proof }
        // The change is safe. A policy may still forbid it, unless a request overrides the policy.
        for refusal in context.policyRefusals(for: change, of: node, proof: proof) {
            if let override = refusal.override, overrides.contains(override) {
                proof.overridden.append(override)
            } else if proof.refusal == nil {
                proof.refusal = refusal
            }
        }
        return proof
    }

    /// The capabilities of the group's engine, as reported by the leader's agent, otherwise by a
    /// member's, otherwise by the newcomer's.
    func capabilities(of group: GroupID, for newcomer: NodeID? = nil) -> Capabilities {
        func reported(by node: NodeID) -> Capabilities? {
            nodes.look(node) { $0.groups }?.entry(group)?.capabilities
        }
        let known = groups[group]
        if let leader = known?.leader, let found = reported(by: leader) { return found }
        for member in known?.configuration?.members ?? [] {
            if let found = reported(by: member.node) { return found }
        }
        return newcomer.flatMap(reported) ?? Capabilities()
    }

    /// The maximum number of learners of the group: the lower limit of engine and policy.
    func learnerSlots(of group: GroupID, for newcomer: NodeID?) -> Int {
        let capabilities = capabilities(of: group, for: newcomer)
        return Int(min(limits.learnersMax, capabilities.learnersMax))
    }
}

extension Proof {
    /// Whether the change brings a member or takes out one that does not work, and needs no larger majority afterwards.
    fileprivate var onlyMends: Bool {
        switch change {
        case .addLearner, .addVoter, .promote, .sync, .start, .removeLearner, .removeVoter,
            .replaceVoter:
            neededAfter <= needed && healthyAfter >= healthy.count
        case .demote, .transfer, .prepare, .stop: false
        }
    }
}
