package import MusterFormat
package import MusterValues

/// What a node of a list publishes.
package struct NodeMessage: Hashable, Sendable {
    /// What the node says.
    package enum Content: Hashable, Sendable {
        case event(LifecycleEvent)
        case heartbeat(ShortHeartbeat)
    }

    package var cluster: ClusterID
    package var content: Content

    package init(_ content: Content, in cluster: ClusterID) {
        self.cluster = cluster
        self.content = content
    }

    /// The record for the log.
    ///
    /// - Parameters:
    ///   - id: unique among the events of the source. A repetition with the same id has no effect.
    ///   - time: in the form of RFC 3339.
    package func outgoing(id: String, source: String, time: String) -> OutgoingRecord {
        let (type, node) =
            switch content {
            case .event(let event):
                (MessageType(name: "muster.\(event.kind.rawValue).v1", topic: .events), event.node)
            case .heartbeat(let heartbeat): (MessageType.heartbeat, heartbeat.node)
            }
        let event = CloudEvent(
            id: id, source: source, type: type.name, time: time, subject: "\(cluster)/\(node)")
        var fields = self
        return OutgoingRecord(
            topic: type.topic, cluster: cluster, key: Array(cluster.text.utf8),
            headers: event.headers,
            value: JSONWriter.document { $0.object { fields.write(to: &$0) } })
    }

    private mutating func write(to field: inout JSONWriter) {
        field("cluster", &cluster, "The cluster.")
        switch content {
        case .event(var event): event.visit(&field)
        case .heartbeat(var heartbeat): heartbeat.visit(&field)
        }
    }
}
