/// What was heard on the topic `heartbeats`, and reports on the topic `events` that change no
/// state.
///
/// The journal does not contain all of it, because most heartbeats change nothing. After a
/// takeover, the manager reads the heartbeats again. A decision stores the part that `decide` has
/// read, so each decision can be repeated from the journal alone.
package struct Evidence: Hashable, Sendable {
    package var nodes = SortedMap<NodeID, NodeEvidence>()
    package var groups = SortedMap<GroupID, GroupEvidence>()
    /// The newest heartbeat in the cluster; nil before the first.
    package var newest: Heard?
    /// The newest time of more than one lease without any heartbeat in the cluster; nil if there
    /// was none.
    package var gap: Gap?
    /// Whether a heartbeat was read. Others may lie before the first one, so no gap ends there.
    package var hasHeartbeat = false
    /// The last heartbeat, if the log's clock went back by more than one lease; nil otherwise.
    package var behind: Heard?
    /// The confirmed views that the state does not reflect; usually empty.
    package var unheeded: [UnrecordedView] = []
    /// The time of the newest `HistoryReset` that was applied. It is not stored.
    package var breaksApplied = Timestamp.zero
    /// The acceptance of other data that was applied; nil if none was. It is not stored.
    package var engineApplied: Timestamp?
    /// What later reports may repeat. It is not stored.
    package var marked = MarkedReports()

    /// Where and when a message was appended.
    package typealias Heard = MusterValues.Heard
    /// A period in which no node was heard.
    package typealias Gap = HeartbeatGap

    package init() {}
}

/// The last heartbeat of a node, and the progress of its copies.
package struct NodeEvidence: Hashable, Sendable {
    package var identity: NodeIdentity
    package var boot: BootID
    package var heard: Evidence.Heard
    package var copies: [Copy]
    /// Another process with the node's name that was heard after this one; nil if there was none.
    package var rival: Rival?
    /// The last stated start of its server; nil if none was stated.
    package var serverStart: UInt64?
    /// Whether its last heartbeat said that it answers a `StopQuestion`.
    package var answersQuestions = false
    /// The answer in that heartbeat. Its age is that at the time `heard`.
    @Boxed package var answer: StopAnswer?

    /// Another process with the same name: an older start, the same start again, or one with
    /// another disk.
    package struct Rival: Hashable, Sendable {
        package var store: StoreID
        package var start: Incarnation
        package var boot: BootID
        package var heard: Evidence.Heard

        package init(store: StoreID, start: Incarnation, boot: BootID, heard: Evidence.Heard) {
            self.store = store
            self.start = start
            self.boot = boot
            self.heard = heard
        }
    }

    /// The progress of a copy, and when it last changed.
    package struct Copy: Hashable, Sendable {
        package var progress: CopyProgress
        /// The append time of the last heartbeat with more bytes than before.
        package var moved: Timestamp

        package init(progress: CopyProgress, moved: Timestamp) {
            self.progress = progress
            self.moved = moved
        }
    }

    package init(
        identity: NodeIdentity, boot: BootID, heard: Evidence.Heard, copies: [Copy]
    ) {
        self.identity = identity
        self.boot = boot
        self.heard = heard
        self.copies = copies
    }
}

/// The evidence about a group.
package struct GroupEvidence: Hashable, Sendable {
    /// The append time of the oldest report in it; nil before the first. It is not stored.
    package var oldest: Timestamp?
    /// The incarnation that its reports state; nil if none does. It is not stored.
    package var incarnation: GroupIncarnation?
    /// The newest view of a leader, by term and then by append time; nil before the first.
    package var view: Observation?
    /// The highest term that a member has reported.
    package var termMax = Term(0)
    /// Who reported it first; nil if nobody did. It is not stored.
    package var termMaxSource: NodeID?
    /// The start of the sequence of confirmed views without a gap of more than one lease.
    package var since: Timestamp?
    /// The append time of the newest view in the sequence; nil before the first.
    package var until: Timestamp?
    /// The commit index of the last confirmed view but one, if the leader knows no `match`. It is not stored.
    package var commitEarlier: LogIndex?
    /// The longest time between two of them.
    package var gapMax = Duration.zero
    /// The evidence about each member.
    package var members = SortedMap<NodeID, MemberEvidence>()

    package init() {}
}

/// What successive views say about a member.
package struct MemberEvidence: Hashable, Sendable {
    /// Since when the leader reports no contact with the member; nil if it has contact.
    package var outOfContactSince: Timestamp?
    /// Since when each view shows the member as caught up; nil if the newest one does not.
    package var caughtUpSince: Timestamp?
    /// When it last came closer to the leader than before, or had more bytes of a snapshot.
    package var progressed: Timestamp?
    /// Its lag since it fell behind or got contact again. No rule reads it, so decisions do not contain it.
    package var trend = LagTrend()
    /// The most bytes of a snapshot that it has had in this term. Decisions do not contain it either.
    package var bytesMost: UInt64 = 0
    /// Since when no view shows it as caught up; nil if the newest one does. Only findings use it.
    package var behindSince: Timestamp?
    /// The last report of the member's own agent; nil if there is none.
    package var own: OwnReport?
    /// The leadership in that report; nil if its server has no leader.
    package var allegiance: AcceptedLeader?

    /// The report of a member's own agent about its server.
    package struct OwnReport: Hashable, Sendable {
        package var identity: NodeIdentity
        package var state: ServerState
        package var applied: LogIndex?
        package var heard: Evidence.Heard

        package init(
            identity: NodeIdentity, state: ServerState, applied: LogIndex?, heard: Evidence.Heard
        ) {
            self.identity = identity
            self.state = state
            self.applied = applied
            self.heard = heard
        }
    }

    package init() {}
}
