package import MusterCommandLine
internal import MusterCore
package import MusterHTTP
package import MusterModel
internal import MusterState
import MusterViews

/// The metrics of the clusters. The number of series is bounded: clusters beyond the limit share
/// one series, and no label contains the name of a node.
package struct ClusterMetrics: Sendable {
    /// The maximum number of clusters with their own series, in the order of their names.
    package static let clustersMax = 1000

    private var rows: [Row] = []

    /// One cluster, or the sum of all clusters without their own series.
    private struct Row {
        let name: String
        var health = ClusterHealth.Word.well
        /// The number of nodes that report each kind of problem.
        var reported: [NodeProblem.Code: Int] = [:]
        var members: [NodeState.Liveness: Int] = [:]
        var counts: [String: Double] = [:]
        /// Nil unless the row is one list of members.
        var listVersion: MembershipVersion?
        /// The parts of `reported` and `members` that are held.
        var heldReported: [NodeProblem.Code: Int] = [:]
        var heldMembers: [NodeState.Liveness: Int] = [:]

        mutating func add(_ value: ResultValue, _ state: ClusterState?, now: Timestamp) {
            let word = ClusterHealth.Word(rawValue: value["health"].word) ?? .lost
            health = .worst(of: [health, word])
            counts["degraded", default: 0] += Double(value["degraded"]?.elements.count ?? 0)
            counts["stalled", default: 0] += Double(value["stalled"]?.elements.count ?? 0)
            for name in ["groups", "changes", "removals", "proposals"] {
                counts[name, default: 0] += value[ResultPath([name])].amount
            }
            for name in ["ready", "synced"] where value[ResultPath([name])] != nil {
                counts[name, default: 0] += value[ResultPath([name])].amount
            }
            guard let state else { return }
            if name == state.id.text { listVersion = state.listVersion }
            if state.isPlaced {
                counts["moves", default: 0] += Double(state.moves.count)
                counts["short", default: 0] += Double(state.groupsWithTooFewVoters.count)
            }
            for (id, node) in state.nodes {
                add(id, node, state, isHeld: node.isHeld(at: max(now, state.at)))
            }
        }

        private mutating func add(
            _ id: NodeID, _ node: NodeState, _ state: ClusterState, isHeld: Bool
        ) {
            if state.isMember(id) {
                members[node.liveness, default: 0] += 1
                if isHeld { heldMembers[node.liveness, default: 0] += 1 }
            }
            if let blocked = node.removal?.blocked {
                counts["blocked", default: 0] += 1
                if isHeld, blocked.code == .held { counts["held", default: 0] += 1 }
            }
            if state.membership(of: id) == .removed { return }
            for code in Set(node.problems.present.map(\.code)) {
                reported[code, default: 0] += 1
                if isHeld { heldReported[code, default: 0] += 1 }
            }
        }
    }

    /// - Parameters:
    ///   - status: the result of `muster status`.
    ///   - states: the states of the clusters in `status`.
    package init(status: ResultValue, _ states: [ClusterState]) {
        let known = Dictionary(
            states.map { ($0.id.text, $0) }, uniquingKeysWith: { first, _ in first })
        var now = Timestamp.zero
        if case .time(let moment)? = status["asOf"] { now = Timestamp(milliseconds: moment) }
        for value in status["clusters"]?.elements ?? [] {
            let name = value["cluster"].word
            if rows.count <= Self.clustersMax {
                rows.append(Row(name: rows.count < Self.clustersMax ? name : "(others)"))
            }
            rows[rows.count - 1].add(value, known[name], now: now)
        }
    }

    package func write(to page: inout MetricsPage) {
        page.add(
            "muster_cluster_health", .gauge,
            "0 well, 1 degraded, 2 troubled, 3 frozen, 4 lost, 5 unknown.",
            rows.map { .init(["cluster": $0.name], Double($0.health.number)) })
        writeProblems(
            "node_problems", \.reported, "Nodes whose agents report a problem", to: &page)
        writeProblems(
            "held_node_problems", \.heldReported, "Held nodes whose agents report a problem",
            to: &page)
        writeMembers("members", \.members, "Members by status.", to: &page)
        writeMembers("held_members", \.heldMembers, "Held members by status.", to: &page)
        writeLists(to: &page)
        let gauges: [(name: String, key: String, help: String)] = [
            ("groups", "groups", "Groups."),
            ("degraded_groups", "degraded", "Groups with too few voters."),
            ("changes", "changes", "Changes in progress."),
            ("stalled_changes", "stalled", "Stalled changes."),
            ("removals", "removals", "Pending removals."),
            ("blocked_removals", "blocked", "Pending removals that are blocked."),
            ("held_removals", "held", "Pending removals that a hold of their node blocks."),
            ("proposals", "proposals", "Proposals that wait for an approval."),
            ("moves", "moves", "Replicas that move to other nodes."),
            ("short_groups", "short", "Groups with fewer replicas than the policy wants."),
        ]
        for gauge in gauges {
            page.add(
                "muster_cluster_" + gauge.name, .gauge, gauge.help,
                rows.map { .init(["cluster": $0.name], $0.counts[gauge.key] ?? 0) })
        }
    }

    /// A Raft cluster has none of these series.
    private func writeLists(to page: inout MetricsPage) {
        func samples(_ value: (Row) -> Double?) -> [MetricsPage.Sample] {
            rows.compactMap { row in value(row).map { .init(["cluster": row.name], $0) } }
        }
        page.add(
            "muster_cluster_list_version", .gauge, "The version of a list of members.",
            samples { row in row.listVersion.map { Double($0.value) } })
        page.add(
            "muster_cluster_ready_members", .gauge, "Members of a list that may get traffic.",
            samples { $0.counts["ready"] })
        page.add(
            "muster_cluster_synced_members", .gauge, "Members of a list that have the data.",
            samples { $0.counts["synced"] })
    }

    private func writeProblems(
        _ name: String, _ counts: (Row) -> [NodeProblem.Code: Int], _ help: String,
        to page: inout MetricsPage
    ) {
        page.add(
            "muster_cluster_" + name, .gauge,
            help + ", by kind. Kinds without a node are omitted.",
            rows.flatMap { row in
                NodeProblem.Code.allCases.filter { counts(row)[$0] != nil }.map { code in
                    .init(
                        ["cluster": row.name, "problem": code.rawValue],
                        Double(counts(row)[code] ?? 0))
                }
            })
    }

    private func writeMembers(
        _ name: String, _ counts: (Row) -> [NodeState.Liveness: Int], _ help: String,
        to page: inout MetricsPage
    ) {
        page.add(
            "muster_cluster_" + name, .gauge, help,
            rows.flatMap { row in
                NodeState.Liveness.allCases.map { status in
                    .init(
                        ["cluster": row.name, "status": status.rawValue],
                        Double(counts(row)[status] ?? 0))
                }
            })
    }
}
