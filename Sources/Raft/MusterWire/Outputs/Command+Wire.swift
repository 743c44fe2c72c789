package import MusterModel

extension Command: WireObject {
    package static let shape = SchemaShape("command", "A command for an agent.")
    package static var zero: Command {
        Command(
            action: .prepareNode, group: nil, node: .zero, store: .zero, executor: .zero,
            require: nil, notAfter: .zero, attempt: 0)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field.union(&action)
        try field("group", &group, "The changed group; absent if it affects the whole node.")
        try field("node", &node, "The node that the command is about.")
        try field("store", &store, "Its disk. A late duplicate cannot affect a later disk.")
        try field("executor", &executor, "Its agent. Only this start of it may carry it out.")
        try field(
            "require", &require,
            "The conditions on the leader immediately before the change; absent if no group is changed."
        )
        try field("notAfter", &notAfter, "The deadline to start, in the time of the log.")
        try field("attempt", &attempt, "The number of the attempt, from 1.")
        try field(
            "wipes", &wipes, default: false,
            "Whether data that is cleared is deleted at once. Otherwise it is kept aside.")
        try field(
            "incarnation", &incarnation,
            "The incarnation of the group. The command must not affect another one; absent if unknown."
        )
        try field(
            "risks", &risks, default: .zero,
            "The objections of the engine's own check that the request has accepted.")
        try field(
            "version", &version,
            "Present if the command announces a change of a list of members: the new version of that list. Nobody has to carry it out or answer it."
        )
        try field(
            "address", &address, default: "",
            "With membership from events: the address of the added node, or of the source of a copy."
        )
        try field(
            "overwrite", &overwrites,
            "With membership from events: whether a copy may replace data that the node has.")
        try field(
            "process", &process, "With membership from events: the process that has to copy.")
    }
}

extension Command.Action: WireUnion {
    package static let tag: StaticString? = "action"
    package static let cases = JSONWords<Self>(cases: [
        .prepareNode, .syncGroup(source: .zero, scope: .full),
        .startMember(index: nil, minTerm: nil, votedFor: nil), .stopMember, .addMember(as: .voter),
        .promoteMember, .demoteMember, .removeMember, .transferLeadership(to: .zero), .observeGroup,
        .updateAddress(overwrites: false),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .prepareNode:
            field.kind(
                "prepareNode",
                "Stop the server and clear its data, unless the node is a member. Then publish nodeUp with a new disk and blank: true."
            )
        case .syncGroup(var source, var scope):
            field.kind("syncGroup", "Copy the group's data to the node.")
            try field("source", &source, "The node from which it is copied.")
            try field("scope", &scope, "Whether to copy all data or only the log.")
            field.set(&self, to: .syncGroup(source: source, scope: scope))
        case .startMember(var index, var minTerm, var votedFor):
            field.kind("startMember", "Start the member's server.")
            try field("index", &index, "The last entry that the member must have; absent: any.")
            try field(
                "minTerm", &minTerm,
                "The term that the member must store before its server answers; absent if none.")
            try field(
                "votedFor", &votedFor,
                "The candidate for whom the member must store a vote in minTerm before its server answers; absent if none. Engines that give a node without its disk a new identity ignore it. Other engines that cannot store a vote answer unsupported."
            )
            field.set(&self, to: .startMember(index: index, minTerm: minTerm, votedFor: votedFor))
        case .stopMember: field.kind("stopMember", "Stop the member's server.")
        case .addMember(var role):
            field.kind("addMember", "Add the member to the group's configuration.")
            try field("as", &role, "The role of the new member.")
            field.set(&self, to: .addMember(as: role))
        case .promoteMember: field.kind("promoteMember", "Make the learner a voter.")
        case .demoteMember: field.kind("demoteMember", "Make the voter a learner.")
        case .removeMember:
            field.kind("removeMember", "Remove the member from the group's configuration.")
        case .transferLeadership(var node):
            field.kind("transferLeadership", "Transfer the leadership to another voter.")
            try field("to", &node, "The new leader.")
            field.set(&self, to: .transferLeadership(to: node))
        case .observeGroup: field.kind("observeGroup", "Observe the group and publish its state.")
        case .updateAddress(var overwrites): try visitAddress(&overwrites, &field)
        }
    }

    private mutating func visitAddress<V: FieldVisitor>(
        _ overwrites: inout Bool, _ field: inout V
    ) throws(V.Failure) {
        field.kind(
            "updateAddress",
            "Write the address of the node's server to the engine's member list. Only a node that reports a problem with addressChange gets it."
        )
        try field(
            "overwrites", &overwrites, default: false,
            "Whether an entry that somebody has changed is overwritten.")
        field.set(&self, to: .updateAddress(overwrites: overwrites))
    }
}

extension Command.Require: WireObject {
    package static let shape = SchemaShape(
        "require", "The conditions on the leader immediately before a change.")
    package static var zero: Self {
        Self(leader: .zero, term: .zero, version: .zero, activeAfterMin: 0)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("leader", &leader, "The leader.")
        try field("term", &term, "Its term.")
        try field("version", &version, "The version of the committed configuration.")
        try field(
            "activeAfterMin", &activeAfterMin,
            "How many voters must be in contact with the leader after the change.")
    }
}
