package import MusterValues

/// Rule 10.20: a request to remove a member as soon as another node has the data.
package struct Replacement: Hashable, Sendable {
    package var successor: NodeID
    package var request: RequestID
    package var acceptsLoss: Bool

    package init(successor: NodeID, request: RequestID, acceptsLoss: Bool) {
        self.successor = successor
        self.request = request
        self.acceptsLoss = acceptsLoss
    }
}
