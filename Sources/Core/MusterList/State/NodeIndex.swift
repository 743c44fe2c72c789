package import MusterValues

/// The nodes of a list by their condition, so that no decision has to look at all of them.
package struct NodeIndex: Equatable, Sendable {
    package private(set) var memberCount = 0
    /// The number of members that are not up.
    package private(set) var absentCount = 0
    /// The number of those that count as missing in rule 10.6, unless they were replaced.
    private(set) var missingCount = 0
    /// How many watched nodes have each lease. Nodes that are down and no members are left out.
    package private(set) var leases = SortedMap<Duration, Int>()
    /// The sources whose data is confirmed, and the others. Both are empty in a list without data.
    private(set) var sources = SortedNames()
    private(set) var unconfirmedSources = SortedNames()
    /// The source of each open copy, by its target.
    package private(set) var copies = SortedMap<NodeID, NodeID>()
    /// The nodes that wait only for a free source.
    private(set) var queued = SortedNames()
    /// The nodes that have a rival, or want to join and have no recorded refusal.
    private(set) var unsettled = SortedNames()
    /// The members that may have to go.
    package private(set) var departing = SortedNames()
    /// Those of them that wait for the end of an outage.
    private(set) var awaitingOutageEnd = SortedNames()
    /// Those of them that wait for another member: a source with their data, or their successor.
    private(set) var awaitingOthers = SortedNames()
    /// The nodes that have each address and each disk, and are not displaced. Only old journals give several.
    private(set) var atAddress = Holders<String>()
    private(set) var onDisk = Holders<StoreID>()

    /// The names that belong to each key, in order.
    struct Holders<Key: Hashable & Sendable>: Equatable, Sendable {
        private var names: [Key: [NodeID]] = [:]

        subscript(key: Key?) -> [NodeID] { key.flatMap { names[$0] } ?? [] }

        fileprivate mutating func move(_ node: NodeID, from old: Key?, to new: Key?) {
            if let old {
                names[old]?.removeAll { $0 == node }
                if names[old]?.isEmpty == true { names[old] = nil }
            }
            guard let new else { return }
            let place = names[new]?.lastIndex { $0 < node }.map { $0 + 1 } ?? 0
            names[new, default: []].insert(node, at: place)
        }
    }

    /// What the index knows of one node. The initial value stands for an unknown node.
    struct Entry {
        private(set) var isMember = false
        fileprivate var isAbsent = false
        private(set) var isMissing = false
        fileprivate var lease: Duration?
        fileprivate var isSource = false
        fileprivate var isUnconfirmedSource = false
        fileprivate var copiesFrom: NodeID?
        fileprivate var isQueued = false
        fileprivate var isUnsettled = false
        fileprivate var isDeparting = false
        fileprivate var awaitsOutageEnd = false
        fileprivate var awaitsOthers = false
        fileprivate var address: String?
        fileprivate var disk: StoreID?

        init() {}

        init(_ node: ListedNode, _ policy: ListPolicy) {
            isMember = node.isMember
            isAbsent = isMember && node.liveness != .up
            isMissing = isAbsent && (policy.hasData || node.isSilent)
            if node.isWatched(under: policy), isMember || node.liveness != .down {
                lease = node.lease(under: policy)
            }
            if policy.hasData, node.isSource {
                (isSource, isUnconfirmedSource) = (!node.isDataUnconfirmed, node.isDataUnconfirmed)
            }
            copiesFrom = node.copy?.order.source
            isQueued = node.waitsForSource
            isUnsettled =
                node.rival != nil || node.isCandidate && node.refusal == nil && copiesFrom == nil
            isDeparting = node.isDeparting
            if isDeparting {
                let obstacle = (node.isLeaving ? node.refusal : node.removal?.blocked)?.code
                awaitsOutageEnd = obstacle == .outage
                awaitsOthers =
                    obstacle == .lastCopy || obstacle == .newestData || node.replacement != nil
            }
            if node.displacement == nil, isMember || node.liveness != .down && !node.isLeaving {
                address = node.profile.address.isEmpty ? nil : node.profile.address
                disk = policy.hasData ? node.profile.store : nil
            }
        }
    }

    init(_ nodes: NodeTable = NodeTable(), _ policy: ListPolicy = ListPolicy()) {
        // In this order, each name goes to the end of its set.
        for node in nodes.sorted() { replace(Entry(), with: Entry(node, policy), of: node.name) }
    }

    /// Takes note of a change of one node.
    mutating func replace(_ old: Entry, with new: Entry, of node: NodeID) {
        if old.isMember != new.isMember { memberCount += new.isMember ? 1 : -1 }
        if old.isAbsent != new.isAbsent { absentCount += new.isAbsent ? 1 : -1 }
        if old.isMissing != new.isMissing { missingCount += new.isMissing ? 1 : -1 }
        if old.lease != new.lease {
            count(old.lease, -1)
            count(new.lease, 1)
        }
        if old.isSource != new.isSource { sources.set(node, isIncluded: new.isSource) }
        if old.isUnconfirmedSource != new.isUnconfirmedSource {
            unconfirmedSources.set(node, isIncluded: new.isUnconfirmedSource)
        }
        if old.copiesFrom != new.copiesFrom { copies[node] = new.copiesFrom }
        if old.isQueued != new.isQueued { queued.set(node, isIncluded: new.isQueued) }
        if old.isUnsettled != new.isUnsettled { unsettled.set(node, isIncluded: new.isUnsettled) }
        if old.isDeparting != new.isDeparting { departing.set(node, isIncluded: new.isDeparting) }
        if old.awaitsOutageEnd != new.awaitsOutageEnd {
            awaitingOutageEnd.set(node, isIncluded: new.awaitsOutageEnd)
        }
        if old.awaitsOthers != new.awaitsOthers {
            awaitingOthers.set(node, isIncluded: new.awaitsOthers)
        }
        if old.address != new.address { atAddress.move(node, from: old.address, to: new.address) }
        if old.disk != new.disk { onDisk.move(node, from: old.disk, to: new.disk) }
    }

    private mutating func count(_ lease: Duration?, _ change: Int) {
        guard let lease else { return }
        let count = (leases[lease] ?? 0) + change
        leases[lease] = count == 0 ? nil : count
    }
}
