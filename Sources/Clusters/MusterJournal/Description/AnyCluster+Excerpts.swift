import MusterList
package import MusterModel

// The description of a list costs time and memory for each node. Most questions need only a few nodes, and
// get an excerpt. A Raft cluster is always whole.

extension AnyCluster {
    /// The nodes whose description a decision changes; nil if that may be any node.
    package func nodesChanged(by decision: AnyDecision) -> [NodeID]? {
        raft == nil ? decision.ofList.changedNodes : nil
    }

    /// The state with the nodes that a decision changes. Ask before and after the decision to compare them.
    package func excerpt(for decision: AnyDecision) -> ClusterState {
        guard let list, let names = nodesChanged(by: decision) else { return described }
        return ClusterState(describing: list, only: names)
    }

    /// The state with the nodes that findings, removals and copies can be about.
    package var overview: ClusterState {
        guard let list else { return described }
        return ClusterState(describing: list, only: NoteworthyNodes.among(list.nodes.all))
    }
}

extension ClusterState {
    /// The same as `AnyCluster.overview`, from a whole description.
    package var overview: ClusterState {
        guard hasMemberList else { return self }
        var excerpt = self
        excerpt.nodes = SortedMap()
        for name in NoteworthyNodes.among(nodes.values.lazy.compactMap(\.listing.node)).sorted() {
            guard let node = nodes[name] else { continue }
            _ = excerpt.nodes.append(name, node)
        }
        return excerpt
    }
}
