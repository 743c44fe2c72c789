/// The state of one cluster: the fold of its accepted decisions.
///
/// `decide` computes events and changes nothing. `evolve` applies them. A copy serves as rollback,
/// snapshot and read view.
package struct ClusterState: Equatable, Sendable {
    package var id: ClusterID
    /// The last decision in this state.
    package var head: Head
    /// The time of the newest decision.
    package var at = Timestamp.zero
    /// For each input partition, the offset up to which inputs were considered.
    package var next = SortedMap<TopicPartition, Offset>()
    package var membershipVersion = MembershipVersion(0)
    /// Nil in a standalone cluster: facts are recorded, but there are no commands.
    package var policy: Policy? {
        get { storedPolicy.wrappedValue }
        set { storedPolicy.wrappedValue = newValue }
    }
    /// The storage of `policy`. In other modules, reading `policy` copies the whole state.
    package var storedPolicy = Boxed<Policy>(wrappedValue: nil)
    /// The engine's identity of the cluster; nil before the first observation.
    package var engine: EngineIdentity?
    /// When a person confirmed the identity of a restored cluster; nil: never. Earlier views do not
    /// count.
    package var engineSince: Timestamp?
    package var nodes = SortedMap<NodeID, NodeState>()
    /// Groups of announcements that were not made yet.
    package var announced = SortedMap<NodeID, AnnouncedGroups>()
    package var groups = SortedMap<GroupID, GroupState>()
    /// Follows from `groups`. `evolve` keeps it.
    package var index = GroupIndex()
    /// At most one for each node.
    package var changes = SortedMap<NodeID, Change>()
    /// Where the groups and the nodes should be other than they are.
    package var seats = Seats()
    package var tombstones = SortedMap<StoreID, Tombstone>()
    /// The last requests with their outcome, oldest first; at most `requestsMax`.
    package var requests: [RequestRecord] = []
    /// The requests that wait until a node has no replica, oldest first.
    package var drains: [Drain] = []
    /// Set while the blindness guard suspends removals.
    package var freeze: Freeze?
    /// The pause of automation. It has no effect after its end.
    package var pause: Interval?
    /// Set while the manager may be blind.
    package var blind: Blind?
    /// Open proposals, oldest first.
    package var proposals: [Proposal] = []
    /// The last proposals that can no longer be approved, oldest first.
    package var proposalsPast: [Proposal.Past] = []
    /// The last forgotten nodes that did not return, oldest first; at most `forgottenMax`. After a
    /// takeover, their removal is published again.
    package var forgotten: [NodeID] = []
    /// The last breaks in the histories of groups, oldest first; at most `breaksMax`.
    package var breaks: [GroupBreak] = []
    /// The append time of the newest heartbeat in the evidence of a decision.
    package var heard = Timestamp.zero
    /// The end of the newest gap that was handled.
    package var gapHandled = Timestamp.zero
    /// When the journal was last restored from a backup; nil if it never was.
    package var restoredAt: Timestamp?
    /// The newest decisions about the whole cluster.
    package var trail = Trail()

    /// How many requests are remembered.
    package static let requestsMax = 1024
    /// How many forgotten nodes are remembered.
    package static let forgottenMax = 1024
    /// How many breaks are remembered.
    package static let breaksMax = 1024

    /// The state of the blindness guard.
    package struct Freeze: Hashable, Sendable {
        package var since: Timestamp
        package var silent: [NodeID]
        /// Since when the condition has been false; nil while it is true.
        package var calmSince: Timestamp?

        package init(since: Timestamp, silent: [NodeID]) {
            self.since = since
            self.silent = silent
        }
    }

    /// Since when and why the manager may be blind.
    package struct Blind: Hashable, Sendable {
        package var since: Timestamp
        package var why: Blindness

        package init(since: Timestamp, why: Blindness) {
            self.since = since
            self.why = why
        }
    }

    /// - Parameter genesis: the hash of the journal partition's header, which the first record
    ///   extends.
    package init(id: ClusterID, genesis: Hash) {
        self.id = id
        head = Head(sequence: SequenceNumber(0), hash: genesis)
    }
}

/// A decided request with its outcome.
package struct RequestRecord: Hashable, Sendable {
    package var id: RequestID
    package var outcome: Outcome

    /// The outcome of a request.
    package enum Outcome: Hashable, Sendable {
        case accepted
        case rejected(Refusal)
        case completed
        case failed(Refusal)
    }

    package init(id: RequestID, outcome: Outcome) {
        self.id = id
        self.outcome = outcome
    }
}

/// The sequence numbers of the newest decisions about a subject, oldest first. `muster why` starts
/// from them.
package struct Trail: Hashable, Sendable {
    package private(set) var sequences: [SequenceNumber]

    /// How many are kept.
    package static let countMax = 64

    package init(sequences: [SequenceNumber] = []) { self.sequences = sequences }

    package mutating func append(_ sequence: SequenceNumber) {
        if sequences.last == sequence { return }
        if sequences.count == Self.countMax { sequences.removeFirst() }
        sequences.append(sequence)
    }
}

