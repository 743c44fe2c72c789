internal import MusterAllocator
import MusterCore
internal import MusterFindings
package import MusterHTTP
package import MusterModel
import MusterState
import MusterViews

/// The numbers of `muster placement`, for the clusters that place replicas. No series is about
/// one group, and the number of nodes with series is limited.
package struct PlacementMetrics {
    /// The maximum number of nodes with their own series, in all clusters together. A cluster that
    /// does not fit has series neither for its nodes nor for its zones.
    package static let nodesMax = 1000

    private var samples: [String: [MetricsPage.Sample]] = [:]

    private static let gauges: [(name: String, help: String)] = [
        ("problems", "Groups that are not as they should be and have no move, by kind."),
        ("queued_moves", "Moves that have not begun their copy."),
        ("crowded_zones", "Zones whose failure would stop a group."),
        ("zone_crowded_groups", "Groups that stop if the zone fails."),
        ("node_replicas", "Groups that want a replica on the node."),
        ("node_leaders", "Groups that the node leads."),
        ("node_coming", "Replicas that move to the node."),
        ("node_going", "Replicas that move away from the node."),
        (
            "node_failures",
            "Failures in a row of a node that gets no replicas or no leaderships, with the last reason."
        ),
        ("node_disk_used_ratio", "The used part of the node's disk, if its agent reports it."),
    ]

    package init(_ states: [ClusterState]) {
        var room = Self.nodesMax
        let placed = states.filter(\.isPlaced).sorted { $0.id < $1.id }
        for state in placed.prefix(ClusterMetrics.clustersMax) {
            let survey = PlacementSurvey(state, at: state.at)
            let (cluster, problems, zones) = (state.id.text, survey.problems, survey.zones)
            for kind in PlacementProblem.Kind.allCases {
                let count = problems.count { $0.kind == kind }
                add("problems", ["cluster": cluster, "kind": kind.rawValue], count)
            }
            add("queued_moves", ["cluster": cluster], survey.queued.count)
            add("crowded_zones", ["cluster": cluster], zones.count { $0.crowded > 0 })
            guard survey.placement.hosts.count <= room else { continue }
            room -= survey.placement.hosts.count
            for zone in zones {
                add("zone_crowded_groups", ["cluster": cluster, "zone": zone.zone], zone.crowded)
            }
            for (node, host) in survey.placement.hosts {
                let labels: KeyValuePairs = [
                    "cluster": cluster, "node": node.text, "zone": host.zone,
                ]
                add("node_replicas", labels, host.replicas)
                add("node_leaders", labels, host.leaderCount)
                add("node_coming", labels, survey.traffic[node]?.coming ?? 0)
                add("node_going", labels, survey.traffic[node]?.going ?? 0)
                if let space = host.disk?.space {
                    samples["node_disk_used_ratio", default: []].append(
                        .init(labels, Double(space.used) / Double(space.total)))
                }
            }
            for each in survey.avoided {
                let labels: KeyValuePairs = [
                    "cluster": cluster, "node": each.node.text, "kind": each.kind.rawValue,
                    "reason": each.reason,
                ]
                add("node_failures", labels, Int(each.distrust.count))
            }
        }
    }

    private mutating func add(_ name: String, _ labels: KeyValuePairs<String, String>, _ value: Int)
    {
        samples[name, default: []].append(.init(labels, Double(value)))
    }

    package func write(to page: inout MetricsPage) {
        for (name, help) in Self.gauges {
            page.add("muster_placement_" + name, .gauge, help, samples[name] ?? [])
        }
    }
}
