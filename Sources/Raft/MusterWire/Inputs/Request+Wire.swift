package import MusterModel
internal import MusterRuntime

extension Request {
    /// A request to start reading with.
    static func zero(_ action: Action) -> Request {
        Request(
            id: .zero, principal: .zero, reason: "", validFor: validityDefault, onlyAt: nil,
            overrides: [], action: action)
    }

    /// Visits the fields after the cluster.
    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("request", &id, "The id, unique in its cluster. A repeated id has no effect.")
        try field("principal", &principal, "Who asks.")
        try field("reason", &reason, "The reason in their words.")
        try field("validFor", keeping: &validFor, "How long after its append the request is valid.")
        try field(
            "membershipVersion", &onlyAt, "The required version of the membership; absent: any.")
        try field("overrides", &overrides.distinct, default: .zero, "The policies to override.")
        try action.visitCase(&field)
        try field("sender", &sender, "The process that writes the request to the log.")
        try field(
            "riskedGroups", &riskedGroups, default: [],
            "The protected groups, or kinds of them, that may lose their majority.")
        try field(
            "permit", &permit,
            "The id of the one claim that a request to finish, extend, release or resume is about.")
    }
}

extension Request.Sender: WireObject {
    package static var zero: Self { Self(account: "", machine: "", isAuthenticated: false) }
    package static let shape = SchemaShape("sender", "A process, as it describes itself.")

    /// This process.
    package static func here(isAuthenticated: Bool = false) -> Self {
        Self(account: SystemName.user, machine: SystemName.host, isAuthenticated: isAuthenticated)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("account", &account, "Its user in the operating system.")
        try field("machine", &machine, "The name of its host.")
        try field(
            "authenticated", &isAuthenticated, default: false,
            "Whether it has checked that the principal asks.")
        try field(
            "session", &session, "Only from earlier releases; it has no effect.")
        try field("sudoUser", &sudoUser, "Who has become its user with sudo.")
    }
}

extension Request.Action: WireUnion {
    /// The type of the request, in a proposal.
    package static let tag: StaticString? = "type"
    package static let shape = SchemaShape(
        "action", "The request of a proposal: its type and the members of its data.")
    package static let cases = JSONWords<Self>(cases: [
        .configure(PolicyPatch()), .add(node: .zero, role: .voter, groups: .all, wipe: nil),
        .remove(node: .zero), .promote(node: .zero), .demote(node: .zero),
        .transfer(group: .zero, to: .zero), .replace(node: .zero, with: nil), .cancel(node: .zero),
        .extend(node: .zero, by: .zero), .hold(node: .zero, lasting: Claim.lengthDefault),
        .release(node: .zero), .pause(lasting: Claim.lengthDefault), .resume,
        .retry(node: .zero), .approve(.zero), .adopt(node: nil), .forget(node: nil),
        .drain(node: .zero), .move(group: .zero, from: .zero, to: .zero), .place,
        .cancelMove(group: .zero), .permit(node: .zero, lasting: Claim.lengthDefault),
        .finish(node: .zero, settling: Permit.Finish.settlingDefault, needsBoot: false),
        .readdress(node: .zero),
    ])

