package import MusterModel

/// The result of one observation of etcd.
package struct EtcdView: Sendable {
    var own: EtcdStatus
    var members: [EtcdMember]
    var bindings: [UInt64: EtcdBinding]
    package var report: GroupReport
    package var problems: [NodeProblem]
    /// How often the cluster's data was restored from a backup.
    package var restores: UInt64 = 0

    /// The view of a member that is not the leader.
    init(
        of group: GroupID, own: EtcdStatus, members: [EtcdMember] = [],
        bindings: [UInt64: EtcdBinding] = [:], problems: [NodeProblem] = []
    ) {
        self.own = own
        self.members = members
        self.bindings = bindings
        self.problems = problems
        report = GroupReport(
            group: group, state: .follower, term: Term(0), leader: nil, applied: nil, view: nil)
        follow()
    }

    /// The node of a member: from its binding, or its own name.
    private static func node(of member: EtcdMember, _ bindings: [UInt64: EtcdBinding]) -> NodeID {
        if let bound = bindings[member.id] { return NodeID(unchecked: bound.node) }
        // A name that Muster does not accept belongs to no node.
        let named = try? NodeID(member.name)
        return named ?? member.nameByID
    }

    /// Reports what every member knows.
    private mutating func follow() {
        report = GroupReport(
            group: report.group,
            state: me?.isLearner ?? false ? .learner : own.leader == 0 ? .candidate : .follower,
            term: Term(own.term), leader: members.first { $0.id == own.leader }.map(node(of:)),
            applied: LogIndex(own.applied), view: nil)
    }

    /// The member that was asked; nil if it is not in the list.
    var me: EtcdMember? { members.first { $0.id == own.member } }

    /// The members beside the one that was asked.
    var others: [EtcdMember] { members.filter { $0.id != own.member } }

    /// The name that the member has in views and commands.
    func node(of member: EtcdMember) -> NodeID {
        Self.seats(members, bindings).first { $0.member.id == member.id }?.node ?? member.nameByID
    }

    /// A problem for each member that somebody else than Muster has added, and whose server has never run.
    /// Only etcd's list has its address.
    var problemsOfUnstartedMembers: [NodeProblem] {
        others.filter { $0.name.isEmpty && bindings[$0.id] == nil }.prefix(4).map { member in
            var problem = NodeProblem(
                .other, kind: "memberNeverStarted", about: ["\(node(of: member))"],
                group: report.group,
                "\(node(of: member)) was added to etcd with the peer URL \(member.peers.joined(separator: ", ")), "
                    + "but no server has ever started as that member",
                advice:
                    "if that URL is right, start etcd there with the settings that `etcdctl member add` has printed, and then its agent. "
                    + "The server needs an empty data directory, so move any data there away, and keep it"
            )
            problem.awaited = [node(of: member)]
            return problem
        }
    }

    /// The member that belongs to a node and a store.
    enum Found {
        case member(EtcdMember)
        case none
        /// A member with this name that is bound to another store.
        case another(EtcdMember)
    }

    /// - Parameter address: the peer URL of the node, if known. A member whose server has
    ///   never run can only be found by this URL.
    func find(_ node: NodeID, _ store: StoreID, address: String?) -> Found {
        let named = members.first { self.node(of: $0) == node || $0.nameByID == node }
        if let named, bindings[named.id]?.store == store { return .member(named) }
        if let bound = members.first(where: { bindings[$0.id]?.store == store }) {
            return .member(bound)
        }
        if let named, bindings[named.id] == nil { return .member(named) }
        let unstarted = members.first { member in
            bindings[member.id] == nil && member.name.isEmpty
                && address.map(member.peers.contains) ?? false
        }
        return unstarted.map { .member($0) } ?? named.map { .another($0) } ?? .none
    }

    /// The members by node, each node once. Of members with one name, only the first has it.
    static func seats(
        _ members: [EtcdMember], _ bindings: [UInt64: EtcdBinding]
    ) -> [(node: NodeID, member: EtcdMember)] {
        var taken: Set<NodeID> = []
        let order = members.sorted { a, b in
            (bindings[a.id] == nil ? 1 : 0, a.id) < (bindings[b.id] == nil ? 1 : 0, b.id)
        }
        return order.map { member in
            let node = node(of: member, bindings)
            if taken.insert(node).inserted { return (node, member) }
            return (member.nameByID, member)
        }.sorted { $0.node < $1.node }
    }
}

extension EtcdMember {
    /// The node of a member that has no name of its own: none, one that Muster does not accept, or
    /// that of another member.
    var nameByID: NodeID { NodeID(unchecked: "member-" + hex) }
}
