internal import CMalloc
internal import MusterModel

/// The memory of a projection.
package struct MemoryBenchmark {
    /// The allocated bytes of this process.
    private static var allocated: Int { Int(allocated_bytes()) }

    /// The bytes per node of a projection of `nodeCount` nodes in clusters of ten.
    ///
    /// - Returns: the figure, and the number of nodes at that time.
    package static func bytesPerNode(
        nodeCount: Int, groupCount: Int
    ) -> (bytes: Double, nodes: Int) {
        let before = allocated
        var clusters: [ClusterState] = []
        clusters.reserveCapacity(nodeCount / 10)
        for index in 0..<(nodeCount / 10) {
            clusters.append(
                SampleCluster(name: "cluster-\(index)", nodeCount: 10, groupCount: groupCount)
                    .state)
        }
        let ahead = clusters
        let after = allocated
        let nodes = ahead.reduce(0) { $0 + $1.nodes.count }
        return (Double(after - before) / Double(max(1, nodes)), nodes)
    }
}
