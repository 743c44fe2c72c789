package import MusterValues

// Access to the fields, which `MemberList.Fields` describes.
extension MemberList {
    package var id: ClusterID {
        get { fields.shared.value.id }
        _modify { yield &fields.own.value.id }
    }

    package var head: Head {
        get { fields.shared.value.head }
        _modify { yield &fields.own.value.head }
    }

    package var at: Timestamp {
        get { fields.shared.value.at }
        _modify { yield &fields.own.value.at }
    }

    package var next: SortedMap<TopicPartition, Offset> {
        get { fields.shared.value.next }
        _modify { yield &fields.own.value.next }
    }

    package var policy: ListPolicy {
        _read { yield fields.shared.value.policy }
        _modify { yield &fields.own.value.policy }
    }

    package var isConfigured: Bool {
        get { fields.shared.value.isConfigured }
        _modify { yield &fields.own.value.isConfigured }
    }

    package var version: MembershipVersion {
        get { fields.shared.value.version }
        _modify { yield &fields.own.value.version }
    }

    package var nodes: NodeTable {
        _read { yield fields.shared.value.nodes }
        _modify { yield &fields.own.value.nodes }
    }

    package internal(set) var index: NodeIndex {
        _read { yield fields.shared.value.index }
        _modify { yield &fields.own.value.index }
    }

    package var origin: Origin? {
        get { fields.shared.value.origin }
        _modify { yield &fields.own.value.origin }
    }

    package var founded: Timestamp? {
        get { fields.shared.value.founded }
        _modify { yield &fields.own.value.founded }
    }

    package var earlyStatements: SortedMap<NodeID, Statements> {
        get { fields.shared.value.earlyStatements }
        _modify { yield &fields.own.value.earlyStatements }
    }

    package var pauses: Claims {
        get { fields.shared.value.pauses }
        _modify { yield &fields.own.value.pauses }
    }

    package var proposals: Proposals {
        get { fields.shared.value.proposals }
        _modify { yield &fields.own.value.proposals }
    }

    package var restoredAt: Timestamp? {
        get { fields.shared.value.restoredAt }
        _modify { yield &fields.own.value.restoredAt }
    }

    package var awaitsConfirmation: Bool {
        get { fields.shared.value.awaitsConfirmation }
        _modify { yield &fields.own.value.awaitsConfirmation }
    }

    package var groupReport: GroupReport? {
        get { fields.shared.value.groupReport }
        _modify { yield &fields.own.value.groupReport }
    }

    package var blind: Blind? {
        get { fields.shared.value.blind }
        _modify { yield &fields.own.value.blind }
    }

    package var unreplacedCount: Int {
        get { fields.shared.value.unreplacedCount }
        _modify { yield &fields.own.value.unreplacedCount }
    }

    package var outageEnd: Timestamp? {
        get { fields.shared.value.outageEnd }
        _modify { yield &fields.own.value.outageEnd }
    }

    package var recentEvents: RecentEvents {
        _read { yield fields.shared.value.recentEvents }
        _modify { yield &fields.own.value.recentEvents }
    }

    package var answers: [Answer] {
        get { fields.shared.value.answers }
        _modify { yield &fields.own.value.answers }
    }

    package var announcements: [ListCommand] {
        get { fields.shared.value.announcements }
        _modify { yield &fields.own.value.announcements }
    }

    package var forgotten: [NodeID] {
        get { fields.shared.value.forgotten }
        _modify { yield &fields.own.value.forgotten }
    }

    package var trail: Trail {
        get { fields.shared.value.trail }
        _modify { yield &fields.own.value.trail }
    }
}
