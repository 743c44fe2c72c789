/// Rule 10.18: why a node gets no traffic. The first reason that applies counts.
package enum NotReady: String, CaseIterable, Hashable, Sendable {
    case notMember, leaving
    /// An event has said so.
    case down
    case drained, displaced, notSynced
    /// The node has said so.
    case unready
    /// Its heartbeats are missing, and nothing else speaks against it.
    case silent
}
