package import MusterValues

/// A sign of life of a node in a list.
package struct ListHeartbeat: Sendable {
    package var node: NodeID
    package var mark: ProcessMark

    package init(node: NodeID, mark: ProcessMark) {
        self.node = node
        self.mark = mark
    }
}
