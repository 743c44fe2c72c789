/// The nodes of a `MemberList` by their condition, so that no decision has to look at all of them.
package struct ListIndex: Equatable, Sendable {
    /// A sorted set of names.
    package typealias Nodes = SortedMap<NodeID, Bool>

    package private(set) var memberCount = 0
    /// The number of members that are not up.
    package private(set) var absentCount = 0
    /// The members that are up and have the data.
    package private(set) var sources = Nodes()
    /// The source of each open copy, by its target.
    package private(set) var copies = SortedMap<NodeID, NodeID>()
    /// The nodes that wait only for a free source.
    package private(set) var queued = Nodes()
    /// The other nodes that want to join, and have no recorded refusal.
    package private(set) var joining = Nodes()
    /// The members that are down or want to leave.
    package private(set) var departing = Nodes()

    /// What the index knows of one node.
    package struct Entry {
        fileprivate var isMember = false
        fileprivate var isAbsent = false
        fileprivate var isSource = false
        fileprivate var source: NodeID?
        fileprivate var isQueued = false
        fileprivate var isJoining = false
        fileprivate var isDeparting = false

        /// - Parameter node: nil if the state does not have the node.
        package init(_ node: NodeState?) {
            guard let node else { return }
            let listing = node.listing
            isMember = listing.isMember
            isAbsent = isMember && node.liveness != .up
            isSource = listing.isSynced && node.liveness == .up
            source = listing.source
            isQueued = node.isCandidate && node.refused?.code == .noSource
            isJoining = node.isCandidate && node.refused == nil && source == nil
            isDeparting = isMember && (node.liveness == .down || node.leaving)
        }
    }

    package init(_ nodes: SortedMap<NodeID, NodeState> = SortedMap()) {
        for (name, node) in nodes { replace(Entry(nil), with: Entry(node), of: name) }
    }

    /// Takes note of a change of one node.
    package mutating func replace(_ old: Entry, with new: Entry, of node: NodeID) {
        if old.isMember != new.isMember { memberCount += new.isMember ? 1 : -1 }
        if old.isAbsent != new.isAbsent { absentCount += new.isAbsent ? 1 : -1 }
        if old.isSource != new.isSource { sources[node] = new.isSource ? true : nil }
        if old.source != new.source { copies[node] = new.source }
        if old.isQueued != new.isQueued { queued[node] = new.isQueued ? true : nil }
        if old.isJoining != new.isJoining { joining[node] = new.isJoining ? true : nil }
        if old.isDeparting != new.isDeparting { departing[node] = new.isDeparting ? true : nil }
    }
}
