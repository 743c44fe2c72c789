import MusterAPI
import MusterCommandLine
import MusterHTTP
import MusterModel
import Testing

/// The time series of clusters.
@Suite
struct ClusterMetricsTests {
    private func page(clusters count: Int) -> [Substring] {
        let clusters = (0..<count).map { number -> ResultValue in
            .object(["cluster": .text("c\(number)"), "health": .text("well"), "groups": .number(2)])
        }
        var page = MetricsPage()
        ClusterMetrics(status: .object(["clusters": .array(clusters)]), []).write(to: &page)
        return page.text.split(separator: "\n")
    }

    @Test(arguments: [(500, true), (1500, false)] as [(Int64, Bool)])
    func `a held node has its own series until the hold ends`(now: Int64, isHeld: Bool) throws {
        var state = ClusterState(id: try ClusterID("c"), genesis: .zero)
        let (id, until) = (try NodeID("n1"), Timestamp(milliseconds: 1000))
        let disk = Identifier(high: 0, low: 1)
        let up = NodeUp(
            identity: NodeIdentity(node: id, store: disk, start: Incarnation(1)), boot: disk,
            role: .voter, blank: false, engine: nil, address: "", zone: "", groupsVersion: 1,
            groups: [])
        var node = NodeState(up, at: .zero)
        node.problems = [NodeProblem(untyped: .serverDown, "no answer")]
        node.ordinaryHolds[nil] = Claim(
            since: .zero, until: until, principal: try Principal("lia"), reason: "")
        state.nodes[id] = node
        let row = ResultValue.object(["cluster": .text("c"), "health": .text("well")])
        var page = MetricsPage()
        ClusterMetrics(status: .object(["asOf": .time(now), "clusters": .array([row])]), [state])
            .write(to: &page)
        let series = #"node_problems{cluster="c",problem="serverDown"} 1"#
        #expect(page.text.contains("muster_cluster_" + series))
        #expect(page.text.contains("muster_cluster_held_" + series) == isHeld)
    }

    @Test func `all clusters above the limit share one series with their sum`() {
        let limit = ClusterMetrics.clustersMax
        let few = page(clusters: limit)
        #expect(few.contains("muster_cluster_groups{cluster=\"c\(limit - 1)\"} 2"))
        #expect(!few.contains { $0.contains("(others)") })
        let many = page(clusters: limit + 500)
        #expect(many.contains("muster_cluster_groups{cluster=\"(others)\"} 1000"))
        #expect(many.count == page(clusters: limit + 1).count)
    }
}
