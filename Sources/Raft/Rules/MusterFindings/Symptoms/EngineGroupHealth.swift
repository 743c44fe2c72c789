package import MusterModel
internal import MusterState

/// The health of a group that the engine needs for itself, such as RabbitMQ's metadata store.
///
/// Every agent reports the group as its server sees it. Among the reports that show a majority, the
/// worst is used. The other reports are ignored, because a server that is cut off sees all others
/// as missing. If no report shows a majority, the best report is used. The last reports of stopped
/// servers count only if no server is seen running.
package struct EngineGroupHealth: Sendable {
    package let name: String
    package let needed: Int
    package let working: [NodeID]
    package let missing: [NodeID]

    /// How many more members may fail; negative without a majority.
    package var spare: Int { working.count - needed }

    /// The groups that the agents of a cluster report, each once.
    static func all(in state: ClusterState) -> [EngineGroupHealth] {
        let nodesNotRemoved = state.nodes.filter {
            state.tombstones[$0.value.identity.store] == nil
        }
        let stopped = nodesNotRemoved.filter { $0.value.serverFailure?.extent == .whole }.map(\.key)
        let nodesWithRunningServer = nodesNotRemoved.filter {
            $0.value.isObserved && !stopped.contains($0.key)
        }
        let reports = (nodesWithRunningServer.isEmpty ? nodesNotRemoved : nodesWithRunningServer)
            .flatMap { _, node in
                node.inventory?.protected.filter(\.belongsToEngine) ?? []
            }
        var viewsByName = SortedMap<String, [EngineGroupHealth]>()
        for view in reports.map({ EngineGroupHealth($0, without: stopped) }) {
            viewsByName.update(view.name, default: []) { $0.append(view) }
        }
        return viewsByName.values
            .compactMap { views in
                let worstFirst = views.sorted { $0.spare < $1.spare }
                return worstFirst.first { $0.spare >= 0 } ?? worstFirst.last
            }
    }

    private init(_ report: ProtectedGroups, without stopped: [NodeID]) {
        name = report.names.first ?? report.kind
        needed = Int(report.needed)
        working = report.copies.filter { !stopped.contains($0) }
        missing = (report.behind + report.copies.filter(stopped.contains)).sorted()
    }

}

extension NodeState {
    /// Whether the node's agent runs and can query its server.
    fileprivate var isObserved: Bool {
        agent.isHeard && serverFailure?.extent != .service && !isServerUnobserved
    }
}
