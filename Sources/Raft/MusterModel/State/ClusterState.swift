/// The state of one cluster: the fold of its accepted decisions.
///
/// `decide` computes events and changes nothing. `evolve` applies them. A copy serves as rollback,
/// snapshot and read view.
@usableFromInline
package struct ClusterState: Equatable, Sendable {
    @usableFromInline var fields: CopyOnWrite<Fields>

    /// Each field has a property in `ClusterState+Fields`.
    @usableFromInline
    struct Fields: Equatable, Sendable {
        @usableFromInline var id: ClusterID
        /// The last decision in this state.
        @usableFromInline var head: Head
        /// The time of the newest decision.
        @usableFromInline var at = Timestamp.zero
        /// For each input partition, the offset up to which inputs were considered.
        @usableFromInline var next = SortedMap<TopicPartition, Offset>()
        var membershipVersion = MembershipVersion(0)
        /// Nil in a standalone cluster: facts are recorded, but there are no commands.
        @Boxed var policy: Policy?
        /// The engine's identity of the cluster; nil before the first observation.
        @usableFromInline var engine: EngineIdentity?
        /// When a person confirmed the identity of a restored cluster; nil: never. Earlier views do not
        /// count.
        @usableFromInline var engineSince: Timestamp?
        @usableFromInline var nodes = SortedMap<NodeID, NodeState>()
        /// Groups of announcements that were not made yet.
        var announced = SortedMap<NodeID, AnnouncedGroups>()
        @usableFromInline var groups = SortedMap<GroupID, GroupState>()
        /// Follows from `groups`. `evolve` keeps it.
        @usableFromInline var index = GroupIndex()
        /// At most one for each node.
        @usableFromInline var changes = SortedMap<NodeID, Change>()
        /// Where the groups and the nodes should be other than they are.
        @usableFromInline var seats = Seats()
        @usableFromInline var tombstones = SortedMap<StoreID, Tombstone>()
        /// The last requests with their outcome, oldest first; at most `requestsMax`.
        var requests: [RequestRecord] = []
        /// The requests that wait for evidence, oldest first. They have no outcome yet.
        var waiting: [WaitingRequest] = []
        /// The requests that wait until a node has no replica, oldest first.
        var drains: [Drain] = []
        /// Set while the blindness guard suspends removals.
        @usableFromInline var freeze: Freeze?
        /// The pauses of automation. None has an effect after its end.
        var pauses = Claims()
        /// Set while the manager may be blind.
        var blind: Blind?
        /// Open proposals, oldest first.
        var proposals: [Proposal] = []
        /// The last proposals that can no longer be approved, oldest first.
        var proposalsPast: [Proposal.Past] = []
        /// The last forgotten nodes that did not return, oldest first; at most `forgottenMax`. After a
        /// takeover, their removal is published again.
        var forgotten: [NodeID] = []
        /// The last breaks in the histories of groups, oldest first; at most `breaksMax`.
        var breaks: [HistoryReset] = []
        /// The append time of the newest heartbeat in the evidence of a decision.
        var heard = Timestamp.zero
        /// The end of the newest gap that was handled.
        var gapHandled = Timestamp.zero
        /// When the journal was last restored from a backup; nil if it never was.
        var restoredAt: Timestamp?
        /// Set from a `configure` that leaves the kind of the cluster open until the first node.
        var kindChoice: KindChoice?
        /// Nil unless this state describes a list of members.
        var memberList: ListDescription?
        /// The newest decisions about the whole cluster.
        var trail = Trail()
    }

    /// How long a heartbeat counts.
    package var lease: Duration { policy?.lease ?? Policy().lease }
    /// The wanted number of replicas of groups that ask for none; 0: one on every node.
    package var replicas: Int { Int(policy?.replicas ?? 0) }

    /// Whether this is no Raft cluster, but the description of a list of members for views and findings.
    package var hasMemberList: Bool { fields.shared.value.memberList != nil }

    /// Whether the silence of a node means anything.
    package var expectsHeartbeats: Bool { !hasMemberList || policy?.expectsHeartbeats == true }

    /// How many requests are remembered.
    package static let requestsMax = 1024
    /// How many forgotten nodes are remembered.
    package static let forgottenMax = 1024
    /// How many breaks are remembered.
    package static let breaksMax = 1024

    /// The state of the blindness guard.
    @usableFromInline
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
        fields = CopyOnWrite(Fields(id: id, head: Head(sequence: SequenceNumber(0), hash: genesis)))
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
