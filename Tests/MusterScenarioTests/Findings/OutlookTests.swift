import Foundation
import MusterModel
import MusterViews
import Testing

/// What `status` and `why` promise about a member that is down.
@Suite struct OutlookTests {
    private var scene = IncidentScene()

    private func summary(of node: String) throws -> String {
        let name = NodeID(unchecked: node)
        return try #require(NodeSummary(of: name, in: scene.world.state, findings: scene.findings))
            .sentence
    }

    @Test(arguments: [
        ("n1 n2 n3 n4", "listed", "tries to remove it"),
        ("n1 n2 n3", "open", "looks for a node to replace it"),
        ("n1 n2 n3", "listed", "will not replace it by itself"),
    ])
    mutating func `the finding and the summary make the same promise`(
        voters: String, admission: String, promise: String
    ) throws {
        try scene.play([
            "cluster \(voters) groups g1; policy join=\(admission); wait 10s; silence n3; wait 1m"
        ])
        #expect(scene.findings[0].headline.contains(promise), "\(scene.text)")
        #expect(try summary(of: "n3").contains(promise))
    }

    @Test mutating func `the summary of an outage names it, and promises no removal`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"), "silence n3", .majorityEnds,
            "wait 40s",
        ])
        let sentence = try summary(of: "n3")
        #expect(sentence.contains("no majority in g1 and g2") && !sentence.contains("remov"))
    }

    @Test(arguments: [("", true), ("request hold n4 for=1h", false), ("silence n3", false)])
    func `a story has the time of a removal only if nothing holds it back`(
        circumstance: String, isTold: Bool
    ) async throws {
        let script = """
            cluster n1 n2 n3 n4 groups g1
            policy join=listed
            wait 20s
            \(circumstance)
            silence n4
            wait 1m
            """
        let story = "\(try await ScriptedLog.result("why", "n4", after: script))"
        #expect(story.contains("n4 counted as down"))
        #expect(story.contains("was planned for") == isTold)
    }

    @Test mutating func `the example of the troubleshooting guide is a real finding`() throws {
        try scene.play([
            "cluster n1 n2 n3 groups g; policy join=listed; wait 10s; silence n3; wait 1m"
        ])
        let guide = URL(filePath: #filePath)
            .appending(path: "../../../../docs/raft/reference/findings.md").standardized
        let text = try String(contentsOf: guide, encoding: .utf8)
        let finding = scene.findings[0]
        let sentences = finding.lines.dropFirst().map { $0.dropFirst("detail: ".count) }
        let missing = ([finding.headline[...]] + sentences).filter { !text.contains("  \($0)\n") }
        #expect(missing == [], "\(finding.lines)")
    }
}
