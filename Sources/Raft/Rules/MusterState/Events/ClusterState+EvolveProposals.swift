internal import MusterModel

extension ClusterState {
    // MARK: Applying events

    mutating func apply(_ event: ProposalEvent, id: SequenceNumber) {
        switch event {
        case .withheld(let rule, let node, let action, let refusal, _):
            recordProposal(id, rule, node, action, withheld: refusal)
        case .proposed(let rule, let node, let action, _):
            recordProposal(id, rule, node, action, withheld: nil)
        case .ended(let rule, let node, let why):
            dropProposals(why ?? Refusal.supersededBy(node, "approved")) {
                $0.rule == rule && $0.node == node
            }
        }
    }

    private mutating func recordProposal(
        _ id: SequenceNumber, _ rule: Rule, _ node: NodeID, _ action: Request.Action,
        withheld: Refusal?
    ) {
        dropProposals(Refusal.superseded(node)) { $0.rule == rule && $0.node == node }
        proposals.append(
            Proposal(
                id: id, rule: rule, node: node, action: action, since: at, withheld: withheld))
        // Clear the recorded reason why this change has not been made, because the proposal now
        // explains that. A promotion step shows why the proposal is withheld, if it is.
        switch rule {
        case .removal, .replacement: nodes.update(node) { $0.removal?.blocked = nil }
        case .promotion:
            seats.update(of: .change(node)) { seat in
                if seat.step.name == .promote { seat.step.blocked = withheld }
                return true
            }
            blockLegacyPromotions(of: node, withheld)
        case .join: nodes.update(node) { $0.refused = nil }
        case .placement: break
        }
    }

    /// Removes the matching proposals. The reason is kept, so that an operator who approves one of
    /// them later can be told why it is gone.
    mutating func dropProposals(_ why: @autoclosure () -> Refusal, where isOver: (Proposal) -> Bool)
    {
        if proposals.isEmpty { return }
        let why = why()
        for proposal in proposals where isOver(proposal) && proposal.withheld == nil {
            if proposalsPast.count == Proposal.pastMax { proposalsPast.removeFirst() }
            proposalsPast.append(Proposal.Past(id: proposal.id, why: why))
        }
        proposals.removeAll(where: isOver)
    }
}
