package import MusterModel
internal import MusterState

/// Rules 3.8, 7.7 and 7.8: may automation act on this node, or only propose or report?
///
/// The policy gives each kind of automation a mode. A hold of the node, or a pause of the cluster, lowers
/// every mode to `observe`. Requests of people do not depend on modes.
///
/// For example, the mode of removals is `propose`, and n4 has been silent for the whole delay. The rules
/// plan its removal as usual. `verdict(limiting:)` finds the start of a removal in that plan, and records a
/// proposal instead. The proposal is recorded once; after that the removal waits for a request.
package struct Automation: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// What this kind of automation may do with the node now.
    package func mode(_ rule: Rule, of node: NodeID) -> Policy.Mode {
        guard situation.isManaged else { return .observe }
        if cluster.isPaused(at: now) || cluster.isHeld(node, at: now) { return .observe }
        return policy.mode(rule)
    }

    /// The plan itself if the mode allows the change that it starts. Otherwise the change is only proposed
    /// or reported.
    package func verdict(limiting plan: Verdict) -> Verdict {
        guard case .act(let events) = plan else { return plan }
        for case .change(.started(let change, let proofs)) in events.all {
            let node = change.node
            let (rule, action): (Rule, Request.Action)
            switch change.kind {
            case .join:
                rule = .join
                action = .add(node: node, role: change.role, groups: change.groups, wipe: nil)
            case .remove: (rule, action) = (.removal, .remove(node: node))
            case .replace:
                (rule, action) = (.replacement, .replace(node: node, with: change.joiner.node))
            case .leave, .promote, .demote, .transfer: continue
            }
            if mode(rule, of: node) != .act { return propose(rule, node, action, proofs: proofs) }
        }
        return plan
    }

    // MARK: Proposals

    /// The open proposal of this kind for the node; nil if there is none.
    package func proposal(_ rule: Rule, _ node: NodeID) -> Proposal? {
        cluster.proposals.first { $0.rule == rule && $0.node == node }
    }

    /// Reports or proposes a change once, and then waits for a request.
    package func propose(
        _ rule: Rule, _ node: NodeID, _ action: Request.Action, proofs: [Proof]
    ) -> Verdict {
        let withheld = refusalToPropose(rule, node)
        guard isNewProposal(rule, node, action, withheld) else {
            let halted = refusalIfHeldOrPaused(node).map { waits.wait(for: $0, since: now) }
            return .wait(halted ?? Wait(.mode(rule), until: .request))
        }
        let event: ProposalEvent =
            withheld.map { .withheld(rule, node, action, $0, proofs: proofs) }
            ?? .proposed(rule, node, action, proofs: proofs)
        return .act(Events(.proposal(event)))
    }

    /// Whether the journal lacks that proposal, and the state has room for it.
    private func isNewProposal(
        _ rule: Rule, _ node: NodeID, _ action: Request.Action, _ withheld: Refusal?
    ) -> Bool {
        guard let old = proposal(rule, node) else {
            return cluster.proposals.count < Proposal.countMax
        }
        if old.action != action { return true }
        // A proposal stays open while automation is paused or the node is held.
        if old.withheld == nil { return withheld?.code == .observing }
        return old.withheld?.code != withheld?.code
    }

    /// Why a change is only reported; nil if it is proposed.
    private func refusalToPropose(_ rule: Rule, _ node: NodeID) -> Refusal? {
        if let refusal = refusalIfHeldOrPaused(node) { return refusal }
        if situation.isManaged && policy.mode(rule) == .propose { return nil }
        return .observing(node, rule.rawValue)
    }

    // MARK: Holds, pauses and damping

    /// The hold that the node has now; nil if it has none.
    package func currentHold(of node: NodeID) -> Interval? {
        nodes[node]?.hold.flatMap { now < $0.until ? $0 : nil }
    }

    /// The refusal if the node is held for maintenance.
    package func refusalIfHeld(_ node: NodeID) -> Refusal? {
        currentHold(of: node).map { Refusal.held(node, $0.until) }
    }

    /// The refusal if all automation is paused.
    package var refusalIfPaused: Refusal? {
        guard let pause = cluster.pause, now < pause.until else { return nil }
        return .paused(pause.until)
    }

    /// The refusal if the node is held, or else if automation is paused.
    package func refusalIfHeldOrPaused(_ node: NodeID) -> Refusal? {
        refusalIfHeld(node) ?? refusalIfPaused
    }

    /// The refusal if the node has come and gone so often that nothing relies on it for a while.
    package func refusalIfDamped(_ node: NodeID) -> Refusal? {
        guard let flaps = nodes[node]?.flaps, let calm = flaps.calm(after: now) else { return nil }
        return .damped(node, flaps.points(at: now), (calm - now))
    }
}
