import MusterAPI
import MusterCommandLine
import MusterHTTP
import Testing

@Suite struct FindingMetricsTests {
    private func finding(_ code: String, in cluster: String?) -> ResultValue {
        .object([
            "code": .text(code), "severity": .text("problem"), "cluster": cluster.map { .text($0) },
        ])
    }

    private func series(_ findings: [ResultValue], clusters: [String]) -> [Substring] {
        let rows = clusters.map { ResultValue.object(["cluster": .text($0)]) }
        var page = MetricsPage()
        FindingMetrics(status: .object(["clusters": .array(rows), "findings": .array(findings)]))
            .write(to: &page)
        return page.text.split(separator: "\n").filter { !$0.hasPrefix("#") }
    }

    @Test func `findings are counted by cluster and code, and those of the log have no cluster`() {
        let down = finding("memberDown", in: "c")
        #expect(
            series([down, down, finding("noManager", in: nil)], clusters: ["c"]) == [
                #"muster_findings{cluster="",code="noManager",severity="problem"} 1"#,
                #"muster_findings{cluster="c",code="memberDown",severity="problem"} 2"#,
            ])
    }

    @Test func `a symptom has the problem that its agent reports`() {
        let alarm = ResultValue.object([
            "code": .text("diskFull"), "severity": .text("outage"), "reported": .text("noSpace"),
        ])
        var page = MetricsPage()
        FindingMetrics(status: .object(["problems": .array([alarm])])).write(to: &page)
        #expect(
            page.text.contains(
                #"muster_symptoms{cluster="",code="diskFull",problem="noSpace",severity="outage"} 1"#
            ))
    }

    @Test func `the clusters above the limit share their series`() {
        let clusters = (0..<ClusterMetrics.clustersMax + 5).map { "c\($0)" }
        let all = series(clusters.map { finding("diskFull", in: $0) }, clusters: clusters)
        #expect(all.count == ClusterMetrics.clustersMax + 1)
        #expect(
            all.contains(
                #"muster_findings{cluster="(others)",code="diskFull",severity="problem"} 5"#))
    }
}
