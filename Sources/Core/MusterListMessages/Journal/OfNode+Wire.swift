import MusterFormat
import MusterList
import MusterValues

extension ListEvent.OfNode {
    static let all: [Self] =
        [
            .cameUp(.zero), .wentDown(reason: ""), .askedToLeave(reason: ""),
            .ignored(.zero, why: .zero), .reportedGroups, .suspected(lastHeard: .zero, by: nil),
            .fellSilent(lastHeard: .zero), .returned, .seenUp(by: .zero), .joinRequested(.zero),
            .joinAbandoned, .joinRefused(.zero), .excluded, .copyOrdered(.zero), .copyFailed(.zero),
            .copyCancelled(.zero), .dataGained(.zero), .dataLost(.zero), .added(.zero),
            .removalScheduled(due: .zero), .removalRescheduled(due: .zero, why: .zero),
            .removalCancelled(why: .zero), .removalBlocked(.zero), .leaveRefused(.zero),
            .removed(.zero, why: .zero), .forgotten, .held(.zero), .holdEnded(nil, why: .zero),
            .proposed(.zero, withheld: nil), .proposalEnded(.zero, why: nil),
        ] + StandingChange.all.map(Self.standing)

    mutating func visitCase<V: FieldVisitor>(of node: inout NodeID, _ field: inout V) throws(V
        .Failure)
    {
        switch self {
        case .cameUp, .wentDown, .askedToLeave, .ignored, .reportedGroups, .suspected, .fellSilent,
            .returned, .seenUp:
            try visitLiveness(of: &node, &field)
        case .joinRequested, .joinAbandoned, .joinRefused, .excluded, .copyOrdered, .copyFailed,
            .copyCancelled, .dataGained, .dataLost, .added:
            try visitJoin(of: &node, &field)
        case .removalScheduled, .removalRescheduled, .removalCancelled, .removalBlocked,
            .leaveRefused, .removed, .forgotten:
            try visitRemoval(of: &node, &field)
        case .held, .holdEnded, .proposed, .proposalEnded:
            try visitControl(of: &node, &field)
        case .standing(var change):
            try change.visitCase(of: &node, &field)
            field.set(&self, to: .standing(change))
        }
    }

