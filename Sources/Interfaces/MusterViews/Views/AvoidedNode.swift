internal import MusterAllocator
internal import MusterCommandLine
package import MusterModel
internal import MusterState

/// A node that gets no replicas or no leaderships at present, because it has failed with them.
package struct AvoidedNode: ResultObject {
    /// What it does not get.
    package enum Kind: String, CaseIterable, ResultConvertible {
        case replicas, leaderships
    }

    package let node: NodeID
    package let kind: Kind
    package let distrust: PlacementFailures
    let isOnTrial: Bool

    /// Those of a cluster, by name.
    static func all(_ state: ClusterState, _ placement: Placement) -> [AvoidedNode] {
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

    /// Why its last attempt failed, with the words of its engine.
    package var reason: String { Messages.sentence(distrust.refusal) }

    var sentence: String {
        let what = kind == .replicas ? "get a replica" : "keep a leadership"
        let next =
            isOnTrial ? "it is on trial" : "it gets none until \(Messages.moment(distrust.until))"
        return "\(Messages.failures(of: node, distrust, to: what)); \(next)"
    }

    package static let form = ResultForm<AvoidedNode>([
        .init("node", "the node's name") { $0.node },
        .init("kind", "what it does not get", title: "gets no") { $0.kind },
        .init("failures", "how many attempts have failed in a row") { Int($0.distrust.count) },
        .init("until", "the end of its pause; absent while its trial runs") {
            $0.isOnTrial ? nil : $0.distrust.until
        },
        .init("reason", "why its last attempt failed") { $0.reason },
    ])
}
