package import MusterFormat
package import MusterList
package import MusterValues

/// A record of a list in the topic `commands`.
package struct ListCommandRecord: Hashable, Sendable {
    package var cluster: ClusterID
    package var command: ListCommand

    package init(_ command: ListCommand, of cluster: ClusterID) {
        self.cluster = cluster
        self.command = command
    }

    static let syncGroup = MessageType(name: "muster.syncGroup.v1", topic: .commands)
    private static let addMember = MessageType(name: "muster.addMember.v1", topic: .commands)
    private static let removeMember = MessageType(name: "muster.removeMember.v1", topic: .commands)

    package var type: MessageType {
        switch command.action {
        case .syncGroup: Self.syncGroup
        case .addMember: Self.addMember
        case .removeMember: Self.removeMember
        }
    }

    /// The record for the log.
    ///
    /// - Parameter correlation: that of the decision; empty if there is none.
    package func outgoing(correlation: String) -> OutgoingRecord {
        .command(
            type, command.id, of: cluster, for: command.node, correlation: correlation,
            value: json())
    }
}

extension ListCommandRecord: WireObject {
    package static var zero: Self { Self(.zero, of: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The cluster.")
        try command.visit(&field)
    }
}

extension ListCommand: WireObject {
    package static var zero: Self { Self(.zero, .zero, .addMember(.zero)) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("command", &id, "The id of the command, unique within its cluster.")
        try field(&node)
        try field.union(&action)
    }
}

extension ListCommand.Action: WireUnion {
    package static let tag: StaticString? = "action"
    package static let cases = JSONWords<Self>(cases: [
        .syncGroup(.zero), .addMember(.zero), .removeMember(.zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .syncGroup(var order):
            try field.kind(
                "syncGroup", &order,
                "In a list of members: the node has to copy the data, and to publish synced or syncFailed."
            )
            field.set(&self, to: .syncGroup(order))
        case .addMember(var change):
            try field.kind(
                "addMember", &change,
                "In a list of members: the node was added. It needs no answer.")
            field.set(&self, to: .addMember(change))
        case .removeMember(var change):
            try field.kind(
                "removeMember", &change,
                "In a list of members: the node was removed. It needs no answer.")
            field.set(&self, to: .removeMember(change))
        }
    }
}

extension CopyOrder: WireObject {
    package static var zero: Self {
        Self(source: .zero, address: "", store: nil, attempt: 0, overwrites: true)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("source", &source, "The member from which the data is copied.")
        try field("address", &address, default: "", "The address of the source.")
        try field(
            "store", &store, "The disk of the node that copies; absent if it has stated none.")
        try field(
            "process", &process, "The process that copies; absent if it has stated none.")
        try field("attempt", &attempt, "The number of the attempt, from 1.")
        try field(
            "overwrite", keeping: &overwrites,
            "If false, a node that has data copies nothing, and sends nodeUp with blank: false.")
    }
}

extension MemberChange: WireObject {
    package static var zero: Self { Self(version: .zero, store: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("version", &version, "The version of the list after the change.")
        try field("address", &address, default: "", "The address of an added node.")
        try field("store", &store, "The disk of the node; absent if it has stated none.")
    }
}
