import MusterList
import MusterListMessages
package import MusterModel

/// A record of the topic `commands`.
package struct CommandRecord: Hashable, Sendable {
    package var cluster: ClusterID
    package var id: CommandID
    package var command: Command
    /// The correlation of the decision; empty if there is none.
    package var correlation: String

    package init(cluster: ClusterID, id: CommandID, command: Command, correlation: String) {
        self.cluster = cluster
        self.id = id
        self.command = command
        self.correlation = correlation
    }

    /// Reads a record.
    ///
    /// - Throws: what is wrong. Agents skip such a record and report it.
    package init(
        headers: [Header], value: [UInt8]?, reader: CloudEventReader
    ) throws(JSONReadError) {
        self = try reader.read(key: nil, headers: headers, value: value) {
            event, data throws(JSONReadError) -> CommandRecord in
            var object = try data.object()
            let isOfList =
                object.member("executor") == nil && object.member("group") == nil
                && ListCommand.Action.cases.all.contains { event.type == "muster.\($0).v1" }
            var record =
                isOfList
                ? CommandRecord(try ListCommandRecord(reading: data))
                : try CommandRecord(reading: data)
            record.correlation = event.correlation ?? ""
            guard NameOrder.areEqual(record.type.name, event.type) else {
                throw data.invalid(
                    "the event's type \(JSONExcerpt.quoted(event.type)) is not the action's")
            }
            return record
        }
    }

    /// What a reader of Raft clusters makes of the command of a list. No agent is its executor.
    private init(_ record: ListCommandRecord) {
        let (id, node) = (record.command.id, record.command.node)
        let command = Command(describing: record.command.action, of: node, at: .zero)
        self.init(cluster: record.cluster, id: id, command: command, correlation: "")
    }

    package var type: MessageType { MessageType(command.action) }

    /// The record for the log. Its `causationid` is the id of the decision. The event is the same
    /// each time it is published.
    package func outgoing() -> OutgoingRecord {
        .command(
            type, id, of: cluster, for: command.executor.node, correlation: correlation,
            value: json())
    }
}

extension CommandRecord: WireObject {
    package static var zero: CommandRecord {
        CommandRecord(cluster: .zero, id: .zero, command: .zero, correlation: "")
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The cluster.")
        try field("command", &id, "The id of the command, unique within its cluster.")
        try command.visit(&field)
    }
}
