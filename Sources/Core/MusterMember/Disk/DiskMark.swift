internal import MusterFormat
internal import MusterValues

/// The identity of a node on one disk: the content of the file `muster-node`.
struct DiskMark: Equatable, WireObject {
    var cluster: ClusterID
    var node: NodeID
    var store = StoreID.fresh()
    /// How often the node has started on this disk.
    var start = Incarnation.zero
    /// What an agent has noted about an engine. It is only kept.
    private var member: String?
    private var engine: String?
    private var hasData = false

    /// A new disk.
    init(of node: NodeID, in cluster: ClusterID) { (self.node, self.cluster) = (node, cluster) }

    static var zero: Self { Self(of: .zero, in: .zero) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The cluster of the node.")
        try field(&node)
        try field(&store)
        try field("start", &start, "The number of its last start.")
        try field("member", &member, "The engine's name for the member.")
        try field("engine", &engine, "The engine cluster that the data belongs to.")
        try field("hasData", &hasData, default: false, "Whether the engine has had data here.")
    }
}

/// The identity under which the service last had data: the content of the file `muster-data`.
struct DataSighting: Equatable, WireObject {
    var mark: DiskMark
    /// The disk that has begun when the data vanished.
    var successor: StoreID?

    static var zero: Self { Self(mark: .zero) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try mark.visit(&field)
        try field("successor", &successor, "The disk that has begun when the data vanished.")
    }
}

/// What the list has last said about a disk: the content of the file `muster-list`.
struct ListNote: Equatable, WireObject {
    var store: StoreID
    /// The identity of the list; nil if it has none.
    var founded: Timestamp?
    var isSynced: Bool

    static var zero: Self { Self(store: .zero, founded: nil, isSynced: false) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&store)
        try field("founded", &founded, "When the list was founded whose data is here.")
        try field("synced", &isSynced, "Whether the node was a member with the data.")
    }
}
