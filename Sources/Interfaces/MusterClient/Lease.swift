internal import MusterAgent
internal import MusterModel

/// The lease of a node. While it is held, the node sends heartbeats and counts as up.
///
/// Messages are queued and sent in order. The service never waits for the log.
public struct Lease: Sendable {
    /// The node's name.
    public let node: String
    private let identity: NodeIdentity
    private let executor: LeaseExecutor

    init(_ identity: NodeIdentity, _ executor: LeaseExecutor) {
        node = identity.node.text
        self.identity = identity
        self.executor = executor
    }

    /// The identity of the node's disk, 32 hex digits.
    public var store: String { "\(identity.store)" }

    /// How often a process was started on this disk, including this one.
    public var start: UInt64 { identity.start.value }

    /// Reports the state of all groups of the node. Groups that are missing in the list do not
    /// belong to the node.
    ///
    /// - Throws: `ClientError.invalid`, without sending a report.
    public func report(_ groups: [GroupReport]) throws(ClientError) {
        try executor.report(groups)
    }

    /// Reports the start of a copy of a group's data to this node.
    public func syncStarted(_ group: String, from source: String) throws(ClientError) {
        executor.say(
            .syncStarted(
                identity, group: try ClientError.name(group, "group"),
                source: try ClientError.name(source, "node")))
    }

    /// Reports that a group's data is on this node up to an entry.
    public func synced(_ group: String, index: UInt64) throws(ClientError) {
        executor.say(
            .synced(
                identity, group: try ClientError.name(group, "group"), index: LogIndex(index)))
    }

    /// Reports that the copy of a group's data failed.
    public func syncFailed(
        _ group: String, because reason: String, isRetryable: Bool
    ) throws(ClientError) {
        executor.say(
            .syncFailed(
                identity, group: try ClientError.name(group, "group"), reason: reason,
                retryable: isRetryable))
    }

    /// Reports that a group was deleted everywhere.
    public func groupDeleted(_ group: String) throws(ClientError) {
        executor.say(.groupDeleted(identity, group: try ClientError.name(group, "group")))
    }

    /// Reports that this incarnation of a group was deleted everywhere. A later one is not affected.
    public func groupDeleted(_ group: String, incarnation: String) throws(ClientError) {
        executor.say(
            .groupDeleted(
                identity, group: try ClientError.name(group, "group"),
                incarnation: try ClientError.name(incarnation, "incarnation")))
    }
}
