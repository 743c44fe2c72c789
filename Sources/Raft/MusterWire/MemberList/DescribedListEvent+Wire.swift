import MusterList
import MusterListMessages
package import MusterModel

extension DescribedListEvent: EventPart {
    static let all: [Self] =
        [
            .noted(digest: 0), .ignored(.zero, .zero, why: .zero), .cameUp(.zero),
            .wentDown(.zero, reason: ""),
            .joinRequested(.zero, .zero), .joinAbandoned(.zero), .excluded(.zero),
            .copyOrdered(.zero), .copyFailed(.zero, .zero), .copyCancelled(.zero, why: .zero),
            .dataGained(.zero, how: .zero), .dataLost(.zero, how: .zero),
            .memberAdded(.zero), .memberRemoved(.zero, why: .zero), .announced(.zero),
            .raftReported(.zero), .confirmed,
        ] + StandingChange.all.map { .standing(.zero, $0) }

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .noted, .ignored, .cameUp, .wentDown, .joinRequested, .joinAbandoned, .excluded:
            try visitNode(&field)
        case .copyOrdered, .copyFailed, .copyCancelled, .dataGained, .dataLost:
            try visitData(&field)
        case .memberAdded(var command):
            field.kind("memberAdded", "The node is in the list of members.")
            try field("command", &command, "The announcement, with the new version.")
            field.set(&self, to: .memberAdded(command))
        case .memberRemoved(var command, var why):
            field.kind("memberRemoved", "The node has left the list of members.")
            try field("command", &command, "The announcement, with the new version.")
            try field("why", &why, "The reason; silence: it was down for the removal delay.")
            field.set(&self, to: .memberRemoved(command, why: why))
        case .announced(var version):
            field.kind("listAnnounced", "The topic commands has the announcements up to a version.")
            try field("version", &version, "That version.")
            field.set(&self, to: .announced(version))
        case .raftReported(var node):
            try field.kind(
                "raftReported", &node,
                "The node reports a Raft group. The list of members does not change.")
            field.set(&self, to: .raftReported(node))
        case .standing(var node, var change):
            try change.visitCase(of: &node, &field)
            field.set(&self, to: .standing(node, change))
        case .confirmed:
            field.kind("listConfirmed", "An operator has confirmed the list of members.")
        }
    }

    private mutating func visitNode<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .noted(var digest):
            field.kind("eventNoted", "A lifecycle event was read. Its repetitions have no effect.")
            try field("digest", &digest, "A hash of its source, id, type and node.")
            field.set(&self, to: .noted(digest: digest))
        case .ignored(var node, var kind, var why):
            try field.kind("eventIgnored", &node, "A lifecycle event has no effect.")
            try field("event", &kind, "Its kind.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .ignored(node, kind, why: why))
        case .cameUp(var up):
            try field.kind(
                "nodeCameUp", &up,
                "A lifecycle event says that the node is up. Zeros stand for what was never stated."
            )
            field.set(&self, to: .cameUp(up))
        case .wentDown(var node, var reason):
            try field.kind("nodeWentDown", &node, "A lifecycle event says that the node is down.")
            try field("reason", &reason, default: "", "The reason in the sender's words.")
            field.set(&self, to: .wentDown(node, reason: reason))
        case .joinRequested(var node, var request):
            try field.kind(
                "joinRequested", &node, "A request waits until the node is a member with the data.")
            try field("request", &request, "Its id.")
            field.set(&self, to: .joinRequested(node, request))
        case .joinAbandoned(var node):
            try field.kind("joinAbandoned", &node, "The requests for the node have failed.")
            field.set(&self, to: .joinAbandoned(node))
        case .excluded(var node):
            try field.kind("nodeExcluded", &node, "The node joins only by request.")
            field.set(&self, to: .excluded(node))
        default: preconditionFailure("not about a node: \(self)")
        }
    }

    private mutating func visitData<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .copyOrdered(var command):
            field.kind("copyOrdered", "The node has to copy the data from a member.")
            try field("command", &command, "The command.")
            field.set(&self, to: .copyOrdered(command))
        case .copyFailed(var node, var failure):
            try field.kind("copyFailed", &node, "The copy to the node has failed.")
            try failure.visit(&field)
            field.set(&self, to: .copyFailed(node, failure))
        case .copyCancelled(var node, var why):
            try field.kind("copyCancelled", &node, "The open copy to the node does not count.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .copyCancelled(node, why: why))
        case .dataGained(var node, var how):
            try field.kind("dataGained", &node, "The node has the data of the cluster.")
            try field("how", &how, "The reason.")
            field.set(&self, to: .dataGained(node, how: how))
        case .dataLost(var node, var how):
            try field.kind("dataLost", &node, "The member needs a new copy, and is no source.")
            try field("how", &how, "The reason.")
            field.set(&self, to: .dataLost(node, how: how))
        default: preconditionFailure("not about data: \(self)")
        }
    }
}
