package import MusterModel

extension ClusterState {
    /// Whether the cluster still has any content. A cluster without nodes and policy counts as forgotten.
    package var isKept: Bool {
        head.sequence.value > 0
            && !(nodes.isEmpty && groups.isEmpty && changes.isEmpty && policy == nil)
    }
}
