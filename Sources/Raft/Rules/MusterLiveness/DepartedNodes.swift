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
        lazy var mustBeStopped = mayServersAddThemselves
        var departures: [(time: Timestamp, node: NodeID)] = []
        nodes.eachValue { nodeState in
            guard nodeState.liveness == .down, let removal = tombstones[nodeState.identity.store],
                removal.stopped || !mustBeStopped, !isStillNeeded(copy nodeState)
            else { return }
            departures.append((max(removal.at, nodeState.livenessSince), nodeState.identity.node))
        }
        if departures.isEmpty { return [] }
        let (withCopies, problems) = (nodesInProtectedGroups, reportedProblems)
        departures.removeAll { _, node in
            withCopies[node] != nil || problems.contains { $0.isAbout(node.text) }
        }
        departures.sort(by: <)
        let expired = departures.prefix { situation.hasReached($0.time + Self.retention) }
        let count = max(expired.count, departures.count - Self.retainedCountMax)
        return departures.prefix(min(count, Self.nodesPerDecisionMax)).map {
            .node(.forgotten($0.node))
        }
    }

    /// Whether work on the node is unfinished, or its data or its role may be wanted again.
    private func isStillNeeded(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        let hasUnfinishedWork =
            cluster.nodeWithChange(involving: node) != nil || seats.all.contains { $0.node == node }
            || cluster.drains.contains { $0.node == node } || nodeState.needsAddressRepair
        return cluster.isMember(node) || hasUnfinishedWork
            || nodeState.hasPermit || nodeState.isHeld(at: now) || nodeState.missesLastCopies
            || DataAdoption(cluster).wasExcludedByAdoption(nodeState)
            || cluster.roleBeforeRemovalForSilence(of: node) != nil
    }

    /// Rule 6.15: whether a server that Muster could not stop makes itself a voter when it boots. Muster
    /// then has to know whose server it is.
    private var mayServersAddThemselves: Bool {
        nodes.hasValue {
            $0.liveness != .down && $0.groups.contains(where: \.capabilities.votesOnStart)
        }
    }

    /// The problems that running agents report. An agent that cannot finish a removal in
    /// its engine names the removed node there, and asks for a request about that node.
    private var reportedProblems: [NodeProblem] {
        nodes.values.filter { $0.liveness != .down }.flatMap(\.problems)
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
