internal import MusterModel

extension Decider {
    /// What automation may do. During a pause or a hold it only observes.
    func mode(_ rule: Rule, of node: NodeID) -> Policy.Mode {
        guard let policy else { return .observe }
        if cluster.isPaused(at: now) || cluster.isHeld(node, at: now) { return .observe }
        return policy.mode(rule)
    }

    /// What automation does with its plan: if the mode of the change does not allow it, the change
    /// is only proposed or reported.
    func automatic(_ verdict: Verdict) -> Verdict {
        guard case .act(let plan) = verdict else { return verdict }
        for case .change(.started(let change, let proofs)) in plan.all {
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
        return verdict
    }

    /// The current hold of the node; nil if there is none.
    func standingHold(of node: NodeID) -> Interval? {
        nodes[node]?.hold.flatMap { now < $0.until ? $0 : nil }
    }

    /// The refusal if the node is held; nil otherwise.
    func holding(of node: NodeID) -> Refusal? {
        standingHold(of: node).map {
            Refusal.held(node, $0.until)
        }
    }
}
