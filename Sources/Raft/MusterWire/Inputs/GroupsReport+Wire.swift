package import MusterModel

extension GroupsReport: WireObject {
    package static var zero: GroupsReport { GroupsReport(observer: .zero, groups: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field.kind(
            "muster.groupObserved.v1", &observer,
            "An agent's report about the groups of its node. Changes of a leader, a term or a configuration go to the topic events, other reports to heartbeats."
        )
        try field("groups", &groups, "The groups of the node. Many need several reports.")
        try field(
            "problems", &problems,
            "All current problems of the node, on the topic events; absent: unchanged.")
        try field(
            "space", &space,
            "The space of the node's disk, on the topic events; absent: unchanged.")
        try field(
            "sizes", &sizes, default: [],
            "The sizes of groups that the node leads, on the topic events.")
        try field(
            "mark", &mark,
            "On the topic heartbeats: the number by which reports of the next 60 seconds repeat these groups."
        )
        try field(
            "repeated", &repeated, default: [],
            "On the topic heartbeats: earlier reports of this start that hold again, by rising marks."
        )
        try field("inventory", &inventory, "On the topic events; absent: unchanged.")
        try field(
            "permits", &permits, default: [],
            "On the topic events: permits from the topic members, which the journal may have lost."
        )
        try field("settings", &settings, "On the topic events; absent: unchanged.")
    }
}

extension RepeatedReport: WireObject {
    package static let shape = SchemaShape(
        "repeatedReport", "An earlier report, said again with the present numbers.")
    package static var zero: Self { Self(mark: 0, changes: "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("mark", &mark, "The mark of the earlier report.")
        try field(
            "changes", &changes,
            "For each of its groups, separated by commas: how its numbers differ now, or x if it is left out."
        )
    }
}

extension DiskSpace: WireObject {
    package static let shape = SchemaShape(
        "space", "The space on the file system of a node's data.")
    package static var zero: DiskSpace { DiskSpace(free: 0, total: 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("free", &free, "The bytes that the node can still write.")
        try field("total", &total, "The size of the file system in bytes.")
    }
}

extension ReplicaSize: WireKeyed {
    package static let shape = SchemaShape("replicaSize", "The size of a replica.")
    package static var zero: ReplicaSize { ReplicaSize(group: .zero, bytes: 0) }
    package var wireKey: GroupID { group }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("bytes", &bytes, "The bytes that it takes on the disk.")
    }
}

extension GroupReport: WireKeyed {
    package static let shape = SchemaShape("groupReport", "A node's report about a group.")
    package static var zero: GroupReport {
        GroupReport(
            group: .zero, state: .stopped, term: .zero, leader: nil, applied: nil, view: nil)
    }
    package var wireKey: GroupID { group }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("state", &state, "The state of the node's server of the group.")
        try field("term", &term, "The node's current term.")
        try field("leader", &leader, "The leader that the node knows; absent if there is none.")
        try field("applied", &applied, "The last applied entry; absent if unknown.")
        try field("view", &view, "The leader's view; absent from other members.")
        try field(
            "replicas", &replicas,
            "The number of replicas that a setting of the engine asks for; absent if there is none."
        )
        try field(
            "incarnation", &incarnation,
            "Tells the group from earlier and later ones with its name: the same text on all members, as long as the group exists; absent if unknown."
        )
        try field(
            "atMost", &isAtMost, default: false,
            "Whether `replicas` is an upper limit, so that the group has fewer in a smaller cluster."
        )
    }
}

extension LeaderView: WireObject {
    package static let shape = SchemaShape("leaderView", "A leader's view of its group.")
    package static var zero: LeaderView {
        LeaderView(
            confirmed: false, changePermitted: false, pending: false, version: .zero,
            commit: .zero, firstIndex: nil, members: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "confirmed", &confirmed,
            "Whether the leader checked with a majority that it leads (ReadIndex or a linearizable read)."
        )
        try field(
            "changePermitted", &changePermitted,
            "Whether an entry of its own term is committed and no change of members is pending.")
        try field("pending", &pending, "Whether a configuration is not committed yet.")
        try field("version", &version, "The version of the committed configuration.")
        try field("commit", &commit, "The commit index.")
        try field("firstIndex", &firstIndex, "The first entry in its log; absent if unknown.")
        try field("members", &members, "The members of the committed configuration.")
        try field(
            "missing", &missing.values, default: [],
            "What the engine cannot tell. Those values are derived, or else zero.")
    }
}

extension MemberView: WireKeyed {
    package static let shape = SchemaShape("memberView", "What a leader knows about a member.")
    package static var zero: MemberView { MemberView(member: .zero, match: nil, contactAge: nil) }
    package var wireKey: NodeID { member.node }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try member.visit(&field)
        try field("match", &match, "The last entry known to be on its disk; absent if unknown.")
        try field("contactAge", &contactAge, "The time since it was last heard; 0 for the leader.")
        try field(
            "current", &isCurrent,
            "Whether the leader calls it caught up, in an engine without indexes.")
    }
}

extension Member: WireKeyed {
    package static let shape = SchemaShape("member", "A member of a configuration.")
    package static var zero: Member { Member(node: .zero, store: nil, role: .voter) }
    package var wireKey: NodeID { node }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("store", &store, "The disk of the member; absent if it is unknown.")
        try field("role", &role, "Its role.")
    }
}

extension ConfigurationVersion: WireObject {
    package static let shape = SchemaShape(
        "version", "The version of a committed configuration, ordered by term and then by index.")
    package static var zero: Self { Self(term: .zero, index: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("term", &term, "The term in which it was read.")
        try field("index", &index, "The index of the configuration entry or linearizable read.")
    }
}
