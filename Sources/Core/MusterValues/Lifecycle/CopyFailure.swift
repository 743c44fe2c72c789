/// The last of a series of failed copies.
package struct CopyFailure: Hashable, Sendable {
    package var count: UInt32
    package var source: NodeID
    package var reason: String
    package var retryAt: Timestamp

    package init(count: UInt32, source: NodeID, reason: String, retryAt: Timestamp) {
        self.count = count
        self.source = source
        self.reason = reason
        self.retryAt = retryAt
    }
}
