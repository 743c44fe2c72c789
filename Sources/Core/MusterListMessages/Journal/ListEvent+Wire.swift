package import MusterFormat
package import MusterList
import MusterValues

extension ListEvent: WireUnion {
    package static let tag: StaticString? = "type"
    package static let shape = SchemaShape("listEvent", "A change of a list of members.")
    package static let cases = JSONWords<Self>(
        cases: OfNode.all.map { .node(.zero, $0) } + OfList.cases.values.map(Self.list)
            + OfRequest.cases.values.map { .request(.zero, $0) })

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .node(var node, var event):
            try event.visitCase(of: &node, &field)
            field.set(&self, to: .node(node, event))
        case .list(var event):
            try event.visitCase(&field)
            field.set(&self, to: .list(event))
        case .request(var id, var outcome):
            try outcome.visitCase(&field)
            try field("request", &id, "The id of the request.")
            field.set(&self, to: .request(id, outcome))
        }
    }
}

extension ListEvent.OfList: WireUnion {
    package static let tag: StaticString? = "type"
    package static let cases = JSONWords<Self>(cases: [
        .configured(.zero), .confirmed, .paused(.zero), .pauseEnded(nil, why: .zero),
        .heartbeatsMissed(.zero), .blinded(.zero), .sighted, .announced(.zero), .ended,
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .configured(var policy):
            field.kind("policyConfigured", "The list has a new policy.")
            try field("policy", &policy, "The whole policy.")
            field.set(&self, to: .configured(policy))
        case .confirmed:
            field.kind("listConfirmed", "An operator has confirmed the list of members.")
        case .paused(var pause):
            field.kind("automationPaused", "Automation changes nothing until the end of the pause.")
            try pause.visit(&field)
            field.set(&self, to: .paused(pause))
        case .pauseEnded(var id, var why):
            field.kind("pauseEnded", "A pause has ended.")
            try field("claim", &id, "Its id; one claim can be without.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .pauseEnded(id, why: why))
        case .heartbeatsMissed(var gap):
            field.kind("timeGap", "No node was heard for more than a lease.")
            try gap.visit(&field)
            field.set(&self, to: .heartbeatsMissed(gap))
        case .blinded(var why):
            field.kind(
                "blinded",
                "The manager may be missing heartbeats. No member is removed for being down.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .blinded(why))
        case .sighted:
            field.kind("sighted", "The manager was not blind for a whole lease.")
        case .announced(var version):
            field.kind(
                "listAnnounced",
                "The topic commands has the additions and removals up to a version.")
            try field("version", &version, "That version.")
            field.set(&self, to: .announced(version))
        case .ended:
            field.kind("clusterForgotten", "The cluster is no list any more.")
        }
    }
}

extension ListEvent.OfRequest: WireUnion {
    package static let tag: StaticString? = "type"
    package static let cases = JSONWords<Self>(cases: [
        .accepted, .rejected(.zero), .completed, .failed(.zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .accepted:
            field.kind("requestAccepted", "The request is answered when its node has the data.")
        case .rejected(var refusal):
            field.kind("requestRejected", "The request has had no effect.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .rejected(refusal))
        case .completed:
            field.kind("requestCompleted", "The request has had its whole effect.")
        case .failed(var refusal):
            field.kind("requestFailed", "The accepted request has not reached its goal.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .failed(refusal))
        }
    }
}
