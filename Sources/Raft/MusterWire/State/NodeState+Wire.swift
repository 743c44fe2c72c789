package import MusterModel

extension NodeState: WireKeyed, WireMapValue {
    package static var zero: NodeState { NodeState(.zero, at: .zero) }
    package var wireKey: NodeID { identity.node }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try up.visitStart(&field)
        try field("liveness", &liveness, "Whether it is heard.")
        try field("livenessSince", &livenessSince, "When its liveness last changed.")
        try field("started", &started, "The append time of its newest start.")
        try field("seenUp", &seenUp, "When an observer last reported the silent node as up.")
        try field("returned", &returned, "When it last returned; absent if it did not.")
        try field("stopAnnounced", &stopAnnounced, "Whether its current start announced a stop.")
        try field("leaving", &leaving, "Whether its current start asked to leave.")
        try field(
            "roleIsSet", &roleIsSet,
            "Whether a request has set the role. Then the node's own settings do not change it.")
        try field("hold", &ordinaryHolds[nil], "Its hold without an id; absent if there is none.")
        try field("holds", &ordinaryHolds.identified, default: [], "Its other holds.")
        try field("flaps", &flaps, default: .zero, "Its flap score; absent if it is 0.")
        try field("conflict", &conflict, "Its identity conflict; absent if there is none.")
        try field("conflictStart", &conflictStart, "Its start when the conflict was last seen.")
        try field("regressed", &regressed, "Why its disk counts as lost: entries are missing.")
        try field(
            "notes", &notes, default: [],
            "The committed entries that its disk had when it became silent, in the order in which they were noted, at most four for each group."
        )
        try field("outside", &removedFrom, default: [], "The groups from which people removed it.")
        try field(
            "kept", &staysByRequest, default: false,
            "Whether a person cancelled its removal. No other one is planned until it was heard again."
        )
        try field("sync", &sync, default: .zero, "The copies of its data, in group order.")
        try field("removal", &removal, "Its pending removal; absent if there is none.")
        try field("refused", &refused, "Why its last join was refused; absent if it was not.")
        try field("trail", &trail, default: .zero, "The newest decisions about it.")
        try field(
            "problems", &problems, default: [],
            "What its agent reports as wrong, the most important first.")
        try field(
            "admitted", &isAdmitted, default: false,
            "Whether it belongs to a cluster that places replicas, even if it has none.")
        try field(
            "drained", &drained,
            "Since when its replicas move to other nodes by request; absent if they do not.")
        try field(
            "strays", &strays, default: [],
            "The views of its servers that do not count, in group order.")
        try field("repetition", &repetition, "The beginnings of its last change.")
        try field("failedCopies", &failedCopies, "Its failures to take replicas.")
        try field("failedLeads", &failedLeads, "Its failures to keep leaderships.")
        try field("space", &space, "The space of its disk; absent if unknown.")
        try field(
            "inventory", &inventory, "The ids of its members, and its protected groups.")
        try visitPermits(&field)
        try field("spaceJump", &spaceJump, "The last sudden change of its space.")
        try field("vacatedSpace", &vacatedSpace, "The space of replicas that have left.")
        try field("onsets", &onsets, "When its present conditions began.")
        try field(
            "arrivedBytes", &arrivedBytes, default: 0,
            "The bytes of the moves to it that have ended since its last report of space.")
        try field(
            "endedHolds", &endedHolds.all, default: [],
            "Its holds, permits and drains that have ended lately, oldest first.")
        try field(
            "listing", &listing, default: .zero, "Its part in the list of members.")
        try field(
            "settings", &settings, default: [],
            "The settings in which servers have to agree.")
    }

    private mutating func visitPermits<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("plannedStop", &plannedStop, "The stop that its last hold allows.")
        try field("permits", &permits, "Its permits to stop; absent if it has none.")
        try field("lastPermitEnd", &lastPermitEnd, "The end of its last permit.")
        try field("lastCopies", &lastCopies, "Last copies that are missing or given up.")
        try field(
            "addressCorrection", &addressCorrection,
            "The newest command to correct its address.")
        try field(
            "overruledIn", &overruledIn, default: [],
            "The groups in which a majority has contradicted its reports.")
        try field("overruledUntil", &overruledUntil, "The end of its last overruling.")
        try field(
            "wasInDeletedGroup", &wasInDeletedGroup, default: false,
            "Whether it was a member of a group that is deleted, and was not removed since.")
    }

    /// What the node has reported itself.
    private var up: NodeUp {
        get {
            NodeUp(
                identity: identity, boot: boot, role: role, blank: blank, engine: engine,
                address: address, zone: zone, groupsVersion: groupsVersion, groups: groups)
        }
        set {
            identity = newValue.identity
            boot = newValue.boot
            role = newValue.role
            blank = newValue.blank
            engine = newValue.engine
            address = newValue.address
            zone = newValue.zone
            groupsVersion = newValue.groupsVersion
            groups = newValue.groups
        }
    }
}

