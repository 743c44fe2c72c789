internal import MusterValues

/// The views that are published again although no decision has changed them, as after a takeover.
///
/// They follow each other in portions, so that the results of new decisions do not wait behind all of them.
struct ViewBacklog: Sendable {
    /// No view of the backlog is appended while so many publications are in flight.
    static let inFlightMax = 2000

    /// The nodes that are left, by the index of their cluster. No cluster is without nodes.
    private var clusters: [(index: Int, nodes: ArraySlice<NodeID>)] = []

    var isEmpty: Bool { clusters.isEmpty }

    mutating func add(_ nodes: [NodeID], of index: Int) {
        if !nodes.isEmpty { clusters.append((index, nodes[...])) }
    }

    mutating func take() -> (index: Int, node: NodeID)? {
        guard let last = clusters.indices.last else { return nil }
        defer { if clusters[last].nodes.isEmpty { clusters.removeLast() } }
        return (clusters[last].index, clusters[last].nodes.removeFirst())
    }
}
