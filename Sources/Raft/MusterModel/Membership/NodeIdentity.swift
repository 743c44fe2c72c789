// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// The name, store and start of a node.
public struct NodeIdentity: Hashable, Sendable {
    public var node: NodeID
    public var store: StoreID
    public var start: Incarnation

    @inlinable public init(node: NodeID, store: StoreID, start: Incarnation) {
        self.node = node
        self.store = store
        self.start = start
    }
}

/// The identity of the cluster that a node's data belongs to, as the engine knows it.
public struct EngineIdentity: Hashable, Sendable {
    /// The engine's own cluster id, as text.
    public var cluster: String
    /// Counted up when the cluster was recovered from a backup.
    public var recoveryEpoch: UInt64

    @inlinable public init(cluster: String, recoveryEpoch: UInt64) {
        self.cluster = cluster
        self.recoveryEpoch = recoveryEpoch
    }

    @inlinable public static func == (left: Self, right: Self) -> Bool {
        NameOrder.areEqual(left.cluster, right.cluster)
            && left.recoveryEpoch == right.recoveryEpoch
    }
}
