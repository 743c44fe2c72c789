package import MusterModel

extension NodeIdentity: WireObject {
    package static let shape = SchemaShape("identity", "The name, disk and start of a node.")
    package static var zero: Self { Self(node: .zero, store: .zero, start: .zero) }

    @inline(__always)
    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field(&store)
        try field("start", &start, "Its incarnation. Messages of older ones have no effect.")
    }
}

extension EngineIdentity: WireObject {
    package static let shape = SchemaShape("engine", "The engine's identity of a cluster.")
    package static var zero: EngineIdentity { EngineIdentity(cluster: "", recoveryEpoch: 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The engine's own cluster id.")
        try field("recoveryEpoch", &recoveryEpoch, "Counts the recoveries from a backup.")
    }
}

extension NodeUp: WireObject {
    package static var zero: NodeUp {
        NodeUp(
            identity: .zero, boot: .zero, role: .voter, blank: false, engine: nil, address: "",
            zone: "", groupsVersion: 0, groups: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try visitStart(&field)
        try field(
            "problems", &problems, default: [],
            "The problems that prevent the start of the node's server.")
        try field(
            "settings", &settings, default: [],
            "The settings in which servers have to agree.")
    }

    /// The fields with which the state of a node begins. That has problems of its own.
    mutating func visitStart<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try identity.visit(&field)
        try field("boot", &boot, "The process.")
        try field("role", &role, "The desired role of the node.")
        try field("blank", &blank, "Whether the disk has no data of any group.")
        try field(
            "engine", &engine,
            "The cluster of the data on the disk; absent if it is blank or the engine has no cluster id."
        )
        try field(
            "address", &address.asAddress, default: .zero, "The address for people and executors.")
        try field("zone", &zone, default: "", "The failure domain.")
        try field(
            "groupsVersion", &groupsVersion,
            "Counts the changes of groups. Lower versions than the known one are ignored.")
        try field(
            "groups", &groups,
            "The node's groups, without those that nodeGroups messages state.")
    }
}

extension NodeGroup: WireKeyed {
    package static let shape = SchemaShape("nodeGroup", "A group in the list of a node.")
    package static var zero: Self { Self(group: .zero, capabilities: .zero, applied: nil) }
    package var wireKey: GroupID { group }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("capabilities", keeping: &capabilities, "The capabilities of its engine.")
        try field("applied", &applied, "The last applied entry on the disk; absent if none.")
        try field("last", &last, "The last log entry on the disk; absent if unknown.")
    }
}

extension ListedGroups: WireObject {
    package static var zero: Self { Self(capabilities: .zero, groups: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "capabilities", keeping: &capabilities, "The capabilities of the engine of all groups.")
        try field("groups", &groups, "The groups.")
        try field(
            "gone", &gone, default: [], "Groups that leave the list of this version.")
    }
}

extension ListedGroups.Entry: WireKeyed {
    package static let shape = SchemaShape("listedGroup", "A group in the list of a node.")
    package static var zero: Self { Self(group: .zero, applied: nil) }
    package var wireKey: GroupID { group }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("applied", &applied, "The last applied entry on the disk; absent if none.")
        try field("last", &last, "The last log entry on the disk; absent if unknown.")
    }
}

extension Capabilities: WireObject {
    package static let shape = SchemaShape(
        "capabilities", "The capabilities of a group's engine. Omitted members have their defaults."
    )
    package static var zero: Capabilities { Capabilities() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "startsAfterAdd", keeping: &startsAfterAdd,
            "Whether the member is added before its server starts (etcd).")
        try field(
            "seed", keeping: &seed,
            "Who copies the data to a new member: Raft's own snapshot, or a command of Muster.")
        try field(
            "learnersMax", keeping: &learnersMax, "The maximum number of learners in a group.")
        try field("demote", keeping: &demote, "Whether a voter can become a learner.")
        try field("transfer", keeping: &transfer, "Whether leadership can go to a named member.")
        try field(
            "selfPromotes", keeping: &selfPromotes, "Whether learners promote themselves (Ra).")
        try field(
            "addNeedsAllVoters", keeping: &addNeedsAllVoters,
            "Whether the engine refuses new members while a voter is unreachable (etcd).")
        try field(
            "copyStopsWrites", keeping: &copyStopsWrites,
            "Whether copying the data stops the group's writes.")
        try field(
            "configurationVersion", keeping: &configurationVersion,
            "What orders configurations within a term: the index of the configuration entry, or the applied index of the linearizable read that showed it."
        )
        try field(
            "removesLeader", &removesLeader, default: false,
            "Whether the leader can be removed while it leads, which moves the leadership (KRaft).")
        try field(
            "sharesServer", &sharesServer, default: false,
            "Whether one server of a node serves all its groups, and starts their members (RabbitMQ)."
        )
        try field(
            "votesOnStart", &votesOnStart, default: false,
            "Whether a new server makes itself a voter as soon as it runs (NATS).")
        try field(
            "reconciles", &reconciles, default: false,
            "Whether the engine adds and removes members by itself, so that Muster must not.")
    }
}
