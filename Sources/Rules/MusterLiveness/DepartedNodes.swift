package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 1.13: which removed nodes can leave the state?
///
/// A node has *departed* if its disk is removed, its agent is down, and nothing in the state depends on
/// it any more. Operators want to see recent departures, but each node in the state costs every
/// decision and every query some time. So a departed node is forgotten after a week, or sooner if many
/// others have departed after it.
///
/// Invariant: forgetting changes no proof. The record of the removed disk stays and keeps that disk
/// out. The journal keeps the node's history.
///
/// For example, an autoscaler replaces ten nodes a day. The state has the departures of the last five
/// days, in the first year as in the tenth.
package struct DepartedNodes: RuleComponent {
    package static let retention: Duration = .seconds(7 * 24 * 60 * 60)
    package static let retainedCountMax = 50
    private static let nodesPerDecisionMax = 256

    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that forget the nodes which have departed long ago, the earliest first.
    package var eventsForgettingOldest: [Event] {
        var departures: [(time: Timestamp, node: NodeID)] = []
        nodes.eachValue { nodeState in
            guard nodeState.liveness == .down, let removal = tombstones[nodeState.identity.store],
                !isStillNeeded(copy nodeState)
            else { return }
            departures.append((max(removal.at, nodeState.livenessSince), nodeState.identity.node))
        }
        if departures.isEmpty { return [] }
        let withCopies = nodesInProtectedGroups
        departures.removeAll { withCopies[$0.node] != nil }
        departures.sort(by: <)
        let expired = departures.prefix { situation.hasReached($0.time + Self.retention) }
        let count = max(expired.count, departures.count - Self.retainedCountMax)
        return departures.prefix(min(count, Self.nodesPerDecisionMax)).map {
            .node(.forgotten($0.node))
        }
    }

    /// Whether work on the node is unfinished, or its data may be wanted again.
    private func isStillNeeded(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        let hasUnfinishedWork =
            cluster.nodeWithChange(involving: node) != nil || seats.all.contains { $0.node == node }
            || cluster.drains.contains { $0.node == node } || nodeState.needsAddressRepair
        return cluster.isMember(node) || hasUnfinishedWork
            || nodeState.hasPermit || nodeState.isHeld(at: now) || nodeState.missesLastCopies
            || DataAdoption(cluster).wasExcludedByAdoption(nodeState)
    }

    /// The nodes on which the engine still counts a copy. A proof has to know that such a node is
    /// removed.
    private var nodesInProtectedGroups: SortedMap<NodeID, Bool> {
        var found = SortedMap<NodeID, Bool>()
        for reporter in nodes.values where tombstones[reporter.identity.store] == nil {
            for groups in reporter.inventory?.protected ?? [] {
                for node in groups.copies + groups.behind { found[node] = true }
            }
        }
        return found
    }
}
