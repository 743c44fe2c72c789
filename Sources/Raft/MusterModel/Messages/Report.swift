/// An agent's report about its groups. Changes of a leader, a term or a configuration go to the
/// topic `events`, other reports to `heartbeats`.
package struct GroupsReport: Hashable, Sendable {
    /// The node of the agent.
    package var observer: NodeIdentity
    /// The groups of the node. Many groups need several reports.
    package var groups: [GroupReport]
    /// All current problems of the node, on the topic `events`; nil if the report says nothing
    /// about them.
    package var problems: [NodeProblem]?
    /// The space of the node's disk, on the topic `events`; nil if the report says nothing about it.
    package var space: DiskSpace?
    /// The sizes of groups that the node leads, on the topic `events`, in order.
    package var sizes: [ReplicaSize] = []
    /// The number by which later reports repeat `groups`, on the topic `heartbeats`; nil if none will.
    package var mark: UInt64?
    /// Further groups, on the topic `heartbeats`, in the order of their marks.
    package var repeated: [RepeatedReport] = []
    /// On the topic `events`; nil if the report says nothing about it.
    @Boxed package var inventory: Inventory?
    /// All settings of the node, on the topic `events`; nil if the report says nothing about them.
    package var settings: [EngineSetting]?
    /// Permits that the agent has seen and the journal may have lost, on the topic `events`.
    package var permits: [KnownPermit] = []

    package init(observer: NodeIdentity, groups: [GroupReport], problems: [NodeProblem]? = nil) {
        self.observer = observer
        self.groups = groups
        self.problems = problems
    }
}

/// A node's report about a group.
package struct GroupReport: Hashable, Sendable {
    package var group: GroupID
    package var state: ServerState
    package var term: Term
    /// The leader that the node knows; nil if there is none.
    package var leader: NodeID?
    /// The last entry that the node has applied; nil if unknown.
    package var applied: LogIndex?
    /// The leader's view; nil from other members.
    package var view: LeaderView?
    /// The number of replicas that the leader's engine was told to keep of this group; nil if it has no
    /// such setting.
    package var replicas: UInt32?
    /// Whether that number is an upper limit, so that the group has fewer in a smaller cluster.
    package var isAtMost = false
    /// The incarnation of the group that the server belongs to; nil if unknown.
    package var incarnation: GroupIncarnation?

    package init(
        group: GroupID, state: ServerState, term: Term, leader: NodeID?, applied: LogIndex?,
        view: LeaderView?, replicas: UInt32? = nil, incarnation: GroupIncarnation? = nil
    ) {
        self.group = group
        self.state = state
        self.term = term
        self.leader = leader
        self.applied = applied
        self.view = view
        self.replicas = replicas
        self.incarnation = incarnation
    }
}

/// The state of a node's server of a group.
package enum ServerState: String, CaseIterable, Hashable, Sendable {
    case stopped
    case follower
    case learner
    case candidate
    case leader
}

/// A leader's view of its group.
package struct LeaderView: Hashable, Sendable {
    /// Whether the leader checked with a majority that it leads (ReadIndex or a linearizable read).
    package var confirmed: Bool
    /// Whether an entry of its own term is committed and no change of members is pending.
    package var changePermitted: Bool
    /// Whether a configuration is written and not committed yet.
    package var pending: Bool
    /// What the engine cannot tell. Those values are derived, or else zero.
    package var missing = MissingEvidence()
    /// The version of the committed configuration.
    package var version: ConfigurationVersion
    package var commit: LogIndex
    /// The first entry that is still in the leader's log; nil when the engine does not say.
    package var firstIndex: LogIndex?
    /// The committed configuration with what the leader knows of each member, in node order.
    package var members: [MemberView]

    package init(
        confirmed: Bool, changePermitted: Bool, pending: Bool, version: ConfigurationVersion,
        commit: LogIndex, firstIndex: LogIndex?, members: [MemberView]
    ) {
        self.confirmed = confirmed
        self.changePermitted = changePermitted
        self.pending = pending
        self.version = version
        self.commit = commit
        self.firstIndex = firstIndex
        self.members = members
    }
}

/// What a leader knows of one member.
package struct MemberView: Hashable, Sendable {
    package var member: Member
    /// The last entry known to be on the member's disk; nil when the leader does not know.
    package var match: LogIndex?
    /// How long ago the leader last heard from the member; nil when it has not at all.
    /// Of the leader itself: zero.
    package var contactAge: Duration?
    /// Whether the leader calls it caught up, in an engine without indexes; nil in others.
    package var isCurrent: Bool?

    package init(member: Member, match: LogIndex?, contactAge: Duration?) {
        self.member = member
        self.match = match
        self.contactAge = contactAge
    }
}

/// A node's sign of life, with how far its copies have come.
package struct Heartbeat: Hashable, Sendable {
    package var identity: NodeIdentity
    package var boot: BootID
    package var copies: [CopyProgress]
    /// Differs after each start of the node's server; nil if it is not known now.
    package var serverStart: UInt64?
    /// Whether its sender answers a `StopQuestion`. A permit then waits for the answer.
    package var answersQuestions = false
    /// Nil while no question is asked, or its answer is not ready.
    @Boxed package var answer: StopAnswer?
    /// Whether the message lacks a part of the identity. Only a cluster with a `MemberList` accepts that.
    package var isShort = false
    /// What the short form says about its process, like `address`; nil if nothing.
    package var process: ProcessName?
    package var address = ""

    package init(identity: NodeIdentity, boot: BootID, copies: [CopyProgress]) {
        self.identity = identity
        self.boot = boot
        self.copies = copies
    }
}

/// How far the copy of a group's data to a node has come.
package struct CopyProgress: Hashable, Sendable {
    package var group: GroupID
    /// Bytes copied so far.
    package var bytes: UInt64
    /// Bytes to copy in all; nil when that is not known.
    package var bytesTotal: UInt64?

    package init(group: GroupID, bytes: UInt64, bytesTotal: UInt64?) {
        self.group = group
        self.bytes = bytes
        self.bytesTotal = bytesTotal
    }
}
