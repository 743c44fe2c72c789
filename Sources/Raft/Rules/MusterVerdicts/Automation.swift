package import MusterModel
internal import MusterState

/// Rules 3.8, 7.7 and 7.8: may automation act on this node, or only propose or report?
///
/// The policy gives each kind of automation a mode. A hold of the node, or a pause of the cluster,
/// lowers every mode to `observe`. Requests of operators do not depend on modes.
///
/// For example, the mode of removals is `propose`, and n4 has been silent for the whole delay. The
/// rules plan its removal as usual. `applyingMode(to:)` finds the start of a removal in that plan,
/// and records a proposal instead. The proposal is recorded once; after that the removal waits for
/// a request.
package struct Automation: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Whether automation of the kind `rule` may now act on the node, only propose a change, or
    /// only observe.
    package func mode(_ rule: Rule, of node: NodeID) -> Policy.Mode {
        guard situation.hasPolicy else { return .observe }
        if cluster.isPaused(at: now) || cluster.isHeld(node, at: now) { return .observe }
        return policy.mode(rule)
    }

    /// Returns `plan` unchanged if automation is allowed to start the change in it. Otherwise
    /// returns a verdict that only proposes or reports that change.
    package func applyingMode(to plan: Verdict) -> Verdict {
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
                (rule, action) = (.replacement, .replace(node: node, with: change.joiningNode.node))
            case .leave, .promote, .demote, .transfer: continue
            }
            if mode(rule, of: node) != .act {
                return verdictProposingOrReporting(rule, node, action, proofs: proofs)
            }
        }
        return plan
    }

    // MARK: Proposals

    /// The open proposal of this kind for the node; nil if there is none.
    package func openProposal(_ rule: Rule, _ node: NodeID) -> Proposal? {
        cluster.proposals.first { $0.rule == rule && $0.node == node }
    }

    /// The verdict for a change that automation may not make itself. It records the change once, as
    /// proposed or withheld. After that, it waits for the end of the hold or pause if there is one,
    /// and otherwise for an operator's request.
    package func verdictProposingOrReporting(
        _ rule: Rule, _ node: NodeID, _ action: Request.Action, proofs: [Proof]
    ) -> Verdict {
        let withheld = refusalToPropose(rule, node)
        guard isNewProposal(rule, node, action, withheld) else {
            let holdOrPause = refusalIfHeldOrPaused(node).map {
                waitBuilder.wait(for: $0, since: now)
            }
            return .wait(holdOrPause ?? Wait(.mode(rule), until: .request))
        }
        let event: ProposalEvent =
            withheld.map { .withheld(rule, node, action, $0, proofs: proofs) }
            ?? .proposed(rule, node, action, proofs: proofs)
        return .act(NonEmptyEvents(.proposal(event)))
    }

    /// Whether the proposal has to be recorded: it differs from the recorded proposal, or none is
    /// recorded and the list of proposals is not full.
    private func isNewProposal(
        _ rule: Rule, _ node: NodeID, _ action: Request.Action, _ withheld: Refusal?
    ) -> Bool {
        guard let existing = openProposal(rule, node) else {
            return cluster.proposals.count < Proposal.countMax
        }
        if existing.action != action { return true }
        // Withdraw an open proposal only if the policy no longer allows proposing. The proposal
        // stays open while automation is paused or the node is held.
        if existing.withheld == nil { return withheld?.code == .observing }
        return existing.withheld?.code != withheld?.code
    }

    /// Why automation may only report a change of the node; nil if it may propose the change for
    /// approval.
    private func refusalToPropose(_ rule: Rule, _ node: NodeID) -> Refusal? {
        if let refusal = refusalIfHeldOrPaused(node) { return refusal }
        if situation.hasPolicy && policy.mode(rule) == .propose { return nil }
        return .observing(node, rule.rawValue)
    }

    // MARK: Holds, pauses and flapping

    /// The node's current maintenance hold; nil if the node is not held.
    package func currentHold(of node: NodeID) -> Claim? {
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

    /// The refusal if the node is flapping: it has gone down and come back so often that Muster
    /// does not rely on it for a while.
    package func refusalIfFlapping(_ node: NodeID) -> Refusal? {
        guard let flaps = nodes[node]?.flaps, let flappingEnd = flaps.endOfFlapping(after: now)
        else {
            return nil
        }
        return .damped(node, flaps.points(at: now), (flappingEnd - now))
    }
}
