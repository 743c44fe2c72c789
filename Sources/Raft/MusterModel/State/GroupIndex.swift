/// What the groups of a large cluster say about each node, so that no rule has to look at all of them.
///
/// It is not stored, and does not count when states are compared.
@usableFromInline
package struct GroupIndex: Equatable, Sendable {
    /// So many groups are searched as fast as an index is kept.
    package static let groupsUnindexed = 16

    /// Whether it knows the groups. Otherwise they have to be searched.
    package private(set) var isKept = false

    package private(set) var nodes = SortedMap<NodeID, Holding>()
    /// The groups that are not plain: see `GroupState.isPlain`.
    package private(set) var unusual = SortedMap<GroupID, Bool>()
    /// The groups that have a move.
    package private(set) var moving = SortedMap<GroupID, Bool>()
    /// How many of the groups without a move have each size.
    package private(set) var sizes = SortedMap<Size, Int>()

    /// How many members a group has, and how many it asks for.
    package struct Size: Comparable, Sendable {
        package let voters: Int
        package let learners: Int
        package let ownReplicas: UInt32?
        package let isAtMost: Bool

        fileprivate init(_ group: borrowing GroupState, _ members: [Member]) {
            voters = members.count { $0.role == .voter }
            learners = members.count - voters
            (ownReplicas, isAtMost) = (group.ownReplicas, group.isAtMost)
        }

        private var order: (Int, Int, Int, Int) {
            (voters, learners, ownReplicas.map { Int($0) } ?? -1, isAtMost ? 1 : 0)
        }

        package static func < (left: Self, right: Self) -> Bool { left.order < right.order }
    }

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
        fileprivate let isMoving: Bool
        /// Nil during a move.
        fileprivate var size: Size?

        package init(_ group: borrowing GroupState) {
            leader = group.leader
            members = group.configuration?.members ?? []
            isPlain = group.isPlain
            isMoving = group.move != nil
            size = isMoving ? nil : Size(group, members)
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
        if old.size == new.size { (old.size, new.size) = (nil, nil) }
        count(old, of: group, -1)
        count(new, of: group, 1)
    }

    private mutating func count(_ entry: Entry, of group: GroupID, _ gain: Int) {
        if !entry.isPlain { unusual[group] = gain > 0 ? true : nil }
        if entry.isMoving { moving[group] = gain > 0 ? true : nil }
        if let size = entry.size { sizes.add(gain, to: size) }
        if let leader = entry.leader { change(leader) { $0.tally.leads += gain } }
        for member in entry.members {
            change(member.node) { holding in
                holding.groups[group] = gain > 0 ? true : nil
                holding.tally.votes += member.role == .voter ? gain : 0
                holding.tally.learns += member.role == .learner ? gain : 0
                if let store = member.store { holding.stores.add(gain, to: store) }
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

    @usableFromInline
    package static func == (_: Self, _: Self) -> Bool { true }
}

extension GroupState {
    /// Whether its members and its leader are known and undisputed.
    package var isPlain: Bool {
        disputed == nil && configuration != nil && leader != nil
    }
}

extension SortedMap where Value == Int {
    /// Changes a count. One that becomes zero is removed.
    fileprivate mutating func add(_ gain: Int, to key: Key) {
        let count = (self[key] ?? 0) + gain
        self[key] = count == 0 ? nil : count
    }
}
