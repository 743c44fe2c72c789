package import MusterModel

extension Evidence: WireObject {
    package static let shape = SchemaShape("evidence", "The evidence that a decision has read.")
    package static var zero: Evidence { Evidence() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("nodes", &nodes, default: .zero, "The nodes, in order.")
        try field("groups", &groups, default: .zero, "The groups, in order.")
        try field("newest", &newest, "The newest heartbeat; absent if there is none.")
        try field("gap", &gap, "The newest gap of more than a lease; absent if there is none.")
        try field("behind", &behind, "The last heartbeat, if the clock went back by over a lease.")
        try field(
            "unheeded", &unheeded, default: [],
            "Confirmed views that the state did not reflect.")
    }
}

extension UnrecordedView: WireObject {
    package static var zero: Self { Self(observer: .zero, report: .zero, since: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("observer", &observer, "The node that says that it leads.")
        try field("report", &report, "Its newest report about the group.")
        try field("since", &since, "The append time of the first such report.")
        try field("heard", &heard, "The append time of the newest one.")
        try field(
            "deferred", &isDeferred, default: false,
            "Whether it is to be recorded as soon as it counts.")
        try field("outrankedBy", &outrankedBy, "The node that has reported a later term.")
    }
}

extension AcceptedLeader: WireObject {
    package static var zero: Self { Self(leader: nil, term: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("leader", &leader, "The leader; absent if the report names none.")
        try field("term", &term, "The term; 0 if the report has none that counts.")
    }
}

extension NodeEvidence: WireKeyed, WireMapValue {
    package static var zero: Self { Self(identity: .zero, boot: .zero, heard: .zero, copies: []) }
    package var wireKey: NodeID { identity.node }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try identity.visit(&field)
        try field("boot", &boot, "The process.")
        try field("heard", &heard, "Its newest heartbeat.")
        try field("copies", &copies, default: [], "Its copies.")
        try field(
            "rival", &rival,
            "The newest record of another process with the node's name: an older start, the same start again, or another disk; absent if there is none."
        )
        try field("serverStart", &serverStart, "The last stated start of its server.")
        try field(
            "answersQuestions", &answersQuestions, default: false,
            "Whether it answers questions about a stop.")
        try field("answer", &answer, "Its last answer, with the age at the time heard.")
    }
}

extension NodeEvidence.Rival: WireObject {
    package static var zero: Self { Self(store: .zero, start: .zero, boot: .zero, heard: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&store)
        try field("start", &start, "Its incarnation.")
        try field("boot", &boot, "The process.")
        try field("heard", &heard, "When it was heard.")
    }
}

extension NodeEvidence.Copy: WireObject {
    package static var zero: Self { Self(progress: .zero, moved: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try progress.visit(&field)
        try field("moved", &moved, "The append time of the last heartbeat with more bytes.")
    }
}

extension GroupEvidence: WireObject, WireMapValue {
    package typealias WireKey = GroupID
    package static var zero: GroupEvidence { GroupEvidence() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("view", &view, "The newest view of a leader; absent if there is none.")
        try field("termMax", &termMax, "The highest term that a member has reported.")
        try field(
            "since", &since,
            "The start of the sequence of confirmed views without a gap of more than a lease; absent if there is none."
        )
        try field("until", &until, "The newest view of the sequence; absent before the first.")
        try field("gapMax", &gapMax, "The longest time between two of them.")
        try field("members", &members, default: .zero, "The members, in node order.")
    }
}

extension GroupEvidence.Observation: WireObject {
    package static let shape = SchemaShape("observation", "A leader's view with its log position.")
    package static var zero: Self {
        Self(heard: .zero, leader: .zero, term: .zero, view: .zero, commitBefore: nil)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("heard", &heard, "The record.")
        try field("leader", &leader, "The leader.")
        try field("term", &term, "Its term.")
        try field("view", &view, "Its view.")
        try field("commitBefore", &commitBefore, "The previous confirmed commit index of the term.")
    }
}

extension MemberEvidence: WireObject, WireMapValue {
    package typealias WireKey = NodeID
    package static var zero: MemberEvidence { MemberEvidence() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("outOfContactSince", &outOfContactSince, "Since when the leader has no contact.")
        try field("caughtUpSince", &caughtUpSince, "Since when all views show it as caught up.")
        try field("progressed", &progressed, "When it last came closer to the leader.")
        try field("own", &own, "The last report of its own agent; absent if there is none.")
        try field("allegiance", &allegiance, "The leadership in that report.")
    }
}

extension MemberEvidence.OwnReport: WireObject {
    package static let shape = SchemaShape("ownReport", "A member's own report about its server.")
    package static var zero: Self {
        Self(identity: .zero, state: .stopped, applied: nil, heard: .zero)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("identity", &identity, "The member.")
        try field("state", &state, "The state of its server.")
        try field("applied", &applied, "The last applied entry; absent if unknown.")
        try field("heard", &heard, "The record of the report.")
    }
}
