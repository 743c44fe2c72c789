/// What a node, or whoever watches it, says about the life of that node. Only the name is required.
package struct LifecycleEvent: Hashable, Sendable {
    package var kind: Kind
    package var node: NodeID
    package var store: StoreID?
    package var start: Incarnation?
    package var process: ProcessName?
    /// Whether the disk has no data; nil if the sender does not say.
    package var blank: Bool?
    /// False if the node never keeps any data; nil if the sender does not say.
    package var keepsData: Bool?
    package var role: Role?
    package var address: String?
    package var zone: String?
    package var labels: Labels?
    /// How long a heartbeat of this node counts, if that is shorter than the policy's lease.
    package var lease: Duration?
    /// False if the node starts without being ready for traffic.
    package var isReady: Bool?
    /// When the list was founded whose data the node has; nil if the sender does not say.
    package var founded: Timestamp?
    /// The command whose copy has ended; nil: the open one.
    package var command: CommandID?
    package var reason = ""

    /// What has happened.
    package enum Kind: String, CaseIterable, Hashable, Sendable {
        case nodeUp, nodeDown, nodeLeaving, synced, syncFailed, nodeReady, nodeUnready
    }

    package init(_ kind: Kind, of node: NodeID) {
        self.kind = kind
        self.node = node
    }

    /// The process that it is about.
    package var mark: ProcessMark {
        ProcessMark(store: store, start: start, process: process, address: address ?? "")
    }
}
