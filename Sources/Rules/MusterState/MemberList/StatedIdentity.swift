package import MusterModel

/// Rule 10.9: which process does a message mean that need not state its disk and its start?
///
/// This is the only place that fills in an identity. What the message leaves out is what was last known
/// of the node, or zeros. For example, n1 has started with disk A and start 3. A `nodeDown` without
/// either means that process. One with start 2, or with disk B, does not.
package struct StatedIdentity {
    package let completed: NodeIdentity
    package let isOtherDisk: Bool
    package let isEarlierStart: Bool

    /// - Parameter known: the last identity of the node; nil if it is new.
    package init(_ stated: NodeIdentity, known: NodeIdentity?) {
        let store = stated.statedStore ?? known?.statedStore
        isOtherDisk = known?.statedStore.map { $0 != store } ?? false
        // Starts are counted on each disk.
        let knownStart = isOtherDisk ? nil : known?.statedStart
        let completed = NodeIdentity(
            stated.node, store: store, start: stated.statedStart ?? knownStart)
        isEarlierStart = knownStart.map { completed.start < $0 } ?? false
        self.completed = completed
    }

    /// Whether the message is about another process than the known one and its successors on that disk.
    package var isOtherProcess: Bool { isOtherDisk || isEarlierStart }
}

extension ClusterState {
    /// The heartbeat as it enters the evidence; nil if it does not count in this cluster.
    package func admitting(_ heartbeat: Heartbeat) -> Heartbeat? {
        guard hasMemberList else { return heartbeat.isShort ? nil : heartbeat }
        guard let known = nodes[heartbeat.identity.node]?.identity,
            !StatedIdentity(heartbeat.identity, known: known).isOtherProcess
        else { return nil }
        return Heartbeat(identity: known, boot: .unknown, copies: heartbeat.copies)
    }
}
