/// The state of a group. Its replication progress is part of `Evidence`.
@usableFromInline
package struct GroupState: Hashable, Sendable {
    @usableFromInline var fields: CopyOnWrite<Fields>

    /// Each field has a property in `GroupState+Fields`.
    @usableFromInline
    struct Fields: Hashable, Sendable {
        /// Nil until a report states it.
        var incarnation: GroupIncarnation?
        /// The leader of the highest known term.
        @usableFromInline var leader: NodeID?
        @usableFromInline var term = Term(0)
        /// The last committed configuration that was observed; nil before the first.
        @usableFromInline var configuration: Configuration?
        /// The version that was reported with two different lists of members; nil if there is none
        /// (rule 2.4).
        @usableFromInline var disputed: ConfigurationVersion?
        /// The beginning of its last dispute; nil if it never had one.
        var disputedSince: Timestamp?
        /// Set after a change: the group is closed until a confirmed view has a higher version (rule
        /// 2.3).
        var closedAt: ConfigurationVersion?
        /// The wanted number of voters (rule 4.3).
        @usableFromInline var desired: UInt32 = 0
        /// The number of replicas that its engine's settings ask for; nil if they do not.
        @usableFromInline var ownReplicas: UInt32?
        /// Whether that number is an upper limit (rule 8.1).
        var isAtMost = false
        /// The move in progress, in a cluster that places replicas.
        @Boxed var move: Move?
        /// Its last move, if that failed.
        @Boxed var setback: FailedMove?
        /// The beginnings of its moves since the last one that succeeded; nil if there was none.
        @Boxed var repetition: AttemptSeries?
        /// The leadership that its last move has given; nil if anything has happened to the group since.
        @Boxed var givenLeadership: GivenLeadership?
        /// The size of its leader's replica; 0 if it is unknown or small.
        var bytes: UInt64 = 0
        /// Since when it has its present number of voters; nil before its first configuration.
        var voterCountSince: Timestamp?
        /// When a member was last added; nil before its first configuration.
        var newestMemberSince: Timestamp?
        /// Nil if it has as many voters as it should have.
        @Boxed var tooFewVotersSince: Timestamp?
        /// Its latest unplanned elections; nil if it has had none.
        @Boxed var elections: ElectionSeries?
        @usableFromInline var trail = Trail()
    }

    /// A committed configuration.
    @usableFromInline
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

    package init() { fields = CopyOnWrite(Fields()) }
}
