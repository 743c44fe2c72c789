package import MusterModel

/// The result of observing the agent's node.
package struct NodeObservation: Hashable, Sendable {
    /// Whether the data directory contains no data of any group.
    package var blank: Bool
    /// The engine cluster of the data; nil if there is no data or the engine has no cluster id.
    package var engine: EngineIdentity?
    /// The id of that cluster as the engine's own tools print it; nil: as `engine` has it.
    package var printedCluster: String?
    /// The complete list of the node's groups, sorted.
    package var list: [NodeGroup]
    /// The reports of the node's servers about their groups, sorted.
    package var groups: [GroupReport]
    /// The engine's name for this member; nil if there is none.
    package var member: String?
    /// The id under which leaders list this member; nil if leaders use the node's name, or if the
    /// id is not known now.
    package var id: String?
    /// The groups whose replicas the engine places itself, with one entry per group; nil if they
    /// are not known now.
    package var protected: [ProtectedGroups]?
    /// Whether a server of this engine keeps all its copies when it is removed. No removal waits for their list then.
    package var copiesOutliveRemoval = false
    /// The settings in which servers have to agree; nil if they are not known now.
    package var settings: [EngineSetting]?
    /// Differs after each start of the node's server; nil if it is not known now.
    package var serverStart: UInt64?
    /// What is wrong with the node now.
    package var problems: [NodeProblem]
    /// Further problems, which the executor would repair itself. `RepairGate` says when it may.
    package var repairs: [NodeProblem] = []
    /// The other members that the node's server cannot reach now, whatever the reason is.
    package var unreached: [NodeID] = []
    /// The other members to which the node's server has a connection now, if the engine shows that.
    package var reached: [NodeID] = []
    /// The space of the node's disk; nil if placement should not rely on it.
    package var space: DiskSpace?
    /// The known sizes of the node's replicas, sorted.
    package var sizes: [ReplicaSize] = []
    /// The snapshots that the node's servers are receiving from their leaders.
    package var copies: [CopyProgress] = []
    /// Groups that the node is a member of in the cluster's state, and that do not exist any more.
    package var deleted: [GroupID] = []
    /// Lines for the agent's own log. They are not published.
    package var remarks: [String] = []
    /// Whether `blank` was determined from the files on the disk. If those files disappear, the
    /// disk was emptied or replaced while the agent ran.
    package var isBasedOnDiskFiles = false
    /// Whether `blank` and `engine` are the word of a hook or of the node's own service.
    package var isStated = false
    /// Whether the disk has no data, although the identity stored on the disk says that there was
    /// data.
    package var hasLostData = false
    /// Whether the data belongs to another engine cluster than the node's store is bound to. The
    /// agent changes no server until the manager accepts the node with this data.
    package var isForeign = false
    /// The store that was observed; nil if the store cannot have changed during the observation.
    package var store: StoreID?

    package init(
        blank: Bool, engine: EngineIdentity? = nil, list: [NodeGroup] = [],
        groups: [GroupReport] = [], member: String? = nil, problems: [NodeProblem] = []
    ) {
        self.blank = blank
        self.engine = engine
        self.list = list
        self.groups = groups
        self.member = member
        self.problems = problems
    }

    /// Whether the node's server runs, and is not cut off from all of its groups.
    var showsWorkingServer: Bool {
        if groups.isEmpty { return serverStart != nil }
        return groups.contains { $0.state != .stopped && $0.state != .candidate }
    }

    var groupsLedWithoutView: [GroupID] {
        groups.filter { $0.state == .leader && $0.view == nil }.map(\.group)
    }

    /// The groups that were deleted, have another incarnation now, or are gone from this node.
    func groupsEnded(since before: NodeObservation) -> Set<GroupID> {
        var ended = Set(deleted)
        var present = SortedMap<GroupID, GroupIncarnation>()
        for entry in groups {
            if let incarnation = entry.incarnation { present[entry.group] = incarnation }
        }
        for entry in before.groups {
            guard let old = entry.incarnation, let new = present[entry.group] else { continue }
            if old != new { ended.insert(entry.group) }
        }
        for entry in before.list where list.entry(entry.group) == nil {
            ended.insert(entry.group)
        }
        return ended
    }
}
