internal import MusterModel
internal import MusterWire

/// Tells which nodes Muster has removed.
///
/// A removal is about one disk. A node that has another disk by then goes from `removing` straight to
/// `known`, so only an agent that has seen the removal can tell it from a new node.
struct RemovalWatch: Sendable {
    /// The nodes that were last seen during or after their removal.
    private var departing: Set<NodeID> = []

    /// Notes the present members, and returns the nodes whose removal is complete.
    mutating func note(_ roster: SortedMap<NodeID, MemberRecord>) -> Set<NodeID> {
        let records = roster.values.filter { record in
            switch record.membership {
            case .removing, .leaving: true
            case .removed: !record.isRemovedByOthers
            case .known: departing.contains(record.node)
            case .joining, .member: false
            }
        }
        departing = Set(records.map(\.node))
        return Set(records.filter { [.removed, .known].contains($0.membership) }.map(\.node))
    }
}