    private mutating func visitLiveness<V: FieldVisitor>(of node: inout NodeID, _ field: inout V)
        throws(V.Failure)
    {
        switch self {
        case .cameUp(var profile):
            try field.kind(
                "nodeCameUp", &node,
                "A lifecycle event says that the node is up. The fields include what it has stated earlier."
            )
            try profile.visit(&field)
            field.set(&self, to: .cameUp(profile))
        case .wentDown(var reason):
            try field.kind("nodeWentDown", &node, "A lifecycle event says that the node is down.")
            try field("reason", &reason, default: "", "The reason in the sender's words.")
            field.set(&self, to: .wentDown(reason: reason))
        case .askedToLeave(var reason):
            try field.kind("nodeLeaveAnnounced", &node, "The node asks to leave.")
            try field("reason", &reason, default: "", "The reason in the sender's words.")
            field.set(&self, to: .askedToLeave(reason: reason))
        case .ignored(var kind, var why):
            try field.kind("eventIgnored", &node, "A lifecycle event has no effect.")
            try field("event", &kind, "Its kind.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .ignored(kind, why: why))
        case .reportedGroups:
            try field.kind(
                "raftReported", &node,
                "The member reports groups of a replicated store. All changes are suspended.")
        case .suspected(var heard, var observer):
            try field.kind("nodeSuspected", &node, "Its heartbeats are late.")
            try field("lastHeard", &heard, "When it was last heard.")
            try field("by", &observer, "The node that has reported it as down.")
            field.set(&self, to: .suspected(lastHeard: heard, by: observer))
        case .fellSilent(var heard):
            try field.kind(
                "nodeDown", &node, "It is down, because it has sent no heartbeat for three leases.")
            try field("lastHeard", &heard, "When it was last heard.")
            field.set(&self, to: .fellSilent(lastHeard: heard))
        case .returned:
            try field.kind("nodeReturned", &node, "It sends heartbeats again.")
        case .seenUp(var observer):
            try field.kind("nodeSeenUp", &node, "Another node reports it as up.")
            try field("by", &observer, "That node.")
            field.set(&self, to: .seenUp(by: observer))
        default: preconditionFailure("another group has \(self)")
        }
    }

    private mutating func visitJoin<V: FieldVisitor>(of node: inout NodeID, _ field: inout V)
        throws(V.Failure)
    {
        switch self {
        case .joinRequested(var request):
            try field.kind(
                "joinRequested", &node, "A request waits until the node is a member with the data.")
            try field("request", &request, "Its id.")
            field.set(&self, to: .joinRequested(request))
        case .joinAbandoned:
            try field.kind("joinAbandoned", &node, "The requests for the node have failed.")
        case .joinRefused(var refusal):
            try field.kind("joinRefused", &node, "The node does not join, or gets no copy.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .joinRefused(refusal))
        case .excluded:
            try field.kind("nodeExcluded", &node, "The node joins only by request.")
        case .copyOrdered(var order):
            try field.kind("copyOrdered", &node, "The node has to copy the data from a member.")
            try order.visit(&field)
            field.set(&self, to: .copyOrdered(order))
        case .copyFailed(var failure):
            try field.kind("copyFailed", &node, "The copy to the node has failed.")
            try failure.visit(&field)
            field.set(&self, to: .copyFailed(failure))
        case .copyCancelled(var why):
            try field.kind("copyCancelled", &node, "The open copy to the node does not count.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .copyCancelled(why))
        case .dataGained(var how):
            try field.kind("dataGained", &node, "The node has the data of the cluster.")
            try field("how", &how, "The reason.")
            field.set(&self, to: .dataGained(how))
        case .dataLost(var how):
            try field.kind("dataLost", &node, "The member needs a new copy, and is no source.")
            try field("how", &how, "The reason.")
            field.set(&self, to: .dataLost(how))
        case .added(var change):
            try field.kind("memberAdded", &node, "The node is in the list of members.")
            try change.visit(&field)
            field.set(&self, to: .added(change))
        default: preconditionFailure("another group has \(self)")
        }
    }

    private mutating func visitRemoval<V: FieldVisitor>(of node: inout NodeID, _ field: inout V)
        throws(V.Failure)
    {
        switch self {
        case .removalScheduled(var due):
            try field.kind(
                "removalScheduled", &node,
                "The member is removed at a deadline, unless it is up again.")
            try field("due", &due, "The deadline.")
            field.set(&self, to: .removalScheduled(due: due))
        case .removalRescheduled(var due, var why):
            try field.kind("removalRescheduled", &node, "The deadline has changed.")
            try field("due", &due, "The deadline.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .removalRescheduled(due: due, why: why))
        case .removalCancelled(var why):
            try field.kind("removalCancelled", &node, "The pending removal has ended.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .removalCancelled(why: why))
        case .removalBlocked(var refusal):
            try field.kind("removalBlocked", &node, "The member stays although it is down.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .removalBlocked(refusal))
        case .leaveRefused(var refusal):
            try field.kind("nodeRefused", &node, "The member stays although it has asked to leave.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .leaveRefused(refusal))
        case .removed(var change, var why):
            try field.kind("memberRemoved", &node, "The node has left the list of members.")
            try change.visit(&field)
            try field("why", &why, "The reason; silence: it was down for the removal delay.")
            field.set(&self, to: .removed(change, why: why))
        case .forgotten:
            try field.kind("nodeForgotten", &node, "Only the history of the node remains.")
        default: preconditionFailure("another group has \(self)")
        }
    }

    private mutating func visitControl<V: FieldVisitor>(of node: inout NodeID, _ field: inout V)
        throws(V.Failure)
    {
        switch self {
        case .held(var hold):
            try field.kind(
                "nodeHeld", &node, "Automation leaves the node alone until the end of the hold.")
            try hold.visit(&field)
            field.set(&self, to: .held(hold))
        case .holdEnded(var id, var why):
            try field.kind("holdEnded", &node, "A hold of the node has ended.")
            try field("claim", &id, "Its id; one claim can be without.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .holdEnded(id, why: why))
        case .proposed(var automation, var withheld):
            try field.kind(
                "changeProposed", &node,
                "Muster would have made a change, if the policy had let it act.")
            try field("rule", &automation, "The kind of change.")
            try field("withheld", &withheld, "Why it cannot be approved; absent if it can.")
            field.set(&self, to: .proposed(automation, withheld: withheld))
        case .proposalEnded(var automation, var why):
            try field.kind("proposalEnded", &node, "A proposal has ended.")
            try field("rule", &automation, "The kind of change.")
            try field("why", &why, "The reason; absent if it was approved.")
            field.set(&self, to: .proposalEnded(automation, why: why))
        default: preconditionFailure("another group has \(self)")
        }
    }
}
