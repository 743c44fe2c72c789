import Foundation
import Testing

/// `members`, `log` and `why` name the source of the event behind a change.
@Suite(.timeLimit(.minutes(30)))
struct ClaimedSourceTests {
    private func event(_ kind: String, _ node: String, from source: String, _ more: String = "")
        -> String
    {
        Scene.lifecycle(kind, node, more).replacing("/test", with: source)
    }

    @Test func `a removal by a timer has the source of the nodeDown before it`() async throws {
        try await Scene.with(.file) { scene in
            try await scene.prepare("topics", "create", "--partitions", "1")
            try await scene.running("--allow-short-removal-delay") {
                try await scene.prepare(
                    "configure", "--cluster", "orders", "--membership", "events", "--sync", "none",
                    "--liveness", "events", "--removal-delay", "1s", "--lease", "1s",
                    "--heartbeat-interval", "200ms", "--timeout", "10m")
                try await scene.publish(
                    (1...5).map {
                        event("nodeUp", "n\($0)", from: "/web\($0)", #","address":"h\#($0):80""#)
                    }
                        + [
                            event("nodeLeaving", "n3", from: "/deploy"),
                            event("nodeDown", "n2", from: "/probe"),
                        ])
                try await scene.prepare("wait", "--for", "node/n2=removed", "--timeout", "10m")
                try await scene.prepare("remove", "n4", "--as", "ann", "--timeout", "10m")
            }
            let periods = try await scene.periods
            #expect(periods.map { $0["claimedSource"] } == (1...5).map { "/web\($0)" })
            #expect(
                periods.map { $0["endClaimedSource"] } == [
                    nil, "/probe", "/deploy", "/muster/cli", nil,
                ])
            #expect(periods.map { $0["address"] } == (1...5).map { "h\($0):80" })
            #expect(periods.map { $0["version"] } == ["1", "2", "3", "4", "5"])
            #expect(periods.map { $0["endVersion"] } == [nil, "7", "6", "8", nil])

            let csv = try await scene.muster("members", "--since", "1h", "-o", "csv").out
            #expect(csv.contains(",address,version,endVersion,claimedSource,endClaimedSource\r\n"))
            #expect(csv.contains(",h2:80,2,7,/web2,/probe\r\n"), "\(csv)")
            let changes = try await scene.muster("log", "--membership", "--node", "n2").out
            #expect(
                changes.contains("CLAIMED SOURCE") && changes.contains(/membershipEnded .*\/probe/),
                "\(changes)")
            #expect(try await scene.muster("log", "--node", "n2").out.contains("/probe"))
            let story = try await scene.muster("why", "n2").out
            #expect(story.contains(/claimed, not proved.*\/probe/), "\(story)")
            #expect(
                try await scene.muster("why", "n2", "--all").out.contains(
                    "/probe (claimed, not proved)"))
        }
    }
}
