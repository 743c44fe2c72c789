internal import MusterModel

/// The pairs of running servers that have no contact. Which nodes are cut off from the rest?
///
/// Both ends report a broken link. If n3 is cut off, then n1 and n2 miss one node each, and n3 misses two.
struct BrokenLinks {
    private var unreached = SortedMap<NodeID, SortedMap<NodeID, Bool>>()
    /// The voters that the leader of a working group does not reach.
    private var outsideOfMajority = SortedMap<NodeID, Bool>()

    mutating func add(between node: NodeID, _ other: NodeID) {
        if node == other { return }
        unreached.update(node, default: SortedMap()) { $0[other] = true }
        unreached.update(other, default: SortedMap()) { $0[node] = true }
    }

    mutating func add(_ voter: NodeID, cutOffFrom leader: NodeID) {
        add(between: voter, leader)
        outsideOfMajority[voter] = true
    }

    var links: [InferredCause.Link] {
        unreached.flatMap { node, others in
            others.keys.filter { node < $0 }.map { InferredCause.Link(ends: [node, $0]) }
        }
    }

    /// The more isolated end of each link, or both ends if nothing tells them apart.
    var isolatedNodes: [NodeID] {
        unreached.filter { node, others in
            outsideOfMajority[node] != nil
                || others.keys.contains { other in
                    outsideOfMajority[other] == nil && others.count >= unreached[other]?.count ?? 0
                }
        }.map(\.key)
    }
}
