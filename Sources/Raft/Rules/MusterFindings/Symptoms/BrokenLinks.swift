internal import MusterModel

/// Collects the pairs of running servers that have no contact, and infers which nodes are cut off
/// from the rest.
///
/// A broken link does not show which end is at fault, so the links of each node are counted. For
/// example, if n3 is cut off from n1 and n2, then n3 has two broken links, and the others have one
/// each.
struct BrokenLinks {
    private var unreachedByNode = SortedMap<NodeID, SortedMap<NodeID, Bool>>()
    /// The voters that the leader of a working group does not reach.
    private var votersCutOffFromLeader = SortedMap<NodeID, Bool>()

    mutating func add(between node: NodeID, _ other: NodeID) {
        if node == other { return }
        unreachedByNode.update(node, default: SortedMap()) { $0[other] = true }
        unreachedByNode.update(other, default: SortedMap()) { $0[node] = true }
    }

    mutating func add(_ voter: NodeID, cutOffFrom leader: NodeID) {
        add(between: voter, leader)
        votersCutOffFromLeader[voter] = true
    }

    var links: [InferredCause.Link] {
        unreachedByNode.flatMap { node, others in
            others.keys.filter { node < $0 }.map { InferredCause.Link(ends: [node, $0]) }
        }
    }

    /// The end of each link that is cut off: a voter that its leader does not reach, or else the
    /// node with more broken links. If both ends have equally many, both are listed.
    var isolatedNodes: [NodeID] {
        unreachedByNode.filter { node, others in
            votersCutOffFromLeader[node] != nil
                || others.keys.contains { other in
                    votersCutOffFromLeader[other] == nil
                        && others.count >= unreachedByNode[other]?.count ?? 0
                }
        }.map(\.key)
    }
}
