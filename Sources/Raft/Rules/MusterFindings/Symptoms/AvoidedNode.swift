package import MusterAllocator
package import MusterModel
internal import MusterState

/// A node that gets no new replicas or leaderships at present, because earlier moves to it failed.
package struct AvoidedNode: Sendable {
    /// What placement withholds from the node.
    package enum Kind: String, CaseIterable, Sendable {
        case replicas, leaderships
    }

    package let node: NodeID
    package let kind: Kind
    /// The failed moves because of which the node is avoided.
    package let distrust: PlacementFailures
    package let isOnTrial: Bool

    /// The avoided nodes of a cluster, in the order of their names.
    package static func all(_ state: ClusterState, _ placement: Placement) -> [AvoidedNode] {
        guard state.isPlaced else { return [] }
        return placement.hosts.filter(\.value.mayKeepReplicas).flatMap { node, host in
            [
                AvoidedNode(node, .replicas, state.nodes[node]?.failedCopies, host.trust),
                AvoidedNode(node, .leaderships, state.nodes[node]?.failedLeads, host.trustAsLeader),
            ].compactMap { $0 }
        }
    }

    private init?(
        _ node: NodeID, _ kind: Kind, _ distrust: PlacementFailures?, _ trust: PlacementTrust
    ) {
        guard let distrust, !trust.allowsNewMove else { return nil }
        (self.node, self.kind, self.distrust, isOnTrial) = (
            node, kind, distrust, trust == .onProbation
        )
    }

}
