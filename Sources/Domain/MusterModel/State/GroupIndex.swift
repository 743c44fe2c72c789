/// What the groups of a large cluster say about each node, so that no rule has to look at all of them.
///
/// It is not stored, and does not count when states are compared.
package struct GroupIndex: Equatable, Sendable {
    /// So many groups are searched as fast as an index is kept.
    package static let groupsUnindexed = 16

    /// Whether it knows the groups. Otherwise they have to be searched.
    package private(set) var isKept = false

    package private(set) var nodes = SortedMap<NodeID, Holding>()
    /// The groups that are not plain: see `GroupState.isPlain`.
    package private(set) var unusual = SortedMap<GroupID, Bool>()

    /// The part of one node in all groups.
    package struct Holding: Equatable, Sendable {
        /// The groups that have it as a member.
        package fileprivate(set) var groups = SortedMap<GroupID, Bool>()
        package fileprivate(set) var tally = Tally()
        /// How many of these groups name each disk.
        package fileprivate(set) var stores = SortedMap<StoreID, Int>()
    }

    /// In how many groups a node has each role.
    package struct Tally: Equatable, Sendable {
        package var votes = 0
        package var learns = 0
        package var leads = 0

        package init() {}

        package var seats: Int { votes + learns }
    }

    /// The part of a group that the index depends on.
    package struct Entry: Equatable, Sendable {
        fileprivate var leader: NodeID?
        fileprivate var members: [Member]
        fileprivate let isPlain: Bool

        package init(_ group: borrowing GroupState) {
            leader = group.leader
            members = group.configuration?.members ?? []
            isPlain = group.isPlain
        }
    }

    package init() {}

    /// The index of these groups. It is not kept if they are few.
    package init(_ groups: SortedMap<GroupID, GroupState>) {
        guard groups.count > Self.groupsUnindexed else { return }
        isKept = true
        for (place, group) in groups.keys.enumerated() {
            count(groups.look(at: place) { Entry($0) }, of: group, 1)
        }
    }

    /// Follows the change of one group. Nil stands for a group that does not exist.
    package mutating func replace(_ old: Entry?, with new: Entry?, of group: GroupID) {
        guard var old, var new else {
            if let old { count(old, of: group, -1) }
            if let new { count(new, of: group, 1) }
            return
        }
        if old == new { return }
        // Most changes concern one member or the leader, so the rest is left alone.
        let (before, after) = (old.members, new.members)
        old.members = before == after ? [] : before.filter { !after.contains($0) }
        new.members = before == after ? [] : after.filter { !before.contains($0) }
        if old.leader == new.leader { (old.leader, new.leader) = (nil, nil) }
        count(old, of: group, -1)
        count(new, of: group, 1)
    }

    private mutating func count(_ entry: Entry, of group: GroupID, _ gain: Int) {
        if !entry.isPlain { unusual[group] = gain > 0 ? true : nil }
        if let leader = entry.leader { change(leader) { $0.tally.leads += gain } }
        for member in entry.members {
            change(member.node) { holding in
                holding.groups[group] = gain > 0 ? true : nil
                holding.tally.votes += member.role == .voter ? gain : 0
                holding.tally.learns += member.role == .learner ? gain : 0
                guard let store = member.store else { return }
                let count = (holding.stores[store] ?? 0) + gain
                holding.stores[store] = count == 0 ? nil : count
            }
        }
    }

    private mutating func change(_ node: NodeID, _ body: (inout Holding) -> Void) {
        let isEmpty = nodes.update(node, default: Holding()) { holding in
            body(&holding)
            return holding.tally == Tally()
        }
        if isEmpty { nodes[node] = nil }
    }

    package static func == (_: Self, _: Self) -> Bool { true }
}

extension GroupState {
    /// Whether its members and its leader are known and undisputed, and no replica moves.
    package var isPlain: Bool {
        move == nil && disputed == nil && configuration != nil && leader != nil
    }
}
