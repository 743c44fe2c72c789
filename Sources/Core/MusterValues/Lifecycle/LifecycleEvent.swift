/// What a node, or whoever watches it, says about the life of that node. Only the name is required.
package struct LifecycleEvent: Hashable, Sendable {
    package var kind: Kind
    package var node: NodeID
    package var store: StoreID?
    package var start: Incarnation?
    /// Whether the disk has no data; nil if the sender does not say.
    package var blank: Bool?
    /// False if the node never keeps any data; nil if the sender does not say.
    package var keepsData: Bool?
    package var role: Role?
    package var address: String?
    package var zone: String?
    /// The command whose copy has ended; nil: the open one.
    package var command: CommandID?
    package var reason = ""

    /// What has happened.
    package enum Kind: String, CaseIterable, Hashable, Sendable {
        case nodeUp, nodeDown, nodeLeaving, synced, syncFailed
    }

    package init(_ kind: Kind, of node: NodeID) {
        self.kind = kind
        self.node = node
    }
}