/// The state of a node.
package struct NodeState: Hashable, Sendable {
    package var identity: NodeIdentity
    package var boot: BootID
    package var role: Role
    /// Whether a request has set the role. Then the node's own settings do not change it.
    package var roleIsSet = false
    package var blank: Bool
    @Boxed package var engine: EngineIdentity?
    package var address: String
    package var zone: String
    package var groupsVersion: UInt64
    /// In order.
    package var groups: [NodeGroup]
    /// What its agent reports that a person should know, the most important first.
    package var problems: [NodeProblem] = []
    package var liveness = Liveness.up
    /// When `liveness` last changed.
    package var livenessSince: Timestamp
    /// When the newest start of the node was appended.
    package var started: Timestamp
    /// When another node last reported the silent node as up; nil: never.
    package var seenUp: Timestamp?
    /// When it last returned from silence or a stop (rule 3.5).
    package var returned: Timestamp?
    /// Whether its current start has announced its stop.
    package var stopAnnounced = false
    /// Whether its current start has asked to leave.
    package var leaving = false
    /// The hold of the node. It has no effect after its end.
    @Boxed package var hold: Interval?
    /// The flap score (rule 3.8).
    package var flaps = FlapScore()
    @Boxed package var conflict: Refusal?
    /// The current start when the conflict was last seen; nil without a conflict.
    package var conflictStart: Incarnation?
    /// Why its store counts as lost: acknowledged entries are missing (rule 1.5); nil otherwise.
    @Boxed package var regressed: Refusal?
    /// The views of its servers that do not count (rule 2.8), in group order.
    package var strays: [Stray] = []
    /// The committed entries that its store had when it became silent, in the order in which they
    /// were noted.
    package var notes: [NotedMatch] = []
    /// Groups from which it was removed by hand, in order. Automation does not add it again.
    package var removedFrom: [GroupID] = []
    /// Whether a person cancelled its removal. No other removal is planned until it was heard
    /// again.
    package var staysByRequest = false
    /// Whether it belongs to a cluster that places replicas, even if it has none.
    package var isAdmitted = false
    /// Since when its replicas move to other nodes by request; nil if they do not.
    package var drained: Timestamp?
    package var sync = SortedMap<GroupID, SyncStatus>()
    @Boxed package var removal: PendingRemoval?
    /// The last recorded reason why it could not join, leave or replace its disk; nil if there is none.
    /// It is not cleared when its cause ends: see `standingRefusal`.
    @Boxed package var refused: Refusal?
    /// The beginnings of its last change since the node started; nil if there was none.
    @Boxed package var repetition: Repetition?
    /// Its failures to take replicas since its last success; nil if there was none.
    @Boxed package var failedCopies: Distrust?
    /// The same for leaderships.
    @Boxed package var failedLeads: Distrust?
    /// The last reported space of its disk, with the moves that have ended since; nil if unknown.
    @Boxed package var space: DiskSpace?
    package var trail = Trail()

    /// Whether a node is heard.
    package enum Liveness: String, CaseIterable, Hashable, Sendable {
        /// Known only from a configuration or a request.
        case unknown
        case up
        case suspect
        case down
    }

    package init(_ up: NodeUp, at: Timestamp) {
        identity = up.identity
        boot = up.boot
        role = up.role
        blank = up.blank
        engine = up.engine
        address = up.address
        zone = up.zone
        groupsVersion = up.groupsVersion
        groups = up.groups
        livenessSince = at
        started = at
    }

    /// A group of its list; nil if it does not list the group.
    @inline(__always)
    package func listed(_ group: GroupID) -> NodeGroup? { groups.entry(group) }
}

/// The deadline of a silent node.
package struct PendingRemoval: Hashable, Sendable {
    package var store: StoreID
    /// When the deadline last started in full.
    package var since: Timestamp
    package var due: Timestamp
    package var blocked: Refusal?

    package init(store: StoreID, since: Timestamp, due: Timestamp) {
        self.store = store
        self.since = since
        self.due = due
    }
}

/// The state of a group. Its replication progress is part of `Evidence`.
package struct GroupState: Hashable, Sendable {
    /// Nil until a report states it.
    package var incarnation: GroupIncarnation?
    /// The leader of the highest known term.
    package var leader: NodeID?
    package var term = Term(0)
    /// The last committed configuration that was observed; nil before the first.
    package var configuration: Configuration?
    /// The version that was reported with two different lists of members; nil if there is none
    /// (rule 2.4).
    package var disputed: ConfigurationVersion?
    /// The beginning of its last dispute; nil if it never had one.
    package var disputedSince: Timestamp?
    /// Set after a change: the group is closed until a confirmed view has a higher version (rule
    /// 2.3).
    package var closedAt: ConfigurationVersion?
    /// The wanted number of voters (rule 4.3).
    package var desired: UInt32 = 0
    /// The number of replicas that its engine's settings ask for; nil if they do not.
    package var ownReplicas: UInt32?
    /// Whether that number is an upper limit (rule 8.1).
    package var isAtMost = false
    /// The move in progress, in a cluster that places replicas.
    @Boxed package var move: Move?
    /// Its last move, if that failed.
    @Boxed package var setback: Setback?
    /// The beginnings of its moves since the last one that succeeded; nil if there was none.
    @Boxed package var repetition: Repetition?
    /// The leadership that its last move has given; nil if anything has happened to the group since.
    @Boxed package var givenLeadership: GivenLeadership?
    /// The size of its leader's replica; 0 if it is unknown or small.
    package var bytes: UInt64 = 0
    package var trail = Trail()

    /// A committed configuration.
    package struct Configuration: Hashable, Sendable {
        package var version: ConfigurationVersion
        /// In node order.
        package var members: [Member]
        /// Whether a newer configuration is not committed yet.
        package var pending: Bool

        package init(version: ConfigurationVersion, members: [Member], pending: Bool) {
            self.version = version
            self.members = members
            self.pending = pending
        }
    }

    package init() {}
}
