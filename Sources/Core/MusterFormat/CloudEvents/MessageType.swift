package import MusterValues

/// The type of the messages on Muster's topics. Each fact, request and command has its own type.
package struct MessageType: Hashable, Sendable {
    /// The value of `ce_type`, and the name of the schema: muster.NAME.v1.
    package let name: String
    /// The same in UTF-8.
    let nameBytes: [UInt8]
    /// The topic; for `groupObserved` the first one.
    package let topic: Topic

    /// A fact that is also reported on the topic `heartbeats`.
    package static let groupObserved = MessageType(name: "muster.groupObserved.v1", topic: .events)
    package static let heartbeat = MessageType(name: "muster.heartbeat.v1", topic: .heartbeats)
    package static let probe = MessageType(name: "muster.probe.v1", topic: .heartbeats)
    package static let forwarded = MessageType(name: "muster.forwarded.v1", topic: .heartbeats)
    package static let journal = MessageType(name: "muster.journal.v1", topic: .journal)
    package static let decision = MessageType(name: "muster.decision.v1", topic: .journal)
    package static let member = MessageType(name: "muster.member.v1", topic: .members)
    package static let snapshot = MessageType(name: "muster.snapshot.v1", topic: .snapshots)
    package static let checkpoint = MessageType(name: "muster.checkpoint.v1", topic: .snapshots)
    package static let manager = MessageType(name: "muster.manager.v1", topic: .snapshots)
    package static let quarantined = MessageType(
        name: "muster.quarantined.v1", topic: .quarantine)

    package init(name: String, topic: Topic) {
        self.name = name
        nameBytes = Array(name.utf8)
        self.topic = topic
    }

    /// Whether others publish it for a manager to read.
    package var isInput: Bool { topic.isInput && self != .probe && self != .forwarded }

    /// The name without prefix and version.
    package var shortName: String { String(name.dropFirst("muster.".count).dropLast(".v1".count)) }
}
