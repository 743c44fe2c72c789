import Foundation
import MusterTesting
import Testing

/// What agents report as wrong with their nodes, in every command that shows a node.
@Suite(.timeLimit(.minutes(30)))
struct NodeProblemTests {
    private static let advice = "start etcd"
    private static let text = "no etcd answers at http://10.0.0.2:2379"

    private func report(_ problems: String) -> String {
        Scene.event(
            "groupObserved",
            #"{"cluster":"orders",\#(Scene.identity(2)),"groups":[],"problems":[\#(problems)]}"#)
    }

    @Test func `a problem of a node is in each command about the node until it ends`() async throws
    {
        try await Scene.withManager { scene in
            let down =
                #"{"code":"serverDown","group":"g1","text":"\#(Self.text)","advice":"\#(Self.advice)"}"#
            try await scene.publish([report(down)])
            try await eventually("the problem is known") {
                try await scene.muster("status").out.contains(Self.text)
            }
            let status = try await scene.muster("status")
            #expect(status.status == 3 && status.out.contains("muster remove n2"), "\(status.out)")
            let summary = try await scene.muster("clusters", "-o", "json").json()["clusters"]
            let counts = (summary as? [[String: Any]])?.first
            #expect(counts?["up"] as? Int == 3 && counts?["serversDown"] as? Int == 1)
            let nodes = try await scene.muster("nodes").out
            #expect(nodes.contains(#/n2 +member +server down .* serverDown/#), "\(nodes)")
            let sentence = "\(Self.text); \(Self.advice)"
            let page = try await scene.muster("node", "n2").out
            #expect(page.contains(sentence), "\(page)")
            let why = try await scene.muster("why", "n2").out
            let answer = why.split(separator: "\n").first ?? ""
            #expect(answer.contains(Self.text) && why.contains(Self.advice), "\(why)")
            let log = try await scene.muster("log", "--event", "nodeProblemsChanged").out
            #expect(log.contains("n2 reports: \(sentence)"), "\(log)")
            try await scene.publish([report("")])
            try await eventually("the problem is over") {
                try await scene.muster("status").status == 0
            }
            #expect(!(try await scene.muster("nodes").out.contains("serverDown")))
        }
    }

    @Test func `a cluster without a node that is up is not well`() async throws {
        try await Scene.with { scene in
            try await scene.muster("topics", "create", "--partitions", "1")
            try await scene.running {
                // A node without groups is no member, so nothing is missing.
                let up =
                    #"{"cluster":"orders",\#(Scene.identity(1)),"boot":"\#(Scene.stores[0])","#
                    + #""role":"voter","blank":true,"groupsVersion":"1","groups":[]}"#
                try await scene.publish([Scene.event("nodeUp", up)])
                try await eventually("the silence is noticed") {
                    let json = try await scene.muster("status", "-o", "json").json()
                    let cluster = (json["clusters"] as? [[String: Any]])?.first
                    return cluster?["health"] as? String == "unknown"
                }
                let status = try await scene.muster("status")
                #expect(status.status == 3 && status.out.contains("no node is up"), "\(status.out)")
            }
        }
    }
}
