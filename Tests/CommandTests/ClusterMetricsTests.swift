import MusterAPI
import MusterCommandLine
import MusterHTTP
import Testing

/// The number of time series in the metrics of many clusters.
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
