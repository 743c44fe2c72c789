internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterState
internal import MusterWire

/// A record of the topic `members`, of a Raft cluster or of a list.
struct AnyNodeRecord: NodeRecord {
    let record: MemberRecord

    var shown: Membership.Node { Membership.Node(record) }
    var at: Timestamp { record.at }
    var sequence: SequenceNumber { record.sequence }

    static func read(_ stored: LogRecord, _ events: CloudEventReader) throws(JSONReadError) -> Self?
    {
        Self(record: try MemberRecord(headers: stored.headers, value: stored.value, reader: events))
    }

    static func membership(of records: [Self], _ nodes: [Membership.Node], in id: ClusterID)
        -> Membership
    {
        Membership(records.map(\.record), nodes, id)
    }
}

extension Membership {
    /// - Parameter nodes: those of the state, by name.
    init(_ state: ClusterState?, _ nodes: [Membership.Node], _ id: ClusterID) {
        let groups: [Membership.Group] =
            state?.groups.map { Membership.Group($0.key, $0.value) } ?? []
        self.init(
            of: id, sequence: state?.head.sequence, version: state?.membershipVersion,
            nodes: nodes, groups: groups,
            isFrozen: state?.freeze != nil)
    }

    /// - Parameter members: the members view, by name.
    fileprivate init(_ members: [MemberRecord], _ nodes: [Membership.Node], _ id: ClusterID) {
        let all = members.flatMap { member in member.groups.map { (node: member.node, entry: $0) } }
        let groups: [Membership.Group] = Dictionary(grouping: all, by: \.entry.group).sorted {
            $0.key < $1.key
        }.map {
            group, places in
            // An earlier leader's record may not have been replaced yet.
            let leader = places.filter(\.entry.leader)
                .max { $0.entry.term ?? Term(0) < $1.entry.term ?? Term(0) }
            return Membership.Group(
                name: group.text, leader: leader?.node.text, term: leader?.entry.term?.value ?? 0,
                voters: places.filter { $0.entry.role == .voter }.map(\.node.text),
                learners: places.filter { $0.entry.role == .learner }.map(\.node.text))
        }
        self.init(
            of: id, sequence: members.map(\.sequence).max(),
            version: members.compactMap(\.version).max(),
            nodes: nodes, groups: groups)
    }
}

extension Membership.Node {
    init(_ record: MemberRecord) {
        let isInGroup = record.membership == .member || record.groups.contains { $0.role != nil }
        self.init(
            name: record.node.text, standing: Membership.Standing(record.membership),
            status: Membership.Status(record.liveness), role: NodeRole(record.role),
            address: record.address, zone: record.zone, removalDue: record.removalDue,
            refusal: record.refusal?.sentence, isSynced: record.isSynced,
            rank: record.memberSince?.value ?? (isInGroup ? 0 : nil))
    }
}

extension Membership.Group {
    fileprivate init(_ id: GroupID, _ state: GroupState) {
        let members = state.configuration?.members ?? []
        self.init(
            name: id.text, leader: state.leader?.text, term: state.term.value,
            voters: members.filter { $0.role == .voter }.map(\.node.text),
            learners: members.filter { $0.role == .learner }.map(\.node.text))
    }
}

extension Membership.Status {
    fileprivate init(_ liveness: NodeState.Liveness) {
        switch liveness {
        case .unknown: self = .unknown
        case .up: self = .up
        case .suspect: self = .suspect
        case .down: self = .down
        }
    }
}
