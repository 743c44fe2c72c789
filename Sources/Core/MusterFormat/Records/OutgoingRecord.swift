package import MusterValues

/// A record for the log.
package struct OutgoingRecord: Hashable, Sendable {
    package var topic: Topic
    /// The cluster that determines the partition; nil if the sender chooses the partition.
    package var cluster: ClusterID?
    package var key: [UInt8]?
    package var packedHeaders: PackedHeaders
    /// Nil is a tombstone.
    package var value: [UInt8]?

    package init(
        topic: Topic, cluster: ClusterID?, key: [UInt8]?, headers: [Header], value: [UInt8]?
    ) {
        self.topic = topic
        self.cluster = cluster
        self.key = key
        packedHeaders = PackedHeaders(headers)
        self.value = value
    }

    package var headers: [Header] {
        get { packedHeaders.all }
        set { packedHeaders = PackedHeaders(newValue) }
    }
}

extension OutgoingRecord {
    /// The CloudEvents source of managers. It names no process, because all managers publish the
    /// same event for the same decision.
    package static let managerSource = "/muster/manager"

    /// A message of a manager.
    ///
    /// - Parameters:
    ///   - correlation: empty if there is none.
    ///   - causation: the id of the event that the message follows from.
    package init(
        _ type: MessageType, id: [UInt8], cluster: ClusterID? = nil, subject: [UInt8]? = nil,
        correlation: String = "", causation: [UInt8]? = nil, key: [UInt8]?, value: [UInt8]
    ) {
        // The order is that of `CloudEvent.headers`.
        packedHeaders = PackedHeaders { headers in
            func add(_ attribute: CloudEvent.Attribute, _ value: [UInt8]?) {
                if let value { headers.add(CloudEvent.headerNames[attribute.rawValue], value) }
            }
            add(.specVersion, Self.specVersion)
            add(.id, id)
            add(.source, Self.source)
            add(.type, type.nameBytes)
            add(.subject, subject)
            add(.correlation, correlation.isEmpty ? nil : Array(correlation.utf8))
            add(.causation, causation)
            headers.add(CloudEvent.contentTypeOfData)
        }
        (topic, self.cluster, self.key, self.value) = (type.topic, cluster, key, value)
    }

    private static let specVersion = Array(CloudEvent.specVersion.utf8)
    private static let source = Array(managerSource.utf8)

    /// Deletes the records with this key from a compacted topic.
    package static func tombstone(_ topic: Topic, cluster: ClusterID? = nil, key: [UInt8]) -> Self {
        Self(topic: topic, cluster: cluster, key: key, headers: [], value: nil)
    }
}

// What a manager publishes for services. Each event is the same whenever it is published.
extension OutgoingRecord {
    /// A record of the topic `commands`. Its `causationid` names the decision.
    ///
    /// - Parameter node: the node that has to read it.
    package static func command(
        _ type: MessageType, _ id: CommandID, of cluster: ClusterID, for node: NodeID,
        correlation: String,
        value: [UInt8]
    ) -> Self {
        let event = ByteWriter.bytes(capacity: 64) { out in
            out.text(cluster.text)
            out.character("/")
            out.commandID(id)
        }
        return Self(
            type, id: event, cluster: cluster, subject: MemberKey.bytes(cluster, node),
            correlation: correlation,
            causation: JournalEnvelope.reference(cluster, id.sequence, prefix: id.prefix),
            key: Array(cluster.text.utf8), value: value)
    }

    /// A record of the topic `members`.
    package static func member(
        _ node: NodeID, of cluster: ClusterID, after decision: SequenceNumber, correlation: String,
        value: [UInt8]
    ) -> Self {
        let key = MemberKey.bytes(cluster, node)
        let event = ByteWriter.bytes(capacity: 64) { out in
            out.text(cluster.text)
            out.character("/")
            out.text(node.text)
            out.character("/")
            out.digits(decision.value)
        }
        return Self(
            .member, id: event, cluster: cluster, subject: key, correlation: correlation, key: key,
            value: value)
    }

    /// The tombstone of a forgotten node in the topic `members`.
    package static func forgotten(_ node: NodeID, of cluster: ClusterID) -> Self {
        .tombstone(.members, cluster: cluster, key: MemberKey.bytes(cluster, node))
    }
}
