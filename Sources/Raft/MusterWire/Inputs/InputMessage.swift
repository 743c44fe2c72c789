package import MusterModel
internal import MusterRuntime

/// A message of nodes, agents, observers or operators.
package struct InputMessage: Hashable, Sendable {
    package var cluster: ClusterID
    package var content: Content

    /// The content of a message.
    package enum Content: Hashable, Sendable {
        case fact(Fact)
        indirect case request(Request)
        case heartbeat(Heartbeat)
        /// A report on the topic `heartbeats`.
        indirect case report(GroupsReport)
    }

    package init(_ cluster: ClusterID, _ content: Content) {
        self.cluster = cluster
        self.content = content
    }

    package var topic: Topic {
        switch content {
        case .fact: .events
        case .request: .requests
        case .heartbeat, .report: .heartbeats
        }
    }

    package var type: MessageType { content.type }

    /// Whether only a cluster with a `MemberList` accepts it.
    package var needsMemberList: Bool {
        switch content {
        case .fact(.lifecycle): true
        case .heartbeat(let heartbeat): heartbeat.isShort
        case .fact, .request, .report: false
        }
    }

    /// The record for the log, in binary mode.
    package func outgoing(_ origin: EventOrigin) -> OutgoingRecord {
        let event = CloudEvent(
            id: origin.id, source: origin.source, type: type.name,
            time: origin.time.map { RFC3339.text(milliseconds: $0.milliseconds) },
            subject: node.map { "\(cluster)/\($0)" } ?? cluster.text,
            correlation: origin.correlation, causation: origin.causation,
            traceParent: origin.traceParent, traceState: origin.traceState)
        return outgoing(event)
    }

    /// The same with the attributes of an event, which may have an old name for the type.
    package func outgoing(_ event: CloudEvent) -> OutgoingRecord {
        var event = event
        event.type = type.name
        return OutgoingRecord(
            topic: topic, cluster: cluster, key: Array(cluster.text.utf8), headers: event.headers,
            value: json)
    }

    /// The node that the message is about, or that reports it; nil: the cluster.
    package var node: NodeID? {
        switch content {
        case .fact(let fact): fact.node
        case .request(let request): request.action.node
        case .heartbeat(let heartbeat): heartbeat.identity.node
        case .report(let report): report.observer.node
        }
    }
}
