package import MusterModel
package import MusterWire

/// A group as the program `observe` prints it: only what the engine can tell.
package struct StatedReport: WireKeyed {
    /// Without the term and the view.
    package var plain = GroupReport.zero
    package var term: Term?
    /// An id is read as a name, because it may become a part of one.
    var leaderID: NodeID?
    package var view: View?

    /// The leader's view.
    package struct View: WireObject {
        package var confirmed = false
        package var changePermitted: Bool?
        package var pending: Bool?
        package var version: ConfigurationVersion?
        package var commit: LogIndex?
        package var firstIndex: LogIndex?
        package var members: [StatedMember] = []

        package static var zero: Self { Self() }

        package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
            try field("confirmed", &confirmed, "Whether a majority has just answered the leader.")
            try field(
                "changePermitted", &changePermitted, "Whether an entry of its term is committed.")
            try field("pending", &pending, "Whether a configuration is not committed yet.")
            try field("version", &version, "The version of the committed configuration.")
            try field("commit", &commit, "The commit index.")
            try field("firstIndex", &firstIndex, "The first entry in its log.")
            try field("members", &members, "The members.")
        }
    }

    package static var zero: Self { Self() }
    package var wireKey: GroupID { plain.group }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("group", &plain.group, "The group.")
        try field("state", &plain.state, "The state of the node's server.")
        try field("term", &term, "Its term.")
        try field("leader", &plain.leader, "The name of its leader.")
        try field("leaderId", &leaderID, "The engine's id of its leader.")
        try field("applied", &plain.applied, "The last applied entry.")
        try field("view", &view, "The leader's view.")
        try field("replicas", &plain.replicas, "The number of replicas that the engine asks for.")
        try field("incarnation", &plain.incarnation, "Tells the group from others with its name.")
        try field(
            "atMost", &plain.isAtMost, default: false, "Whether `replicas` is an upper limit.")
    }

    /// The report, which names what is missing. `ViewNumbering` fills in a missing term or version.
    package var report: GroupReport {
        var report = plain
        report.term = term ?? Term(0)
        // Only a confirmed view can order leaderships that have no terms.
        if term == nil, view == nil, report.state == .leader {
            (report.state, report.leader) = (.follower, nil)
        }
        guard let view else { return report }
        let commit = view.commit ?? plain.applied
        let isJudged = view.members.contains { $0.seen.isCurrent != nil }
        var members = view.members.map(\.seen).sorted { $0.member.node < $1.member.node }
        for place in members.indices where isJudged {
            members[place].isCurrent =
                members[place].isCurrent ?? (members[place].member.node == plain.leader)
        }
        var missing = MissingEvidence()
        missing[.term] = term == nil
        // The name of an id may become known while the engine's version stays the same.
        missing[.version] =
            view.version == nil || term == nil || view.members.contains { $0.id != nil }
        missing[.changePermitted] = view.changePermitted == nil
        missing[.commit] = view.commit == nil
        missing[.match] = members.allSatisfy { $0.match == nil }
        missing[.contactAge] = members.allSatisfy { $0.contactAge == nil }
        missing[.progress] = !isJudged && commit == nil
        report.view = LeaderView(
            confirmed: view.confirmed,
            changePermitted: view.changePermitted ?? (view.pending != true),
            pending: view.pending ?? false, version: view.version ?? .zero, commit: commit ?? .zero,
            firstIndex: view.firstIndex, members: members)
        report.view?.missing = missing
        return report
    }
}

/// A member of a view or of a protected group, with its name or the engine's id.
package struct StatedMember: WireKeyed {
    package var seen = MemberView.zero
    var id: NodeID?

    package static var zero: Self { Self() }
    package var wireKey: NodeID {
        id.map { Surroundings.name(ofUnknown: $0.text) } ?? seen.member.node
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        var name: NodeID?
        try field("node", &name, "The node.")
        if name == nil {
            try field("id", &id, "The engine's id, in place of the node and its disk.")
        }
        if let name {
            seen.member.node = name
        } else if id == nil {
            try field("node", &seen.member.node, "One of them is required.")
        }
        try field("store", &seen.member.store, "Its disk.")
        try field("role", &seen.member.role, default: .voter, "Its role.")
        try field("match", &seen.match, "The last entry on its disk.")
        try field("contactAge", &seen.contactAge, "The time since it was last heard.")
        try field("current", &seen.isCurrent, "Whether it has caught up.")
    }
}

/// A protected group as the program `observe` prints it.
struct StatedProtection: WireObject {
    var name = ""
    var count: UInt32?
    var members: [StatedMember] = []
    var needed: UInt32?
    var kind = ""
    var storage: ProtectedGroups.Storage?
    var belongsToEngine = false
    var wanted: UInt32?
    var isProved = false

    /// Whether a member's copy counts. A hook that proves its copies has to say so of each.
    func counts(_ member: StatedMember) -> Bool { member.seen.isCurrent ?? !isProved }

    static var zero: Self { Self() }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("name", &name, "Its name for people.")
        try field("count", &count, "How many such groups the entry stands for; absent: one.")
        try field("members", &members, "The members with a copy.")
        try field("needed", &needed, "How many copies must work; absent: a majority.")
        try field("kind", &kind, default: "", "What the engine calls such a group.")
        try field("storage", &storage, "Where the copies are kept.")
        try field(
            "belongsToEngine", &belongsToEngine, default: false, "Whether the engine needs it.")
        try field("wanted", &wanted, "How many copies its settings ask for.")
        try field("proved", &isProved, default: false, "Whether `current` rests on a position.")
    }
}
