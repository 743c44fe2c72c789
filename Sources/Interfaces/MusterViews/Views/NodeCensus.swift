internal import MusterFindings
package import MusterJournal
internal import MusterList
internal import MusterModel
internal import MusterState

/// How many nodes of a cluster are in each condition.
package struct NodeCensus {
    private(set) var known = 0
    private(set) var members = 0
    private(set) var up = 0
    /// Removed, and not up.
    private(set) var gone = 0
    /// Not removed.
    private(set) var present = 0
    /// Present and up, and their servers are not down.
    private(set) var working = 0
    private(set) var pendingRemovals = 0
    /// Nil in a Raft cluster, like `synced`.
    private(set) var ready: Int?
    private(set) var synced: Int?

    package init(_ cluster: AnyCluster) {
        self = cluster.either({ Self(listing: $0.nodes.all) }, { Self(ofRaft: $0) })
    }

    private init(listing nodes: [ListedNode]) {
        var (ready, synced) = (0, 0)
        for node in nodes {
            // Nobody reports the end of a node that has left.
            let isUp = node.liveness == .up && !(node.isLeaving && node.departure != nil)
            count(isUp: isUp, isRemoved: node.membership == .removed, isServerDown: false)
            if node.isMember { members += 1 }
            if node.removal != nil { pendingRemovals += 1 }
            if node.notReady == nil { ready += 1 }
            if node.isSynced { synced += 1 }
        }
        (self.ready, self.synced) = (ready, synced)
    }

    private init(ofRaft state: ClusterState) {
        for name in state.allNodes {
            let node = state.nodes[name]
            count(
                isUp: node?.liveness == .up, isRemoved: state.membership(of: name) == .removed,
                isServerDown: state.isServerDown(on: name))
            if state.isMember(name) { members += 1 }
            if node?.removal != nil { pendingRemovals += 1 }
        }
    }

    private mutating func count(isUp: Bool, isRemoved: Bool, isServerDown: Bool) {
        known += 1
        if isUp { up += 1 }
        if isRemoved && !isUp { gone += 1 }
        if !isRemoved { present += 1 }
        if !isRemoved && isUp && !isServerDown { working += 1 }
    }
}
