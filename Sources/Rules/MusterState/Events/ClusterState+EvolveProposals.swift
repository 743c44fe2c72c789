internal import MusterModel

extension ClusterState {
    // MARK: Folding

    mutating func apply(_ event: ProposalEvent, id: SequenceNumber) {
        switch event {
        case .withheld(let rule, let node, let action, let refusal, _):
            recordProposal(id, rule, node, action, withheld: refusal)
        case .proposed(let rule, let node, let action, _):
            recordProposal(id, rule, node, action, withheld: nil)
        case .ended(let rule, let node, let why):
            drop(why ?? Refusal.supersededBy(node, "approved")) {
                $0.rule == rule && $0.node == node
            }
        }
    }

    private mutating func recordProposal(
        _ id: SequenceNumber, _ rule: Rule, _ node: NodeID, _ action: Request.Action,
        withheld: Refusal?
    ) {
        drop(Refusal.superseded(node)) { $0.rule == rule && $0.node == node }
        proposals.append(
            Proposal(
                id: id, rule: rule, node: node, action: action, since: at, withheld: withheld))
        // The earlier reason no longer applies.
        switch rule {
        case .removal, .replacement: nodes.update(node) { $0.removal?.blocked = nil }
        case .promotion:
            seats.update(of: .change(node)) { seat in
                if seat.step.name == .promote { seat.step.blocked = withheld }
                return true
            }
            blockOldPromotions(of: node, withheld)
        case .join: nodes.update(node) { $0.refused = nil }
        case .placement: break
        }
    }

    /// Removes proposals and remembers the reason, for approvals that come too late.
    mutating func drop(_ why: @autoclosure () -> Refusal, where isOver: (Proposal) -> Bool) {
        if proposals.isEmpty { return }
        let why = why()
        for entry in proposals where isOver(entry) && entry.withheld == nil {
            if proposalsPast.count == Proposal.pastMax { proposalsPast.removeFirst() }
            proposalsPast.append(Proposal.Past(id: entry.id, why: why))
        }
        proposals.removeAll(where: isOver)
    }
}
