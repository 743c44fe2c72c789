package import MusterValues

/// The state of a cluster whose members follow from lifecycle events: the fold of its decisions.
///
/// ```
///          nodeUp               synced              nodeDown and the delay,
///  known ─────────► joining ───────────► member ─────────────────────────► removed
///                  syncGroup            addMember   nodeLeaving, request   removeMember
/// ```
///
/// `decide` returns the events that follow from an input, and changes nothing. `evolve` applies them, and
/// cannot fail. Both use no clock and no randomness. docs/reference/rules.md has the rules
/// in words. Their invariants are:
///
/// - A decision adds or removes at most one member, and announces that with the next version.
/// - A node has the data only if it is the founder, has finished its open copy, or was adopted.
/// - The source of an open copy has had the data, and has not been down, since the copy was ordered.
/// - A member with the data goes only while a source is left that has its writes, unless a request accepts the loss.
/// - A name belongs to one process. An address and a disk belong to one node, and all others with it are displaced.
package struct MemberList: Equatable, Sendable {
    /// Where the data of a list comes from.
    package enum Origin: String, CaseIterable, Hashable, Sendable {
        /// The founder did not say that it had data. So the data that another node brings is different.
        case empty
        /// The service had data before Muster managed it.
        case adopted
    }

    /// A member that has reported groups of a replicated store, whose members a list cannot decide.
    package struct GroupReport: Hashable, Sendable {
        package var node: NodeID
        package var at: Timestamp

        package init(node: NodeID, at: Timestamp) {
            self.node = node
            self.at = at
        }
    }

    /// Since when and why the manager may be missing heartbeats.
    package struct Blind: Hashable, Sendable {
        package var since: Timestamp
        package var why: Blindness

        package init(since: Timestamp, why: Blindness) {
            self.since = since
            self.why = why
        }
    }

    /// A decided request.
    package struct Answer: Hashable, Sendable {
        package var request: RequestID
        package var outcome: ListEvent.OfRequest

        package init(_ request: RequestID, _ outcome: ListEvent.OfRequest) {
            self.request = request
            self.outcome = outcome
        }
    }

    var fields: CopyOnWrite<Fields>

    /// What it consists of. Each field is also a property of `MemberList` itself.
    struct Fields: Equatable, Sendable {
        var id: ClusterID
        /// The last decision in this state, and its time.
        var head: Head
        var at = Timestamp.zero
        /// For each input partition, the offset up to which inputs were considered.
        var next = SortedMap<TopicPartition, Offset>()

        var policy = ListPolicy()
        /// False until a decision has recorded the policy.
        var isConfigured = false
        /// It rises by one with each member that is added or removed.
        var version = MembershipVersion(0)
        var nodes = NodeTable()
        /// It follows from the nodes and the policy. After setting these, call `rebuildIndex`.
        var index = NodeIndex()
        /// Nil until the list is founded, like `founded`.
        var origin: Origin?
        /// It tells this list from one with the same name in another log. A restore keeps it.
        var founded: Timestamp?
        /// Rule 10.9: what was said about nodes whose `nodeUp` may be read later.
        var earlyStatements = SortedMap<NodeID, Statements>()

        var pauses = Claims()
        var proposals = Proposals()
        /// When the log was last restored from a backup; nil if it never was.
        var restoredAt: Timestamp?
        /// Set from a restore until an operator confirms the list.
        var awaitsConfirmation = false
        /// It suspends all changes; nil if there is none.
        var groupReport: GroupReport?
        var blind: Blind?
        /// Rule 10.6: how many missing members no added one has replaced.
        var unreplacedCount = 0
        /// When enough members were up again after the last outage; nil if there was none.
        var outageEnd: Timestamp?

        var recentEvents = RecentEvents()
        /// The last requests, oldest first.
        var answers: [Answer] = []
        /// The additions and removals that may not be on the topic `commands` yet, oldest first.
        var announcements: [ListCommand] = []
        /// The last forgotten nodes, oldest first. After a takeover, their end is published again.
        var forgotten: [NodeID] = []
        /// The newest decisions about the whole list.
        var trail = Trail()
    }

    /// So many requests and forgotten nodes are remembered.
    static let memoryMax = 1024
    /// The statements about so many unknown nodes are remembered.
    static let earlyStatementsMax = 4096

    /// - Parameter genesis: the hash that the first record of the cluster extends.
    package init(id: ClusterID, genesis: Hash) {
        fields = CopyOnWrite(Fields(id: id, head: Head(sequence: SequenceNumber(0), hash: genesis)))
    }

    /// Call it after the nodes or the policy were set otherwise than by an event.
    package mutating func rebuildIndex() { index = NodeIndex(nodes, policy) }

    /// Rule 10.6: whether so many members are not up that none is removed for that.
    package var hasOutage: Bool {
        let upCount = index.memberCount - index.absentCount
        return index.absentCount > 0 && (upCount == 0 || unreplacedCount > upCount)
    }

    /// Whether the silence of some node can mean anything.
    package var expectsHeartbeats: Bool { policy.liveness == .heartbeats || !index.leases.isEmpty }

    /// The statements about a node, which the list need not know.
    func statements(about name: NodeID) -> Statements {
        nodes[name]?.statements ?? earlyStatements[name] ?? Statements()
    }

    /// The commands that a new manager has to publish again.
    package var outstandingCommands: [ListCommand] {
        announcements
            + index.copies.keys.compactMap { target in
                nodes[target]?.copy.map { ListCommand($0.id, target, .syncGroup($0.order)) }
            }
    }

    /// Whether each open copy has a source.
    package var isConsistent: Bool {
        index.copies.values.allSatisfy { source in
            nodes[source].map { $0.isSynced && $0.liveness != .down } ?? false
        }
    }
}
