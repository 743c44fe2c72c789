import MusterList
package import MusterValues

/// A sign of life of a node in a list.
package struct ListHeartbeat: Sendable {
    package var node: NodeID
    /// Nil if it is not stated, like `start`.
    package var store: StoreID?
    package var start: Incarnation?

    package init(node: NodeID, store: StoreID?, start: Incarnation?) {
        self.node = node
        self.store = store
        self.start = start
    }

    func isFrom(_ process: ListedNode.Profile) -> Bool {
        !StatedProcess(store: store, start: start, of: process).isOtherProcess
    }
}
