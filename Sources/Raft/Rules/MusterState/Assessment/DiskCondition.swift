package import MusterModel

/// What is known about a node's disk. The first case that applies is its condition.
///
/// For example, the member n3 restarts with an empty disk. That is `lost`, so n3 has to rejoin as a
/// new member. While it copies the data it is `empty`, and then `works`.
package enum DiskCondition: Equatable, Sendable {
    /// Failed: it is a member's disk, and lacks entries that the member has acknowledged (rule 1.5).
    case lostEntries(Refusal)
    /// Failed: the node has started without data, and a group has it with its former disk (rule 1.4).
    /// `isEmpty` is false if another group has it as a member with this disk.
    case lost(isEmpty: Bool)
    /// Failed: it lacks such entries too, but is removed, is in no group, or has lost all its data since.
    case shortLog(Refusal)
    /// Failed: it has data, and a group has the node with another disk.
    case other
    /// Failed: it has the data of another cluster (rule 1.1).
    case foreign(Refusal)
    /// Failed: it has left the cluster (rule 1.7).
    case removed(isEmpty: Bool)
    /// Not known: it has no data of a member yet.
    case empty
    /// It has data, and nothing speaks against that data.
    case works

    package var hasFailed: Bool { self != .works && self != .empty }

    /// Whether the node has no data that would have to be cleared before it joins.
    package var isEmpty: Bool {
        switch self {
        case .empty: true
        case .lost(let isEmpty), .removed(let isEmpty): isEmpty
        case .lostEntries, .shortLog, .other, .foreign, .works: false
        }
    }

    /// Whether the node has to leave its groups and join them again, and Muster may do that by itself.
    /// A disk with other data needs a request, because that data would be cleared.
    package var needsRejoin: Bool {
        switch self {
        case .lost, .lostEntries: true
        case .shortLog, .other, .foreign, .removed, .empty, .works: false
        }
    }

    /// The refusal that names the entries which the disk has lost; nil if it has lost none.
    package var missingEntries: Refusal? {
        switch self {
        case .lostEntries(let refusal), .shortLog(let refusal): refusal
        case .lost, .other, .foreign, .removed, .empty, .works: nil
        }
    }
}

extension ClusterState {
    /// The condition of the node's present disk.
    package func disk(of nodeState: NodeState) -> DiskCondition {
        let identity = nodeState.identity
        let isRemoved = tombstones.place(holding: identity.store) != nil
        let hasOtherDisk = isListedWithOtherDisk(identity.node, than: identity.store)
        let isEmpty =
            switch nodeState.content {
            case .nothing, .groupsWithoutData: true
            case .received: !isMemberWithCurrentDisk(identity)
            case .dataFromStart: false
            }
        if nodeState.blank && hasOtherDisk { return .lost(isEmpty: isEmpty) }
        if let refusal = nodeState.regressed {
            let isInUse = !nodeState.blank && !isRemoved && isMemberWithCurrentDisk(identity)
            return isInUse ? .lostEntries(refusal) : .shortLog(refusal)
        }
        if hasOtherDisk { return .other }
        if let refusal = refusalIfForeignData(nodeState) { return .foreign(refusal) }
        if isRemoved { return .removed(isEmpty: isEmpty) }
        return isEmpty ? .empty : .works
    }

    /// The same by name; nil for an unknown node.
    package func disk(of node: NodeID) -> DiskCondition? { nodes[node].map(disk(of:)) }
}

extension NodeState {
    /// Whether the node still has all that it has acknowledged as this member of one group.
    package func hasData(of member: Member) -> Bool {
        member.isOn(identity.store) && regressed == nil
    }
}
