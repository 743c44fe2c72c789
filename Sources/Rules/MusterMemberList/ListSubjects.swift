package import MusterModel

/// What has a manager to evaluate in a cluster with a `MemberList`?
///
/// Only a request or a deadline leads to a look at all nodes. So a fact costs the same in a cluster of any size.
package struct ListSubjects {
    private let cluster: ClusterState
    private let index: ListIndex

    /// Nil for a Raft cluster.
    package init?(_ cluster: ClusterState) {
        guard let list = cluster.memberList else { return nil }
        self.cluster = cluster
        index = list.index
    }

    /// Removals come last, because they depend on who is still up.
    package var all: [Subject] {
        let checksSilence = cluster.expectsHeartbeats
        let nodes = cluster.nodes.filter {
            checksSilence || $0.value.isCandidate || $0.value.liveness == .suspect
        }
        return [.liveness] + nodes.map { .change($0.key) }
            + index.departing.keys.map(Subject.removal)
    }

    /// What a fact about any node can let continue. If the first queued nodes get no source, the others get none either.
    package var afterFact: [Subject] {
        let queued = index.queued.keys.prefix(cluster.proposals.count + 1)
        return (queued + index.joining.keys).map(Subject.change)
            + index.departing.keys.map(Subject.removal)
    }

    /// What to evaluate after a wake-up has decided these events.
    package func after(_ events: [Event]) -> [Subject] {
        let needsAll = events.contains { event in
            switch event {
            case .cluster, .node(.released), .node(.suspected), .node(.forgotten): true
            default: false
            }
        }
        return needsAll ? all : afterFact
    }
}
