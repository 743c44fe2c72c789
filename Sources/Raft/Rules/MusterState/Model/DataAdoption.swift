package import MusterModel

/// Rule 1.10: whose data counts after the cluster has adopted other data?
///
/// An operator can make the cluster adopt the data of another engine cluster, such as a restored
/// backup. Nodes with the earlier data are then excluded, but their data is kept, so that the
/// adoption can be reversed.
///
/// For example, n1 and n2 are restored from a backup, and the operator adopts the data of n1. n3
/// still has the earlier data. Muster neither stops n3 nor clears its disk, and does not let it
/// join.
package struct DataAdoption {
    private let cluster: ClusterState

    package init(_ cluster: ClusterState) {
        self.cluster = cluster
    }

    /// Whether the cluster has a recorded data identity, but no groups, and no running node with
    /// that data. This can happen if the first agent to report was watching the wrong server.
    package var hasNoGroupsAndNoLiveData: Bool {
        cluster.engine != nil && cluster.groups.isEmpty && !hasLiveNodeWithCurrentData
    }

    /// Whether Muster assumes that the node still has the data from before the adoption. It does so
    /// if the node has never reported which data it has, the node has not restarted since the
    /// adoption, and no running node has the adopted data.
    package func hasOnlyDataFromBeforeAdoption(_ nodeState: NodeState) -> Bool {
        guard let engineSince = cluster.engineSince, nodeState.engine == nil,
            nodeState.started < engineSince
        else { return false }
        return !hasLiveNodeWithCurrentData
    }

    private var hasLiveNodeWithCurrentData: Bool {
        cluster.nodes.hasValue { $0.engine == cluster.engine && $0.agent.isHeard }
    }

    /// Whether the cluster has accepted other data, and some group has not been reported since.
    package var awaitsReportsAfterAdoption: Bool {
        cluster.engineSince != nil && !groupsUnreportedSinceAdoption.isEmpty
    }

    /// The groups that nobody has reported since the cluster accepted other data.
    package var groupsUnreportedSinceAdoption: [GroupID] {
        cluster.groupsInUnusualState { $0.isUnreportedSinceAdoption }
    }

    /// Whether the node dropped out of its groups because the cluster adopted other data. Muster
    /// neither stops such a node nor clears its disk.
    ///
    /// If a node with data never reported which data it has, and has not restarted since the
    /// adoption, it counts as having the earlier data.
    package func wasExcludedByAdoption(_ nodeState: NodeState) -> Bool {
        guard let engineSince = cluster.engineSince,
            let tombstone = cluster.tombstones[nodeState.identity.store],
            nodeState.content != .nothing
        else { return false }
        return tombstone.reason == .external && tombstone.at >= engineSince
            && (nodeState.engine.map { $0 != cluster.engine } ?? (nodeState.started < engineSince))
    }

    /// The refusal if the node still has the data from before the cluster adopted other data.
    /// Unlike `refusalIfForeignData`, this also works for nodes that do not report which data they
    /// have.
    package func refusalIfExcludedByAdoption(_ nodeState: NodeState) -> Refusal? {
        wasExcludedByAdoption(nodeState) ? Refusal.earlierData(nodeState.identity.node) : nil
    }
}

extension ConfigurationVersion {
    /// Lower than every version that an engine reports.
    static let notYetReported = ConfigurationVersion(term: Term(0), index: LogIndex(0))
}

extension GroupState {
    /// Whether nobody has reported the group since the cluster accepted other data. Not inlined:
    /// the optimizer of Swift 6.3.1 crashes on this comparison within a borrowed value.
    @inline(never)
    fileprivate var isUnreportedSinceAdoption: Bool {
        leader == nil && configuration?.version == .notYetReported
    }
}