extension PendingRemoval: WireObject {
    package static var zero: Self { Self(store: .zero, since: .zero, due: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&store)
        try field("since", &since, "When the deadline last started in full.")
        try field("due", &due, "The deadline.")
        try field("blocked", &blocked, "Why it cannot start; absent if nothing blocks it.")
    }
}

extension AddressCorrection: WireObject {
    package static var zero: Self { Self(since: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("outstanding", &outstanding, "The command; absent if it has ended.")
        try field("since", &since, "When it was issued, or when it has ended.")
        try field("requests", &requests, default: [], "The requests that wait for it.")
        try field("failures", &failures, default: 0, "How many commands in a row have failed.")
    }
}

extension FlapScore: WireObject {
    package static var zero: FlapScore { FlapScore() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("points", &pointCount, "The score at that time.")
        try field("since", &since, "When it last grew. It halves every ten minutes.")
        try field("damped", &isFlapping, "Whether the node was damped then.")
    }

    private var pointCount: UInt32 {
        get { UInt32(clamping: points) }
        set { points = Int64(newValue) }
    }
}

/// The committed entries of a group that a store had when its node became silent.
extension LogMatch: WireKeyed {
    package static let shape = SchemaShape("logMatch", "The last committed entry that a disk has.")
    package static var zero: LogMatch { LogMatch(group: .zero, index: .zero, term: .zero) }
    package var wireKey: GroupID { group }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("index", &index, "The index of the entry.")
        try field("term", &term, "The term of the leader that reported it.")
        try field(
            "ownWord", &ownWord, "The last applied entry by the member's own report.")
    }
}

extension NotedMatch: WireObject {
    package static let shape = SchemaShape(
        "notedMatch", "The last committed entry that the disk of a silent node has.")
    package static var zero: NotedMatch { NotedMatch(.zero, noted: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try match.visit(&field)
        try field("noted", &noted, "The time of the decision that noted it.")
    }
}

extension GroupState: WireObject, WireMapValue {
    package typealias WireKey = GroupID
    package static var zero: GroupState { GroupState() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("leader", &leader, "The leader; absent if unknown.")
        try field("term", &term, "The highest known term.")
        try field("configuration", &configuration, "The last committed one; absent if unknown.")
        try field("disputed", &disputed, "The version that was reported with different members.")
        try field(
            "closedAt", &closedAt,
            "The group is not changed until a confirmed view has a higher version; absent if it may be."
        )
        try field("desired", &desired, "The wanted number of voters.")
        try field("trail", &trail, default: .zero, "The newest decisions about it.")
        try field("move", &move, "The move of a replica in progress; absent if none.")
        try field("setback", &setback, "Its last move, if that failed.")
        try field(
            "replicas", &ownReplicas,
            "The number of replicas that its engine's settings ask for; absent if they do not.")
        try field("incarnation", &incarnation, "Its incarnation; absent if unknown.")
        try field(
            "atMost", &isAtMost, default: false, "Whether `replicas` is an upper limit.")
        try field(
            "repetition", &repetition, "The beginnings of its moves since one succeeded.")
        try field("disputedSince", &disputedSince, "The beginning of its last dispute.")
        try field(
            "givenLeadership", &givenLeadership,
            "The leadership that its last move has given.")
        try field("bytes", &bytes, default: 0, "The size of its leader's replica.")
        try field(
            "voterCountSince", &voterCountSince, "Since when it has that many voters.")
        try field(
            "tooFewVotersSince", &tooFewVotersSince, "Since when it has too few voters.")
        try field(
            "newestMemberSince", &newestMemberSince, "When a member was last added.")
        try field("elections", &elections, "Its latest unplanned elections.")
    }
}

extension Stray: WireObject {
    package static var zero: Self {
        Self(group: .zero, term: .zero, configuration: .zero, since: .zero)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("term", &term, "The term in which the server leads.")
        try field("configuration", &configuration, "The configuration that it reports.")
        try field("since", &since, "When it first reported such a view.")
    }
}

extension Move: WireObject {
    package static let shape = SchemaShape(
        "move", "A change of one group by placement: a replica comes, goes, or moves.")
    package static var zero: Move { Move(change: .zero, why: .missing) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("why", &why, "Why the group is changed.")
        try field("change", &change, "The change, with its step in this group.")
    }
}

extension FailedMove: WireObject {
    package static var zero: FailedMove { FailedMove(node: .zero, refusal: .zero, until: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("refusal", &refusal, "Why it failed.")
        try field("until", &until, "Until when another node is preferred.")
    }
}

extension GroupState.Configuration: WireObject {
    package static var zero: Self { Self(version: .zero, members: [], pending: false) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("version", &version, "Its version.")
        try field("members", &members, "Its members, in node order.")
        try field("pending", &pending, "Whether a newer one is not committed yet.")
    }
}
