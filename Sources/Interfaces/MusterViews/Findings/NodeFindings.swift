internal import MusterFindings
internal import MusterList
package import MusterModel
internal import MusterState

/// The findings of `status`, for outputs that are about single nodes.
package struct NodeFindings {
    private var all: [FindingView] = []
    /// The places in `all` of the findings about each node.
    private var places: [NodeID: [Int]] = [:]

    /// No findings, as for a past state.
    package init() {}

    /// A snapshot without evidence has no findings.
    ///
    /// - Parameter namesCluster: whether suggested commands name the cluster.
    package init(_ snapshot: ClusterSnapshot, namesCluster: Bool = true) {
        guard let evidence = snapshot.evidence else {
            self.init()
            return
        }
        let problems = ClusterProblems(
            of: snapshot.state, evidence, now: snapshot.now, isAlone: !namesCluster)
        self.init(problems)
    }

    init(_ problems: ClusterProblems) {
        all = problems.findings
        for (place, finding) in all.enumerated() {
            for node in finding.nodes { places[node, default: []].append(place) }
        }
    }

    /// The findings whose cause lies on one of these nodes, the worst first.
    package func about(_ nodes: [NodeID]) -> [FindingView] {
        Set(nodes.flatMap { places[$0] ?? [] }).sorted().map { all[$0] }
    }

    /// Whether the node's server works, although its agent is silent.
    func isOnlyAgentSilent(on node: NodeID) -> Bool {
        all.lazy.flatMap(\.symptoms).contains {
            if case .node(node, .agentSilent) = $0.condition { true } else { false }
        }
    }

    /// The symptom that shows the node's server as stopped or hanging; nil if there is none.
    func serverFailure(on node: NodeID) -> Symptom? {
        all.lazy.flatMap(\.symptoms).first { symptom in
            if case .group(_, .tooFewRunning(_, let away, _)) = symptom.condition {
                return symptom.nodes.contains(node) && away.contains(.stopped(node))
            }
            return [.serverDown, .serverSilent].contains(symptom.reportedProblem?.code)
                && symptom.nodes.contains(node)
        }
    }

    /// The groups in an outage. They have no known leader, whatever the journal has last recorded.
    var lostGroups: Set<GroupID> {
        Set(
            all.flatMap(\.symptoms).flatMap { symptom -> [GroupID] in
                switch symptom.condition {
                case .group(_, .tooFewRunning), .group(_, .silentMajority), .group(_, .noElection):
                    symptom.groups
                default: []
                }
            })
    }

    /// Whether the journal records anything unusual about a node. Findings need the recent reports of
    /// all agents, which cost far more to read than the state.
    package static func areLikely(in state: ClusterState) -> Bool {
        if !state.changes.isEmpty || !state.seats.all.isEmpty { return true }
        if state.nodes.hasValue({ $0.listing.node?.isUnusual == true }) { return true }
        return state.allNodes.contains { node in
            guard let known = state.nodes[node] else { return true }
            if state.tombstones[known.identity.store]?.reason == .external { return true }
            guard known.agent.isHeard else { return state.isMember(node) }
            let isDoubted =
                known.conflict != nil || state.needsRequestToRejoin(node) || !known.strays.isEmpty
                || !known.overruledIn.isEmpty || state.refusalIfWrongData(of: node) != nil
                || known.refused?.code == .unfit
            let lacksData = known.missesLastCopies || state.disk(of: known).needsRejoin
            let isWorkedOn = known.hold != nil || known.leaving || known.drained != nil
            return isDoubted || lacksData || isWorkedOn || !known.problems.isEmpty
        }
    }
}

extension ListedNode {
    fileprivate var isUnusual: Bool {
        isCandidate || isMember && notReady != nil || isDataUnconfirmed || rival != nil
    }
}
