internal import MusterModel
internal import MusterState

/// One report for each protected group of users, although every node with a copy sends its own.
///
/// The reports differ while a copy is made: the new server sees no working copy, and the others see two.
/// As for the engine's own groups, the worst report with enough copies counts, or else the best one.
/// Reports of stopped servers come last.
struct ProtectedGroupSurvey {
    private struct Report {
        let node: NodeID
        let isServerDown: Bool
        var groups: ProtectedGroups

        /// The lowest is preferred.
        var rank: (Int, Int, Int) {
            let working = groups.copies.count
            let hasEnough = working >= groups.needed
            return (isServerDown ? 1 : 0, hasEnough ? 0 : 1, hasEnough ? working : -working)
        }
    }

    private(set) var groups: [ProtectedGroups] = []

    init(_ state: ClusterState) {
        let reports = state.nodesWithValidInventory.flatMap { nodeState -> [Report] in
            let node = nodeState.identity.node
            let isServerDown = state.isServerDown(on: node)
            return (nodeState.inventory?.protected ?? []).filter { !$0.belongsToEngine }.map {
                Report(node: node, isServerDown: isServerDown, groups: $0)
            }
        }
        var reporterByGroup = SortedMap<String, NodeID>()
        for var report in reports.sorted(by: { $0.rank < $1.rank }) {
            let (node, kind, names) = (report.node, report.groups.kind, report.groups.names)
            let own = names.filter { reporterByGroup["\(kind) \($0)"] ?? node == node }
            if own.isEmpty, !names.isEmpty { continue }
            for name in own { reporterByGroup["\(kind) \(name)"] = node }
            report.groups.names = own
            report.groups.count -= min(report.groups.count, UInt32(names.count - own.count))
            groups.append(report.groups)
        }
    }
}
