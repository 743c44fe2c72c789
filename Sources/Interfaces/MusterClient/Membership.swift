internal import MusterJournal
internal import MusterModel
internal import MusterRuntime
internal import MusterState
internal import MusterWire

/// The membership of a cluster.
///
/// The credential of a node or an observer shows only the nodes that have announced themselves, and their
/// groups. So does a `LocalNode`. `isFrozen` is false then, and the `version` of a Raft cluster is 0.
public struct Membership: Hashable, Sendable {
    /// The cluster's name.
    public let cluster: String
    /// The newest decision; 0 for an unknown cluster.
    public let sequence: UInt64
    /// Counts the changes of members, roles, floors and policy; a request may name it.
    public let version: UInt64
    /// By name.
    public let nodes: [Node]
    /// By name.
    public let groups: [Group]
    /// Whether no silent node is removed, because many fell silent at the same time.
    public let isFrozen: Bool

    /// A node of the cluster.
    public struct Node: Hashable, Sendable {
        /// The node's name.
        public let name: String
        /// Its membership.
        public let standing: Standing
        /// Whether its heartbeats arrive.
        public let status: Status
        /// Its intended role.
        public let role: NodeRole
        /// Its address; may be empty.
        public let address: String
        /// Its failure domain; may be empty.
        public let zone: String
        /// The deadline of its pending removal, in milliseconds since 1970.
        public let removalDueMilliseconds: Int64?
        /// Why it may not take part, as a sentence.
        public let refusal: String?
        /// Whether it is a member with the data, and keeps up with its Raft groups if it has any. Nil if that
        /// is not known. For a Raft cluster, ask a `LocalNode`.
        public let isSynced: Bool?
        /// Orders the members of a list; nil if the node is no member.
        let rank: UInt64?
    }

    /// A Raft group, according to the last view of its leader.
    public struct Group: Hashable, Sendable {
        /// The group's name.
        public let name: String
        /// Nil without a known leader.
        public let leader: String?
        /// The Raft term.
        public let term: UInt64
        /// Members of the last committed configuration with a vote, by name.
        public let voters: [String]
        /// Its members without one.
        public let learners: [String]
    }

    /// The membership of a node.
    public enum Standing: String, CaseIterable, Hashable, Sendable {
        case known, joining, member, leaving, removing, removed
    }

    /// The liveness of a node.
    public enum Status: String, CaseIterable, Hashable, Sendable {
        /// Never heard, but a member of a group.
        case unknown
        case up
        /// Silent for one lease.
        case suspect
        /// Silent for three.
        case down
    }

    /// The nodes that are members now, also those that are down or about to leave. Without Raft, the oldest comes first.
    public var members: [Node] {
        nodes.filter { $0.rank != nil }.sorted { $0.rank ?? 0 < $1.rank ?? 0 }
    }

    /// Nil for an unknown node.
    public func node(_ name: String) -> Node? {
        nodes.first { $0.name.utf8.elementsEqual(name.utf8) }
    }

    /// Nil for an unknown group.
    public func group(_ name: String) -> Group? {
        groups.first { $0.name.utf8.elementsEqual(name.utf8) }
    }

    init(_ state: ClusterState?, _ id: ClusterID) {
        cluster = id.text
        sequence = state?.head.sequence.value ?? 0
        version = state?.membershipVersion.value ?? 0
        isFrozen = state?.freeze != nil
        nodes =
            state.map { state in
                state.nodes.keys.compactMap { MemberRecord(state, $0).map(Node.init) }
            } ?? []
        groups = state?.groups.map { Group($0.key, $0.value) } ?? []
    }

    /// - Parameter members: the members view, by name.
    init(_ members: [MemberRecord], _ id: ClusterID) {
        (cluster, isFrozen) = (id.text, false)
        version = members.compactMap(\.version?.value).max() ?? 0
        sequence = members.map(\.sequence.value).max() ?? 0
        nodes = members.map(Node.init)
        let all = members.flatMap { member in member.groups.map { (node: member.node, entry: $0) } }
        groups = Dictionary(grouping: all, by: \.entry.group).sorted { $0.key < $1.key }.map {
            group, places in
            // An earlier leader's record may not have been replaced yet.
            let leader = places.filter(\.entry.leader)
                .max { $0.entry.term ?? Term(0) < $1.entry.term ?? Term(0) }
            return Group(
                name: group.text, leader: leader?.node.text, term: leader?.entry.term?.value ?? 0,
                voters: places.filter { $0.entry.role == .voter }.map(\.node.text),
                learners: places.filter { $0.entry.role == .learner }.map(\.node.text))
        }
    }

    init(alone node: MusterClient.Node, in id: ClusterID) {
        var record = MemberRecord.zero
        (record.node, record.role) = (NodeID(unchecked: node.name), node.role.core)
        (record.address, record.zone) = (node.address, node.zone)
        (record.membership, record.liveness, record.isSynced) = (.member, .up, true)
        self.init([record], id)
    }

    /// Whether both are equal except for their decision.
    func isLike(_ other: Membership) -> Bool {
        version == other.version && isFrozen == other.isFrozen && nodes == other.nodes
            && groups == other.groups
    }
}

extension Membership.Node {
    fileprivate init(_ record: MemberRecord) {
        name = record.node.text
        standing = Membership.Standing(record.membership)
        status = Membership.Status(record.liveness)
        role = NodeRole(record.role)
        address = record.address
        zone = record.zone
        removalDueMilliseconds = record.removalDue?.milliseconds
        refusal = record.refusal?.sentence
        isSynced = record.isSynced
        let isInGroup = record.membership == .member || record.groups.contains { $0.role != nil }
        rank = record.memberSince?.value ?? (isInGroup ? 0 : nil)
    }
}

extension Membership.Group {
    fileprivate init(_ id: GroupID, _ state: GroupState) {
        name = id.text
        leader = state.leader?.text
        term = state.term.value
        let members = state.configuration?.members ?? []
        voters = members.filter { $0.role == .voter }.map(\.node.text)
        learners = members.filter { $0.role == .learner }.map(\.node.text)
    }
}

extension Membership.Standing {
    fileprivate init(_ membership: MusterModel.Membership) {
        switch membership {
        case .known: self = .known
        case .joining: self = .joining
        case .member: self = .member
        case .leaving: self = .leaving
        case .removing: self = .removing
        case .removed: self = .removed
        }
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

extension Membership: CustomStringConvertible {
    /// One line for people: `orders 18: n1 member up, n2 removing down; g1 led by n1`.
    public var description: String {
        let nodes = nodes.map { "\($0.name) \($0.standing.rawValue) \($0.status.rawValue)" }
        let groups = groups.map { "\($0.name) led by \($0.leader ?? "nobody")" }
        return "\(cluster) \(sequence): \(nodes.joined(separator: ", "))"
            + (groups.isEmpty ? "" : "; " + groups.joined(separator: ", "))
    }
}
