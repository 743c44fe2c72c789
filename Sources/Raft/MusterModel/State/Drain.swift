/// A request that waits until a node has no replica.
package struct Drain: Hashable, Sendable {
    package var node: NodeID
    package var request: RequestID

    package init(node: NodeID, request: RequestID) {
        self.node = node
        self.request = request
    }
}
