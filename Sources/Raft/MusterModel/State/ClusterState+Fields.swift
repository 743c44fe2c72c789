// Access to the fields, which `ClusterState.Fields` describes. Those that most inputs need are
// inlinable, so that other modules read them in place.

extension ClusterState {
    @inlinable package var id: ClusterID {
        get { fields.shared.value.id }
        _modify { yield &fields.own.value.id }
    }

    @inlinable package var head: Head {
        get { fields.shared.value.head }
        _modify { yield &fields.own.value.head }
    }

    @inlinable package var at: Timestamp {
        get { fields.shared.value.at }
        _modify { yield &fields.own.value.at }
    }

    @inlinable package var next: SortedMap<TopicPartition, Offset> {
        get { fields.shared.value.next }
        _modify { yield &fields.own.value.next }
    }

    package var membershipVersion: MembershipVersion {
        get { fields.shared.value.membershipVersion }
        _modify { yield &fields.own.value.membershipVersion }
    }

    package var policy: Policy? {
        get { fields.shared.value.policy }
        _modify { yield &fields.own.value.policy }
    }

    @inlinable package var engine: EngineIdentity? {
        get { fields.shared.value.engine }
        _modify { yield &fields.own.value.engine }
    }

    @inlinable package var engineSince: Timestamp? {
        get { fields.shared.value.engineSince }
        _modify { yield &fields.own.value.engineSince }
    }

    @inlinable package var nodes: SortedMap<NodeID, NodeState> {
        get { fields.shared.value.nodes }
        _modify { yield &fields.own.value.nodes }
    }

    package var announced: SortedMap<NodeID, AnnouncedGroups> {
        get { fields.shared.value.announced }
        _modify { yield &fields.own.value.announced }
    }

    @inlinable package var groups: SortedMap<GroupID, GroupState> {
        get { fields.shared.value.groups }
        _modify { yield &fields.own.value.groups }
    }

    @inlinable package var index: GroupIndex {
        get { fields.shared.value.index }
        _modify { yield &fields.own.value.index }
    }

    @inlinable package var changes: SortedMap<NodeID, Change> {
        get { fields.shared.value.changes }
        _modify { yield &fields.own.value.changes }
    }

    @inlinable package var seats: Seats {
        get { fields.shared.value.seats }
        _modify { yield &fields.own.value.seats }
    }

    @inlinable package var tombstones: SortedMap<StoreID, Tombstone> {
        get { fields.shared.value.tombstones }
        _modify { yield &fields.own.value.tombstones }
    }

    package var requests: [RequestRecord] {
        get { fields.shared.value.requests }
        _modify { yield &fields.own.value.requests }
    }

    package var waiting: [WaitingRequest] {
        get { fields.shared.value.waiting }
        _modify { yield &fields.own.value.waiting }
    }

    package var drains: [Drain] {
        get { fields.shared.value.drains }
        _modify { yield &fields.own.value.drains }
    }

    @inlinable package var freeze: Freeze? {
        get { fields.shared.value.freeze }
        _modify { yield &fields.own.value.freeze }
    }

    package var pauses: Claims {
        get { fields.shared.value.pauses }
        _modify { yield &fields.own.value.pauses }
    }

    package var blind: Blind? {
        get { fields.shared.value.blind }
        _modify { yield &fields.own.value.blind }
    }

    package var proposals: [Proposal] {
        get { fields.shared.value.proposals }
        _modify { yield &fields.own.value.proposals }
    }

    package var proposalsPast: [Proposal.Past] {
        get { fields.shared.value.proposalsPast }
        _modify { yield &fields.own.value.proposalsPast }
    }

    package var forgotten: [NodeID] {
        get { fields.shared.value.forgotten }
        _modify { yield &fields.own.value.forgotten }
    }

    package var breaks: [HistoryReset] {
        get { fields.shared.value.breaks }
        _modify { yield &fields.own.value.breaks }
    }

    package var heard: Timestamp {
        get { fields.shared.value.heard }
        _modify { yield &fields.own.value.heard }
    }

    package var gapHandled: Timestamp {
        get { fields.shared.value.gapHandled }
        _modify { yield &fields.own.value.gapHandled }
    }

    package var restoredAt: Timestamp? {
        get { fields.shared.value.restoredAt }
        _modify { yield &fields.own.value.restoredAt }
    }

    package var kindChoice: KindChoice? {
        get { fields.shared.value.kindChoice }
        _modify { yield &fields.own.value.kindChoice }
    }

    package var memberList: ListDescription? {
        get { fields.shared.value.memberList }
        _modify { yield &fields.own.value.memberList }
    }

    package var trail: Trail {
        get { fields.shared.value.trail }
        _modify { yield &fields.own.value.trail }
    }
}
