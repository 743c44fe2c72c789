package import MusterValues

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
    /// Whether more members of a list are missing than up, and none has replaced them.
    var hasOutage = false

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
        /// Why it may not take part, as a sentence for people.
        public let refusal: String?
        /// Whether it is a member with the data, and keeps up with its Raft groups if it has any. Nil if that
        /// is not known. For a Raft cluster, ask a `LocalNode`.
        public let isSynced: Bool?
        /// Its labels. Only the nodes of a list have some.
        public internal(set) var labels: [String: String] = [:]
        /// Whether it is a member of a list that may get traffic. False in a Raft cluster.
        public internal(set) var isReady = false
        /// Whether it would be ready if its heartbeats were not missing.
        var isOnlySilent = false
        /// Orders the members of a list; nil if the node is no member.
        let rank: UInt64?

        package init(
            name: String, standing: Standing, status: Status, role: NodeRole, address: String,
            zone: String, removalDue: Timestamp?, refusal: String?, isSynced: Bool?, rank: UInt64?
        ) {
            (self.name, self.standing, self.status, self.role) = (name, standing, status, role)
            (self.address, self.zone, self.refusal) = (address, zone, refusal)
            (removalDueMilliseconds, self.isSynced, self.rank) = (
                removalDue?.milliseconds, isSynced, rank
            )
        }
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

        package init(
            name: String, leader: String?, term: UInt64, voters: [String], learners: [String]
        ) {
            (self.name, self.leader, self.term) = (name, leader, term)
            (self.voters, self.learners) = (voters, learners)
        }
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

    package init(
        of id: ClusterID, sequence: SequenceNumber?, version: MembershipVersion?, nodes: [Node],
        groups: [Group] = [], isFrozen: Bool = false
    ) {
        (cluster, self.sequence, self.version) = (
            id.text, sequence?.value ?? 0, version?.value ?? 0
        )
        (self.nodes, self.groups, self.isFrozen) = (nodes, groups, isFrozen)
    }

    package init(alone node: MusterMember.Node, in id: ClusterID) {
        var only = Node(
            name: node.name, standing: .member, status: .up, role: node.role, address: node.address,
            zone: node.zone, removalDue: nil, refusal: nil, isSynced: true, rank: 0)
        only.isReady = true
        self.init(of: id, sequence: nil, version: nil, nodes: [only])
    }

    /// Whether both are equal except for their decision.
    func isLike(_ other: Membership) -> Bool {
        version == other.version && isFrozen == other.isFrozen && nodes == other.nodes
            && groups == other.groups && hasOutage == other.hasOutage
    }
}

extension Membership.Standing {
    package init(_ membership: MusterValues.Membership) {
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

extension Membership: CustomStringConvertible {
    /// One line for people: `orders 18: n1 member up, n2 removing down; g1 led by n1`.
    public var description: String {
        let nodes = nodes.map { "\($0.name) \($0.standing.rawValue) \($0.status.rawValue)" }
        let groups = groups.map { "\($0.name) led by \($0.leader ?? "nobody")" }
        return "\(cluster) \(sequence): \(nodes.joined(separator: ", "))"
            + (groups.isEmpty ? "" : "; " + groups.joined(separator: ", "))
    }
}
