/// A claim of any kind, with its node.
package enum LiveClaim: Hashable, Sendable {
    case hold(NodeID, Claim)
    case permit(NodeID, Permit)
    case pause(Claim)

    package var claim: Claim {
        switch self {
        case .hold(_, let claim), .pause(let claim): claim
        case .permit(_, let permit): permit.claim
        }
    }

    package var permit: Permit? { if case .permit(_, let permit) = self { permit } else { nil } }

    /// With it, anybody can end the claim.
    package var id: RequestID { permit?.id ?? claim.publicID }
}

extension ClusterState {
    /// The pause that lasts longest. It has no effect after its end.
    package var pause: Claim? { pauses.longest }

    /// The permits and holds of a node; for nil, the pauses of the cluster.
    package func claims(on node: NodeID?) -> [LiveClaim] {
        guard let node else { return pauses.all.map(LiveClaim.pause) }
        return (nodes[node]?.permits?.all ?? []).map { .permit(node, $0) }
            + (nodes[node]?.ordinaryHolds.all ?? []).map { .hold(node, $0) }
    }
}

extension Request {
    /// The request as the rules for holds and pauses see it.
    package var order: ClaimOrder {
        ClaimOrder(
            id: id, principal: principal, sudoUser: sender?.sudoUser, reason: reason,
            name: claimName)
    }
}

extension Refusal {
    /// - Parameter node: nil for a pause.
    package init(_ objection: ClaimObjection, on node: NodeID?) {
        self =
            switch objection {
            case .outOfRange(let length): .outOfRange(length.milliseconds, Claim.lengthMax)
            case .nameTaken(let owner): .nameTaken(node, owner)
            case .duplicate: .duplicate()
            case .unclear(let why): .unclearClaim(node, why)
            }
    }
}
