package import MusterValues

/// A record that a manager writes to the topic `heartbeats` and reads back, to prove that the log works.
///
/// A manager knows its own probes by the offsets that the log has acknowledged.
package struct ProbeRecord: Hashable, Sendable {
    package var manager: Identifier
    /// What it asks the owner of the probe's partition to forward; nil if nothing.
    package var subscription: Subscription?

    /// The key of all probes. No cluster has this name.
    package static let key = Array("m/probe".utf8)
    /// The header with the type of a probe.
    package static let typeHeader = Header(.type, MessageType.probe.nameBytes)

    package init(manager: Identifier, subscription: Subscription? = nil) {
        self.manager = manager
        self.subscription = subscription
    }

    /// The record for the log.
    ///
    /// - Parameter name: tells it from the other probes of the manager.
    package func outgoing(name: String) -> OutgoingRecord {
        OutgoingRecord(.probe, id: Array("m/\(manager)/\(name)".utf8), key: Self.key, value: json())
    }
}

extension ProbeRecord: WireObject {
    package static var zero: ProbeRecord { ProbeRecord(manager: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "probe",
            "A manager's proof that the log works. Key m/probe, in each partition. Only managers write it, and other readers skip it."
        )
        try field("manager", &manager, "The id of its process.")
        try field("subscription", &subscription, "What the owner of the partition is to forward.")
    }
}
