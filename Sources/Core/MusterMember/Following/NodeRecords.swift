internal import MusterValues

/// The newest record of each node of a cluster, and the membership that follows from them.
///
/// Records are collected until somebody asks. Then only their nodes are made again, and nothing is sorted but
/// their names. Without new records, the answer is the same value as before.
struct NodeRecords<Record: NodeRecord> {
    private let id: ClusterID
    private var records = SortedMap<NodeID, Record>()
    private var nodes = SortedMap<NodeID, Membership.Node>()
    /// What is not in the maps yet; nil is a deletion.
    private var changes: [NodeID: Record?] = [:]
    /// Nil if there are changes.
    private var result: (membership: Membership, isWhole: Bool)?

    init(of id: ClusterID) { self.id = id }

    subscript(node: NodeID) -> Record? { changes[node] ?? records[node] }

    /// An older record than the known one has no effect.
    mutating func take(_ new: Record, of node: NodeID) {
        // The time comes first, because a restored log uses sequence numbers again.
        if let known = self[node], (new.at, new.sequence) < (known.at, known.sequence) { return }
        changes[node] = new
        result = nil
    }

    mutating func remove(_ node: NodeID) {
        changes[node] = .some(nil)
        result = nil
    }

    /// The membership, and whether the records show that none is missing.
    mutating func current() -> (membership: Membership, isWhole: Bool) {
        if let result { return result }
        records.apply(changes)
        nodes.apply(changes.mapValues { $0?.shown })
        changes = [:]
        let new = (
            Record.membership(of: records.values, nodes.values, in: id),
            Record.areWhole(records.values)
        )
        result = new
        return new
    }
}
