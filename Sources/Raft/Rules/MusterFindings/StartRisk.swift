package import MusterModel
internal import MusterState

/// Why the start of a silent node can delete data.
///
/// If an engine's metadata works without a majority, clients can create data on a server that is cut off. At its
/// next start, that server takes the metadata of the others, and forgets this data.
package enum StartRisk: Equatable, Sendable {
    /// Nothing shows such data, but the agent may have been cut off too.
    case possible
    /// The agent has reported such data before it fell silent.
    case reported(NodeProblem)

    /// Nil if the node's metadata cannot differ from that of the others.
    package init?(of node: NodeID, in state: ClusterState) {
        guard state.protectedGroups(on: node).contains(where: \.canDiverge) else { return nil }
        let warning = state.nodes[node]?.problems.first { $0.preventsStart && $0.code.isTrouble }
        self = warning.map(Self.reported) ?? .possible
    }
}
