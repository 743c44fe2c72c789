package import MusterValues

/// The nodes of a list by their condition, so that no decision has to look at all of them.
package struct NodeIndex: Equatable, Sendable {
    /// A sorted set of names.
    package typealias Names = SortedMap<NodeID, Bool>

    package private(set) var memberCount = 0
    /// The number of members that are not up.
    package private(set) var absentCount = 0
    /// The members that are up and have the data. Empty in a list without data.
    package private(set) var sources = Names()
    /// The source of each open copy, by its target.
    package private(set) var copies = SortedMap<NodeID, NodeID>()
    /// The nodes that wait only for a free source.
    private(set) var queued = Names()
    /// The other nodes that want to join, and have no recorded refusal.
    private(set) var joining = Names()
    /// The members that are down or want to leave.
    package private(set) var departing = Names()

    /// What the index knows of one node. The initial value stands for an unknown node.
    struct Entry {
        fileprivate var isMember = false
        fileprivate var isAbsent = false
        fileprivate var isSource = false
        fileprivate var copiesFrom: NodeID?
        fileprivate var isQueued = false
        fileprivate var isJoining = false
        fileprivate var isDeparting = false

        init() {}

        init(_ node: ListedNode, hasData: Bool) {
            isMember = node.isMember
            isAbsent = isMember && node.liveness != .up
            isSource = hasData && node.isSynced && node.liveness == .up
            copiesFrom = node.copy?.order.source
            isQueued = node.waitsForSource
            isJoining = node.isCandidate && node.refusal == nil && copiesFrom == nil
            isDeparting = isMember && (node.liveness == .down || node.isLeaving)
        }
    }

    init(_ nodes: NodeTable = NodeTable(), hasData: Bool = true) {
        // In this order, each name goes to the end of its set.
        for node in nodes.sorted() {
            replace(Entry(), with: Entry(node, hasData: hasData), of: node.name)
        }
    }

    /// Takes note of a change of one node.
    mutating func replace(_ old: Entry, with new: Entry, of node: NodeID) {
        if old.isMember != new.isMember { memberCount += new.isMember ? 1 : -1 }
        if old.isAbsent != new.isAbsent { absentCount += new.isAbsent ? 1 : -1 }
        if old.isSource != new.isSource { sources[node] = new.isSource ? true : nil }
        if old.copiesFrom != new.copiesFrom { copies[node] = new.copiesFrom }
        if old.isQueued != new.isQueued { queued[node] = new.isQueued ? true : nil }
        if old.isJoining != new.isJoining { joining[node] = new.isJoining ? true : nil }
        if old.isDeparting != new.isDeparting { departing[node] = new.isDeparting ? true : nil }
    }
}
