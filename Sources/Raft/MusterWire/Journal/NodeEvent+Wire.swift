internal import MusterModel

// Events about nodes.

extension NodeEvent: EventPart {
    static let all: [Self] = [
        .started(.zero, replaced: nil), .groupsChanged(.zero, version: 0, groups: []),
        .groupsAdded(.zero, version: 0, .zero), .problemsChanged(.zero, []), .stopAnnounced(.zero),
        .leaveAnnounced(.zero, reason: ""), .suspected(.zero, lastHeard: .zero, by: nil),
        .down(.zero, lastHeard: .zero), .returned(.zero), .seenUp(.zero, by: .zero),
        .refused(.zero, store: .zero, refusal: .zero), .identityConflict(.zero, .zero),
        .conflictEnded(.zero), .matchNoted(.zero, store: .zero, matches: []),
        .drained(.zero, by: .zero), .held(.zero, .zero), .released(.zero, why: .request),
        .forgotten(.zero), .joinRefused(.zero, store: .zero, .zero),
        .syncChanged(.zero, .zero, .notStarted), .joined(.zero),
        .removed(.zero, store: .zero, reason: .request), .strayObserved(.zero, .zero),
        .strayEnded(.zero, .zero), .strayAccepted(.zero, .zero), .spaceObserved(.zero, nil),
        .logAccepted(.zero), .inventoryChanged(.zero, .zero),
        .stopAllowed(.zero, grant: nil), .wentAway(.zero), .serverSeen(.zero, .zero),
        .permitChanged(.zero, .zero, why: .finished), .copiesMissed(.zero, []),
        .copiesGivenUp(.zero, .zero), .acceptedRisksEnded(.zero),
        .holdEnded(.zero, .zero, why: .request), .settingsChanged(.zero, []),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .started, .groupsChanged, .groupsAdded, .problemsChanged, .stopAnnounced,
            .leaveAnnounced, .refused:
            try visitAnnouncement(&field)
        case .suspected, .down, .returned, .seenUp, .identityConflict, .conflictEnded, .matchNoted:
            try visitLiveness(&field)
        case .syncChanged, .drained, .held, .released, .forgotten, .joinRefused, .joined, .removed:
            try visitMembership(&field)
        case .strayObserved, .strayEnded, .strayAccepted: try visitStray(&field)
        case .stopAllowed, .wentAway, .serverSeen, .permitChanged: try visitPermit(&field)
        case .holdEnded(var node, var id, var why):
            try field.kind("holdEnded", &node, "A hold with an id has ended. Others may remain.")
            try field("claim", &id, "Its id.")
            try field("why", &why, "What has ended it.")
            field.set(&self, to: .holdEnded(node, id, why: why))
        case .copiesMissed(var node, var disks):
            try field.kind("copiesMissed", &node, "Its earlier disks have last copies.")
            try field("disks", &disks, "All such disks; empty if there is none any more.")
            field.set(&self, to: .copiesMissed(node, disks))
        case .copiesGivenUp(var node, var waiver):
            try field.kind("copiesGivenUp", &node, "A person has accepted the loss of last copies.")
            try waiver.visit(&field)
            field.set(&self, to: .copiesGivenUp(node, waiver))
        case .acceptedRisksEnded(var node):
            try field.kind(
                "acceptedRisksEnded", &node, "The losses that were accepted for it are over.")
            field.set(&self, to: .acceptedRisksEnded(node))
        case .settingsChanged(var node, var settings):
            try field.kind("settingsChanged", &node, "Its agent reports other settings.")
            try field("settings", &settings, "The settings in which servers have to agree.")
            field.set(&self, to: .settingsChanged(node, settings))
        case .inventoryChanged(var node, var inventory):
            try field.kind("inventoryChanged", &node, "Its agent reports another inventory.")
            try field("inventory", &inventory, "The ids of its members, and its protected groups.")
            field.set(&self, to: .inventoryChanged(node, inventory))
        case .logAccepted(var node):
            try field.kind("logAccepted", &node, "Its disk had lost entries, and counts again.")
            field.set(&self, to: .logAccepted(node))
        case .spaceObserved(var node, var space):
            try field.kind("spaceObserved", &node, "Its agent reports another space of its disk.")
            try field("space", &space, "The space; absent if the reported values are impossible.")
            field.set(&self, to: .spaceObserved(node, space))
        }
    }

    private mutating func visitPermit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .stopAllowed(var node, var start, var grant):
            try field.kind("stopAllowed", &node, "It may stop, and is held until its permit ends.")
            try field("serverStart", &start, "The start of its server; absent if unknown.")
            try field(
                "grant", &grant, "The permit; absent if the hold before it is the permit."
            )
            field.set(&self, to: .stopAllowed(node, serverStart: start, grant: grant))
        case .wentAway(var node):
            try field.kind("nodeWentAway", &node, "Its server has stopped, as its hold allows.")
            field.set(&self, to: .wentAway(node))
        case .serverSeen(var node, var run):
            try field.kind("serverSeen", &node, "The server of a node with a permit runs.")
            try field("run", &run, "The run whose end is its next stop.")
            field.set(&self, to: .serverSeen(node, run))
        case .permitChanged(var node, var permit, var why):
            try field.kind("permitChanged", &node, "One of its permits has changed.")
            try field("permit", &permit, "The permit as it is now.")
            try field("why", &why, "What has changed.")
            field.set(&self, to: .permitChanged(node, permit, why: why))
        default: preconditionFailure("another event: \(self)")
        }
    }

    private mutating func visitStray<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .strayObserved(var node, var stray):
            try field.kind(
                "strayObserved", &node,
                "Its server leads with a view that cannot follow from the known configuration.")
            try stray.visit(&field)
            field.set(&self, to: .strayObserved(node, stray))
        case .strayEnded(var node, var group):
            try field.kind("strayEnded", &node, "Its server reports no such view any more.")
            try field(&group)
            field.set(&self, to: .strayEnded(node, group))
        case .strayAccepted(var node, var group):
            try field.kind("strayAccepted", &node, "The group continues with that view.")
            try field(&group)
            field.set(&self, to: .strayAccepted(node, group))
        default: preconditionFailure("another event: \(self)")
        }
    }

    private mutating func visitAnnouncement<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .started(var up, var replaced):
            try field.kind("nodeStarted", &up, "A new node, disk or start.")
            try field("replaced", &replaced, "The previous disk; absent if it did not change.")
            field.set(&self, to: .started(up, replaced: replaced))
        case .groupsChanged(var node, var version, var groups):
            try field.kind("nodeGroupsChanged", &node, "Its groups changed without a new start.")
            try field("groupsVersion", &version, "The version of the list.")
            try field("groups", &groups, "The groups of the node.")
            field.set(&self, to: .groupsChanged(node, version: version, groups: groups))
        case .groupsAdded(var identity, var version, var listed):
            try field.kind(
                "nodeGroupsAdded", &identity,
                "It stated groups of its next announcement, or added them to the last one.")
            try field("groupsVersion", &version, "The version of the list.")
            try listed.visit(&field)
            field.set(&self, to: .groupsAdded(identity, version: version, listed))
        case .problemsChanged(var node, var problems):
            try field.kind("nodeProblemsChanged", &node, "Its agent reports other problems.")
            try field("problems", &problems, "All current problems of the node.")
            field.set(&self, to: .problemsChanged(node, problems))
        case .stopAnnounced(var node):
            try field.kind("nodeStopAnnounced", &node, "The node stops and will return.")
            field.set(&self, to: .stopAnnounced(node))
        case .leaveAnnounced(var node, var reason):
            try field.kind("nodeLeaveAnnounced", &node, "The node asked to be removed.")
            try field("reason", &reason, "The reason in its words.")
            field.set(&self, to: .leaveAnnounced(node, reason: reason))
        case .refused(var node, var store, var refusal):
            try field.kind("nodeRefused", &node, "The node must not take part.")
            try field(&store)
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .refused(node, store: store, refusal: refusal))
        default: preconditionFailure("another event: \(self)")
        }
    }

    private mutating func visitLiveness<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .suspected(var node, var lastHeard, var by):
            try field.kind("nodeSuspected", &node, "It was silent for a lease, or reported down.")
            try field("lastHeard", &lastHeard, "When it was last heard.")
            try field("by", &by, "Who reported it; absent if it was silent.")
            field.set(&self, to: .suspected(node, lastHeard: lastHeard, by: by))
        case .down(var node, var lastHeard, var isExcused):
            try field.kind("nodeDown", &node, "The node was silent for three leases.")
            try field("lastHeard", &lastHeard, "When it was last heard.")
            try field(
                "excused", &isExcused, default: false,
                "Whether the silence adds nothing to the flap score, because no node was heard.")
            field.set(&self, to: .down(node, lastHeard: lastHeard, isExcused: isExcused))
        case .returned(var node, var isExcused):
            try field.kind("nodeReturned", &node, "A suspected or down node was heard again.")
            try field(
                "excused", &isExcused, default: false,
                "Whether the silence adds nothing to the flap score, because no node was heard.")
            field.set(&self, to: .returned(node, isExcused: isExcused))
        case .seenUp(var node, var by):
            try field.kind(
                "nodeSeenUp", &node,
                "An observer reports that the silent node is up. Its silence counts from now, and a pending removal starts again."
            )
            try field("by", &by, "The observer.")
            field.set(&self, to: .seenUp(node, by: by))
        case .identityConflict(var node, var refusal):
            try field.kind("identityConflict", &node, "Two processes or disks have its identity.")
            try field("refusal", &refusal, "The conflict.")
            field.set(&self, to: .identityConflict(node, refusal))
        case .conflictEnded(var node):
            try field.kind("conflictEnded", &node, "A newer start was alone for a lease.")
            field.set(&self, to: .conflictEnded(node))
        case .matchNoted(var node, var store, var matches):
            try field.kind("matchNoted", &node, "What the disk of the silent node has.")
            try field(&store)
            try field("matches", &matches, "The last committed entry of each group.")
            field.set(&self, to: .matchNoted(node, store: store, matches: matches))
        default: preconditionFailure("another event: \(self)")
        }
    }

    private mutating func visitMembership<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .syncChanged(var node, var group, var sync):
            try field.kind("syncChanged", &node, "The copy of a group's data has progressed.")
            try field(&group)
            try field("sync", &sync, "The progress.")
            field.set(&self, to: .syncChanged(node, group, sync))
        case .drained(var node, var principal, var request):
            try field.kind("nodeDrained", &node, "Its replicas move to other nodes.")
            try field("principal", &principal, "Who asked for it.")
            try field(
                "request", &request, "The request that waits until it has no replica.")
            field.set(&self, to: .drained(node, by: principal, request: request))
        case .held(var node, var claim):
            try field.kind("nodeHeld", &node, "Automation ignores the node for a while.")
            try claim.visit(&field)
            field.set(&self, to: .held(node, claim))
        case .released(var node, var why, var permit):
            try field.kind("nodeReleased", &node, "The hold or a permit has ended.")
            try field("why", &why, "What has ended it.")
            try field("permit", &permit, "The permit; absent for the ordinary hold.")
            field.set(&self, to: .released(node, why: why, permit: permit))
        case .forgotten(var node):
            try field.kind("nodeForgotten", &node, "It is not shown any more. Tombstones stay.")
            field.set(&self, to: .forgotten(node))
        case .joinRefused(var node, var store, var refusal):
            try field.kind("joinRefused", &node, "The node must not join.")
            try field(&store)
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .joinRefused(node, store: store, refusal))
        case .joined(var node):
            try field.kind("nodeJoined", &node, "The node is a member of all its groups.")
            field.set(&self, to: .joined(node))
        case .removed(var node, var store, var reason):
            try field.kind("nodeRemoved", &node, "The node was removed from all groups.")
            try field(&store)
            try field("reason", &reason, "The reason.")
            field.set(&self, to: .removed(node, store: store, reason: reason))
        default: preconditionFailure("another event: \(self)")
        }
    }
}
