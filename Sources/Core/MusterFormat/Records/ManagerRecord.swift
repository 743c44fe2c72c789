package import MusterValues

/// A running manager. It publishes this record every `interval`. After three intervals without a
/// new one, it is gone.
package struct ManagerRecord: Hashable, Sendable {
    package var manager: Identifier
    package var version: String
    /// Its machine.
    package var host: String
    /// The managers of a group share the partitions.
    package var group: String
    package var started: Timestamp
    package var interval: Duration
    /// Its journal partitions, in order.
    package var partitions: [Int32]
    /// What only this manager knows to be wrong with the log; empty if nothing is.
    package var warning = ""
    /// What is wrong with its work for Kubernetes; empty if nothing is.
    package var problem = ""
    /// Why Kafka refuses some of its work; empty if it does not.
    package var fault = ""

    package init(
        manager: Identifier, version: String, host: String, group: String, started: Timestamp,
        interval: Duration, partitions: [Int32]
    ) {
        self.manager = manager
        self.version = version
        self.host = host
        self.group = group
        self.started = started
        self.interval = interval
        self.partitions = partitions
    }

    /// The start of the keys of these records in the topic `snapshots`.
    package static let keyStart = "m/"

    /// Readers go back so far: no manager reports less often than every 20 seconds.
    package static let ageMax: Duration = .seconds(60)

    private static func key(of manager: Identifier) -> [UInt8] {
        Array("\(keyStart)\(manager)".utf8)
    }

    /// Reads a record. Members of later versions are ignored.
    package init(_ value: [UInt8], reader: JSONReader) throws(JSONReadError) {
        self = try reader.read(value, .input, ManagerRecord.init(reading:))
    }

    /// The record for the log. All managers use partition 0.
    package func outgoing() -> OutgoingRecord {
        OutgoingRecord(
            .manager, id: Array("m/\(manager)".utf8), key: Self.key(of: manager), value: json())
    }

    /// The record that reports the end of a manager.
    package static func outgoing(ended manager: Identifier) -> OutgoingRecord {
        .tombstone(.snapshots, key: key(of: manager))
    }
}

extension ManagerRecord: WireObject {
    package static var zero: ManagerRecord {
        ManagerRecord(
            manager: .zero, version: "", host: "", group: "", started: .zero, interval: .zero,
            partitions: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        field.kind(
            "manager",
            "A running manager. Key m/MANAGER in partition 0, compacted; a tombstone when it stops. After three intervals without a new record, it is gone."
        )
        try field("manager", &manager, "The id of its process.")
        try field("version", &version, "The version of its program.")
        try field("host", &host, "Its machine.")
        try field("group", &group, "The managers of a group share the partitions.")
        try field("started", &started, "When it started.")
        try field("interval", &interval, "How often it publishes this record.")
        try field("partitions", &partitions, "Its journal partitions, in order.")
        try field(
            "warning", &warning, default: "",
            "What only this manager knows to be wrong with the log.")
        try field(
            "problem", &problem, default: "",
            "What is wrong with its work for Kubernetes.")
        try field("fault", &fault, default: "", "Why Kafka refuses some of its work.")
    }
}
