internal import MusterModel

/// Rule 1.12: which node and disk does each of the engine's ids in an observation stand for?
///
/// A node has one member in a group. If the engine lists two of its disks, the name belongs to the
/// present disk, because only there an agent can vouch for the server. The other member is called
/// `unknown-ID` in all lists. It keeps its disk, by which the manager finds its node.
///
/// For example, n3 was the member 7, and now runs on a disk that has added itself as the member 4.
/// A stream with a copy on 7 then lists `unknown-7`, whether it has a copy on 4 or not.
struct MemberNaming {
    private typealias Disk = (node: NodeID, store: StoreID)

    private let surroundings: Surroundings
    private let owners: [String: Disk]
    /// The ids whose nodes are members with another disk.
    private var displacedIDs: Set<String> = []

    /// - Parameter views: the members of the groups that the node leads. They are newer than the journal.
    init(_ surroundings: Surroundings, ownID: String?, views: [[StatedMember]]) {
        self.surroundings = surroundings
        owners = surroundings.owners(ownID: ownID)
        let recorded = owners.filter { _, disk in
            surroundings.membersOnPresentDisk.contains(disk.node) && !isPresent(disk)
        }
        displacedIDs = Set(recorded.keys).union(views.flatMap { surplusIDs(in: $0) })
    }

    func node(withID id: NodeID) -> NodeID? { owners[id.text]?.node }

    /// Nil if that server is known to be down, or is on a disk that its node no longer has.
    func node(withRunningServer id: NodeID) -> NodeID? {
        owners[id.text].flatMap { surroundings.serving[$0.node] == $0.store ? $0.node : nil }
    }

    /// A node's only member has its name on any disk, so that the manager notices a lost disk.
    func named(inView members: [StatedMember]) -> [StatedMember] {
        named(members, except: Set(surplusIDs(in: members)))
    }

    func named(inProtectedGroup members: [StatedMember]) -> [StatedMember] {
        named(members, except: displacedIDs.union(surplusIDs(in: members)))
    }

    private func named(_ members: [StatedMember], except nameless: Set<String>) -> [StatedMember] {
        members.map { stated in
            guard let id = stated.id?.text else { return stated }
            let name = nameless.contains(id) ? nil : owners[id]?.node
            var member = stated
            member.seen.member.node = name ?? stated.wireKey
            member.seen.member.store = owners[id]?.store
            return member
        }
    }

    /// The ids that leave the name of their node to another member of the list, whatever its order.
    private func surplusIDs(in members: [StatedMember]) -> [String] {
        let known = members.compactMap(\.id?.text).sorted().compactMap { id in
            owners[id].map { (id: id, disk: $0) }
        }
        let ranked = known.filter { isPresent($0.disk) } + known.filter { !isPresent($0.disk) }
        var taken = Set(members.filter { $0.id == nil }.map(\.wireKey))
        return ranked.filter { !taken.insert($0.disk.node).inserted }.map(\.id)
    }

    private func isPresent(_ disk: Disk) -> Bool {
        if let own = surroundings.own, own.node == disk.node { return own.store == disk.store }
        return surroundings.presentDisks[disk.node] == disk.store
    }
}
