/// An event about a request.
package enum RequestEvent: Hashable, Sendable {
    /// Accepted. A change of the node, if any, will answer it.
    case accepted(RequestID, NodeID?)
    indirect case rejected(RequestID, Refusal, proofs: [Proof])
    indirect case completed(RequestID, Refusal?)
    /// It is neither accepted nor refused yet (rule 7.12).
    indirect case waits(WaitingRequest)
    /// It waits no longer. Its answer follows in the same decision.
    case waitEnded(RequestID, NodeID?)
}

/// An event about a change that automation does not make by itself.
package enum ProposalEvent: Hashable, Sendable {
    /// Automation would have made the change, but may only observe.
    indirect case withheld(Rule, NodeID, Request.Action, Refusal, proofs: [Proof])
    /// The change waits for an approval.
    indirect case proposed(Rule, NodeID, Request.Action, proofs: [Proof])
    /// The proposal no longer applies; nil: it was approved.
    indirect case ended(Rule, NodeID, Refusal?)

    var node: NodeID {
        switch self {
        case .withheld(_, let node, _, _, _), .proposed(_, let node, _, _), .ended(_, let node, _):
            node
        }
    }
}
