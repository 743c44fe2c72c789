/// The ordinary holds of a node, or the pauses of a cluster.
///
/// One claim can be without an id, and it comes first. Journals from before 0.46 have only that one.
package struct Claims: Hashable, Sendable {
    package private(set) var all: [Claim] = []

    /// How many claims a list can have.
    package static let countMax = 64

    package init() {}

    /// The claim with this id. Setting nil ends it.
    package subscript(id: RequestID?) -> Claim? {
        get { all.first { $0.id == id } }
        set {
            if self[id] == newValue { return }
            all.removeAll { $0.id == id }
            if let newValue { all.insert(newValue, at: id == nil ? 0 : all.count) }
        }
    }

    /// The claims with an id.
    package var identified: [Claim] {
        get { all.filter { $0.id != nil } }
        set { all = all.filter { $0.id == nil } + newValue }
    }

    /// The claim that ends last; nil if there is none.
    package var longest: Claim? { all.max { $0.until < $1.until } }

    /// The claims that have not expired.
    package func live(at now: Timestamp) -> [Claim] { all.filter { now < $0.until } }
}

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
    package var id: RequestID { permit?.id ?? claim.id ?? RequestID(unchecked: "unnamed") }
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
