/// The state of a node.
@usableFromInline
package struct NodeState: Hashable, Sendable {
    @usableFromInline var fields: CopyOnWrite<Fields>

    /// Each field has a property in `NodeState+Fields`. Flags stand together, because a single flag
    /// between larger fields takes eight bytes.
    @usableFromInline
    struct Fields: Hashable, Sendable {
        @usableFromInline var identity: NodeIdentity
        var boot: BootID
        @usableFromInline var role: Role
        /// Whether a request has set the role. Then the node's own settings do not change it.
        var roleIsSet = false
        @usableFromInline var blank: Bool
        @Boxed var engine: EngineIdentity?
        var address: String
        var zone: String
        var groupsVersion: UInt64
        /// In order.
        var groups: [NodeGroup]
        /// What its agent reports that a person should know, the most important first.
        var problems: [NodeProblem] = []
        @usableFromInline var liveness = Liveness.up
        /// When `liveness` last changed.
        @usableFromInline var livenessSince: Timestamp
        /// When the newest start of the node was appended.
        @usableFromInline var started: Timestamp
        /// When another node last reported the silent node as up; nil: never.
        @usableFromInline var seenUp: Timestamp?
        /// When it last returned from silence or a stop (rule 3.5).
        @usableFromInline var returned: Timestamp?
        /// Whether its current start has announced its stop.
        @usableFromInline var stopAnnounced = false
        /// Whether its current start has asked to leave.
        @usableFromInline var leaving = false
        /// Whether it was a member of a group that is deleted, and has not been removed since (rule 2.10).
        var wasInDeletedGroup = false
        /// Whether a person cancelled its removal. No other removal is planned until it was heard
        /// again.
        var staysByRequest = false
        /// Whether it belongs to a cluster that places replicas, even if it has none.
        @usableFromInline var isAdmitted = false
        /// The holds that allow no stop. None has an effect after its end.
        var ordinaryHolds = Claims()
        /// Nil if it has none.
        @Boxed var permits: Permits?
        /// Nil if none of its permits has ended yet.
        @Boxed var lastPermitEnd: Permit.End?
        var endedHolds = EndedHolds()
        /// Nil if none of its last copies was ever missing or given up.
        @Boxed var lastCopies: LastCopies?
        /// Nil if no command has corrected its address.
        @Boxed var addressCorrection: AddressCorrection?
        /// The groups in which a majority has contradicted its reports (rule 2.11).
        var overruledIn: [GroupID] = []
        /// The end of the last overruling. What it has claimed until then stays without effect. Nil if there was none.
        @Boxed var overruledUntil: Timestamp?
        /// Only old data has it.
        @Boxed var plannedStop: PlannedStop?
        /// The flap score (rule 3.8).
        @usableFromInline var flaps = FlapScore()
        @Boxed var conflict: Refusal?
        /// The current start when the conflict was last seen; nil without a conflict.
        var conflictStart: Incarnation?
        /// Why its store counts as lost: acknowledged entries are missing (rule 1.5); nil otherwise.
        @Boxed var regressed: Refusal?
        /// The views of its servers that do not count (rule 2.8), in group order.
        var strays: [Stray] = []
        /// The committed entries that its store had when it became silent, in the order in which they
        /// were noted.
        var notes: [NotedMatch] = []
        /// Groups from which it was removed by hand, in order. Automation does not add it again.
        var removedFrom: [GroupID] = []
        /// Since when its replicas move to other nodes by request; nil if they do not.
        var drained: Timestamp?
        var sync = SortedMap<GroupID, SyncStatus>()
        @Boxed var removal: PendingRemoval?
        /// The last recorded reason why it could not join, leave or replace its disk; nil if there is none.
        /// It is not cleared when its cause ends: see `refusalStillInEffect`.
        @Boxed var refused: Refusal?
        /// The beginnings of its last change since the node started; nil if there was none.
        @Boxed var repetition: AttemptSeries?
        /// Its failures to take replicas since its last success; nil if there was none.
        @Boxed var failedCopies: PlacementFailures?
        /// The same for leaderships.
        @Boxed var failedLeads: PlacementFailures?
        /// The last reported space of its disk, with the moves that have ended since; nil if unknown.
        @Boxed var space: DiskSpace?
        /// Nil if its reported space has not changed suddenly of late.
        @Boxed var spaceJump: SpaceJump?
        /// Nil if no space of a moved replica remains to be freed.
        @Boxed var vacatedSpace: VacatedSpace?
        /// What `space` counts for the moves to this disk that have ended since its last report. That
        /// report may have included these bytes already.
        var arrivedBytes: UInt64 = 0
        /// Nil if its agent has reported none.
        @Boxed var inventory: Inventory?
        /// What its present start has reported.
        var settings: [EngineSetting] = []
        /// Nil if it has none of these conditions.
        @Boxed var onsets: NodeOnsets?
        /// Its part in a `MemberList`; nil stands for the initial value.
        @Boxed var listing: Listing?
        @usableFromInline var trail = Trail()
    }

    /// Whether a node is heard.
    @usableFromInline
    package enum Liveness: String, CaseIterable, Hashable, Sendable {
        /// Known only from a configuration or a request.
        case unknown
        case up
        case suspect
        case down
    }

    package init(_ up: NodeUp, at: Timestamp) {
        fields = CopyOnWrite(
            Fields(
                identity: up.identity, boot: up.boot, role: up.role, blank: up.blank,
                engine: up.engine, address: up.address, zone: up.zone,
                groupsVersion: up.groupsVersion, groups: up.groups, livenessSince: at, started: at))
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