    package static func zero(for object: inout JSONObject) throws(JSONReadError) -> Self {
        let type = try object.required("type")
        guard let old = OldRequestType(rawValue: try type.string()) else {
            return try type.word(cases)
        }
        return try old.zero(for: &object)
    }

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .configure(var patch):
            field.kind(
                "muster.configureRequested.v1",
                "Change the cluster's policy. The first request turns automation on.")
            try field("policy", &patch, "The members to change.")
            field.set(&self, to: .configure(patch))
        case .add, .remove, .replace, .adopt, .forget: try visitMembers(&field)
        case .promote, .demote, .transfer, .cancel, .extend, .retry: try visitChange(&field)
        case .drain, .move, .cancelMove, .place: try visitPlacement(&field)
        case .hold, .permit, .finish, .release, .pause, .resume, .named:
            var (name, action) = (givenName, unnamed)
            try action.visitClaim(&field)
            try field("name", &name, "What the owner calls the work.")
            field.set(&self, to: name.map { .named($0, action) } ?? action)
        case .readdress(var node):
            try field.kind(
                "muster.readdressRequested.v1", &node,
                "Write the address at which the node's server listens to the engine's member list.")
            field.set(&self, to: .readdress(node: node))
        case .approve(var proposal):
            field.kind(
                "muster.approveRequested.v1",
                "Carry out the request of a proposal. It is refused if it no longer applies.")
            try field("proposal", &proposal, "The seq of the decision that contains the proposal.")
            field.set(&self, to: .approve(proposal))
        }
    }

    private mutating func visitClaim<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .hold(var node, var duration):
            try field.kind(
                "muster.holdRequested.v1", &node,
                "Hold a node for maintenance: automation ignores it until the time is over.")
            try field("lasting", keeping: &duration, "The duration, at most 86,400,000.")
            field.set(&self, to: .hold(node: node, lasting: duration))
        case .release(var node):
            try field.kind(
                "muster.releaseRequested.v1", &node,
                "End a hold, a permit or the drain of a node.")
            field.set(&self, to: .release(node: node))
        case .permit(var node, var duration):
            try field.kind(
                "muster.permitRequested.v1", &node,
                "Allow a node to stop until the work on it is finished. Without a name, the permit has the id of the request as its name."
            )
            try field("lasting", keeping: &duration, "The longest duration, at most 86,400,000.")
            field.set(&self, to: .permit(node: node, lasting: duration))
        case .finish(var node, var settling, var needsBoot):
            try field.kind(
                "muster.finishRequested.v1", &node,
                "End one's own permit as soon as the node has been healthy for the settling time.")
            try field(
                "settling", keeping: &settling, "How long its server must run without a stop.")
            try field(
                "needsBoot", &needsBoot, default: false,
                "Whether its machine must have booted since the grant.")
            field.set(&self, to: .finish(node: node, settling: settling, needsBoot: needsBoot))
        case .pause(var duration):
            field.kind(
                "muster.pauseRequested.v1",
                "Pause the cluster's automation: it only observes until the time is over.")
            try field("lasting", keeping: &duration, "The duration, at most 86,400,000.")
            field.set(&self, to: .pause(lasting: duration))
        case .resume:
            field.kind("muster.resumeRequested.v1", "End the pause of the cluster's automation.")
        default: preconditionFailure("not about a claim: \(self)")
        }
    }

    private mutating func visitPlacement<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .drain(var node):
            try field.kind(
                "muster.drainRequested.v1", &node,
                "Move the replicas of a node to other nodes. It stays in the cluster.")
            field.set(&self, to: .drain(node: node))
        case .move(var group, var old, var new):
            try field.kind(
                "muster.moveRequested.v1", &group, "Move a group's replica to another node.")
            try field("from", &old, "The node that has the replica.")
            try field("to", &new, "The node that gets it.")
            field.set(&self, to: .move(group: group, from: old, to: new))
        case .cancelMove(var group):
            try field.kind("muster.cancelMoveRequested.v1", &group, "Cancel the move of a group.")
            field.set(&self, to: .cancelMove(group: group))
        case .place:
            field.kind("muster.placeRequested.v1", "Start the moves that placement wants now.")
        default: preconditionFailure("not about placement: \(self)")
        }
    }

    private mutating func visitMembers<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .add(var node, var role, var groups, var wipe):
            try field.kind("muster.addRequested.v1", &node, "Add a node to the cluster's groups.")
            try field("role", &role, "Its desired role.")
            try field("groups", &groups.named, "The groups to join; absent: all, also future ones.")
            try field("wipe", &wipe, "The disk whose data may be deleted; absent: none.")
            field.set(&self, to: .add(node: node, role: role, groups: groups, wipe: wipe))
        case .remove(var node):
            try field.kind("muster.removeRequested.v1", &node, "Remove a node from all groups.")
            field.set(&self, to: .remove(node: node))
        case .replace(var node, var newcomer):
            try field.kind(
                "muster.replaceRequested.v1", &node, "Replace a member with another node.")
            try field(
                "newcomer", &newcomer,
                "The new member; absent: a replica of the same groups, or else a waiting voter. The node itself: a replacement in place, on the blank disk with which it returned."
            )
            field.set(&self, to: .replace(node: node, with: newcomer))
        case .adopt(var node):
            field.kind(
                "muster.adoptRequested.v1",
                "Make the observed number of voters of every group the wanted one.")
            try field(
                "node", &node,
                "The node whose data determines the identity of the cluster; absent: it does not change."
            )
            field.set(&self, to: .adopt(node: node))
        case .forget(var node):
            field.kind(
                "muster.forgetRequested.v1",
                "Hide a node that is gone, or delete a cluster that was created by mistake. Tombstones stay."
            )
            try field("node", &node, "The node; absent: the whole cluster.")
            field.set(&self, to: .forget(node: node))
        default: preconditionFailure("not about a member: \(self)")
        }
    }

    private mutating func visitChange<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .promote(var node):
            try field.kind(
                "muster.promoteRequested.v1", &node, "Make a learner a voter of all its groups.")
            field.set(&self, to: .promote(node: node))
        case .demote(var node):
            try field.kind(
                "muster.demoteRequested.v1", &node, "Make a voter a learner of all its groups.")
            field.set(&self, to: .demote(node: node))
        case .transfer(var group, var node):
            try field.kind(
                "muster.transferRequested.v1", &group, "Transfer a group's leadership to a voter.")
            try field("node", &node, "The new leader.")
            field.set(&self, to: .transfer(group: group, to: node))
        case .cancel(var node):
            try field.kind(
                "muster.cancelRequested.v1", &node,
                "Cancel the node's change or its pending removal."
            )
            field.set(&self, to: .cancel(node: node))
        case .extend(var node, var duration):
            try field.kind(
                "muster.extendRequested.v1", &node, "Extend the deadline of the node's removal.")
            try field("by", &duration, "The additional time.")
            field.set(&self, to: .extend(node: node, by: duration))
        case .retry(var node):
            try field.kind(
                "muster.retryRequested.v1", &node, "Continue the node's stalled change at once.")
            field.set(&self, to: .retry(node: node))
        default: preconditionFailure("not about a change: \(self)")
        }
    }
}

extension GroupSelection {
    /// The list of groups; nil for all.
    var named: DistinctList<GroupID>? {
        get {
            switch self {
            case .all: nil
            case .list(let groups): groups.distinct
            }
        }
        set { self = newValue.map { .list($0.elements) } ?? .all }
    }
}
