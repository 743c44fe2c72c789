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
/// cannot fail. Both use no clock and no randomness. Section 10 of docs/reference/rules.md has the rules
/// in words. Their invariants are:
///
/// - A decision adds or removes at most one member, and announces that with the next version.
/// - A node has the data only if it is the founder, has finished its open copy, or was adopted.
/// - The source of an open copy has had the data, and has not been down, since the copy was ordered.
/// - A member with the data goes only while another one is up, unless a request accepts the loss.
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

    package var id: ClusterID
    /// The last decision in this state, and its time.
    package var head: Head
    package var at = Timestamp.zero
    /// For each input partition, the offset up to which inputs were considered.
    package var next = SortedMap<TopicPartition, Offset>()

    package var policy = ListPolicy()
    /// False until a decision has recorded the policy.
    package var isConfigured = false
    /// It rises by one with each member that is added or removed.
    package var version = MembershipVersion(0)
    package var nodes = NodeTable()
    /// It follows from the nodes and the policy. After setting these, call `rebuildIndex`.
    package internal(set) var index = NodeIndex()
    /// Nil until the list is founded.
    package var origin: Origin?

    package var pauses = Claims()
    package var proposals = Proposals()
    /// When the log was last restored from a backup; nil if it never was.
    package var restoredAt: Timestamp?
    /// Set from a restore until an operator confirms the list.
    package var awaitsConfirmation = false
    /// It suspends all changes; nil if there is none.
    package var groupReport: GroupReport?
    package var blind: Blind?
    /// When enough members were up again after the last outage; nil if there was none.
    package var outageEnd: Timestamp?
    /// The end of the newest time without any heartbeat that a decision has recorded.
    package var gapHandled = Timestamp.zero

    package var recentEvents = RecentEvents()
    /// The last requests, oldest first.
    package var answers: [Answer] = []
    /// The additions and removals that may not be on the topic `commands` yet, oldest first.
    package var announcements: [ListCommand] = []
    /// The last forgotten nodes, oldest first. After a takeover, their end is published again.
    package var forgotten: [NodeID] = []
    /// The newest decisions about the whole list.
    package var trail = Trail()

    /// So many requests and forgotten nodes are remembered.
    static let memoryMax = 1024

    /// - Parameter genesis: the hash that the first record of the cluster extends.
    package init(id: ClusterID, genesis: Hash) {
        self.id = id
        head = Head(sequence: SequenceNumber(0), hash: genesis)
    }

    /// Call it after the nodes or the policy were set otherwise than by an event.
    package mutating func rebuildIndex() { index = NodeIndex(nodes, hasData: policy.hasData) }

    /// Rule 10.6: whether so many members are not up that none is removed for that.
    package var hasOutage: Bool {
        guard index.absentCount > 0 else { return false }
        return policy.hasData
            ? index.absentCount * 2 > index.memberCount : index.absentCount == index.memberCount
    }

    /// The commands that a new manager has to publish again.
    package var outstandingCommands: [ListCommand] {
        announcements
            + index.copies.keys.compactMap { target in
                nodes[target]?.copy.map { ListCommand($0.id, target, .syncGroup($0.order)) }
            }
    }

    /// Whether the index agrees with the nodes, and each open copy has a source.
    package var isConsistent: Bool {
        index == NodeIndex(nodes, hasData: policy.hasData)
            && index.copies.values.allSatisfy { source in
                nodes[source].map { $0.isSynced && $0.liveness != .down } ?? false
            }
    }
}
