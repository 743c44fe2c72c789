package import MusterModel

/// A record for the log.
package struct OutgoingRecord: Hashable, Sendable {
    package var topic: Topic
    /// The cluster that determines the partition; nil if the sender chooses the partition.
    package var cluster: ClusterID?
    package var key: [UInt8]?
    package var headers: [Header]
    /// Nil is a tombstone.
    package var value: [UInt8]?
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
    init(
        _ type: MessageType, id: [UInt8], cluster: ClusterID? = nil, subject: [UInt8]? = nil,
        correlation: String = "", causation: [UInt8]? = nil, key: [UInt8]?, value: [UInt8]
    ) {
        // The order is that of `CloudEvent.headers`.
        var headers: [Header] = []
        headers.reserveCapacity(8)
        headers.append(Self.specVersion)
        headers.append(Header(.id, id))
        headers.append(Self.source)
        headers.append(Header(.type, type.nameBytes))
        if let subject { headers.append(Header(.subject, subject)) }
        if !correlation.isEmpty {
            headers.append(Header(.correlation, Array(correlation.utf8)))
        }
        if let causation { headers.append(Header(.causation, causation)) }
        headers.append(CloudEvent.contentTypeOfData)
        self.init(topic: type.topic, cluster: cluster, key: key, headers: headers, value: value)
    }

    private static let specVersion = Header(.specVersion, Array(CloudEvent.specVersion.utf8))
    private static let source = Header(.source, Array(managerSource.utf8))

    /// Deletes the records with this key from a compacted topic.
    static func tombstone(_ topic: Topic, cluster: ClusterID? = nil, key: [UInt8]) -> Self {
        Self(topic: topic, cluster: cluster, key: key, headers: [], value: nil)
    }
}
