/// Groups of a node's next announcement.
///
/// A node in many groups states them before it announces itself, so that every decision about its
/// announcement knows all of them.
package struct AnnouncedGroups: Hashable, Sendable {
    package var identity: NodeIdentity
    package var version: UInt64
    /// In order.
    package var groups: [NodeGroup]

    package init(identity: NodeIdentity, version: UInt64, groups: [NodeGroup] = []) {
        self.identity = identity
        self.version = version
        self.groups = groups
    }
}

extension [NodeGroup] {
    /// Adds groups to a list. Both are in order. An entry replaces the one with the same group.
    package mutating func merge(_ added: [NodeGroup]) {
        if added.isEmpty { return }
        let rest = filter { added.entry($0.group) == nil }
        self = (rest + added).sorted { $0.group < $1.group }
    }

    /// Adds the listed groups, and removes those that are gone.
    package mutating func apply(_ listed: ListedGroups) {
        merge(listed.entries)
        var gone = SortedMap<GroupID, Bool>()
        for group in listed.gone { gone[group] = true }
        if !gone.isEmpty { removeAll { gone[$0.group] != nil } }
    }

    /// The group in a list in order; nil if it is not there.
    package func entry(_ group: GroupID) -> NodeGroup? {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if self[middle].group < group { low = middle + 1 } else { high = middle }
        }
        return low < count && self[low].group == group ? self[low] : nil
    }
}
