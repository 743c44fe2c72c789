package import MusterModel

extension ClusterState {
    /// Rule 4.12: whether the losses that people have accepted for the node have outlived their purpose.
    ///
    /// They are accepted for one lost disk or one removal. That is over when the node is a member with
    /// its present disk only, and no change of it is under way. Otherwise they would also cover data
    /// that the node gets later.
    package func hasOutdatedRisks(_ nodeState: NodeState) -> Bool {
        guard nodeState.lastCopies?.risks.isEmpty == false else { return false }
        let identity = nodeState.identity
        let hasOnlyPresentDisk =
            isMemberWithCurrentDisk(identity) && SecondMembers(self).all(of: identity.node).isEmpty
        let hasItsData = !nodeState.missesLastCopies && disk(of: nodeState) == .works
        let isLeftAlone =
            changes[identity.node] == nil && !seats.all.contains { $0.node == identity.node }
        return hasOnlyPresentDisk && hasItsData && isLeftAlone
    }
}
