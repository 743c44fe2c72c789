import MusterFindings
import MusterModel
import MusterViews
import Testing

/// Which node a finding blames when two things are wrong at once.
@Suite struct BlameTests {
    private var scene = IncidentScene()
    private let group = GroupID(unchecked: "g1")

    @Test mutating func `each stopped voter of a lost majority is an outage`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"), "silence n3; wait 40s",
        ])
        #expect(scene.problems == ["memberDown n3", "serverDown n2"])
        #expect(scene.findings.prefix(2).allSatisfy { $0.severity == .outage })
        #expect(isConcerned(.node(NodeID(unchecked: "n1"))))
    }

    @Test mutating func `a forced recovery is the last step`() throws {
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n2"), .stopServer(of: "n3"),
            "wait 20s; silence n2 n3; wait 40s",
        ])
        #expect(scene.findings[0].lines.last?.contains("last resort") == true, "\(scene.text)")
    }

    @Test mutating func `an alarm of a group belongs to the story of that group`() throws {
        let alarm = NodeProblem(.noSpace, group: group, "the quota is used up")
        try scene.play(["\(IncidentScene.threeVoters)", .report(alarm, on: "n1", "n2", "n3")])
        #expect(isConcerned(.group(group)))
    }

    @Test mutating func `a server that returns without its agent is no outage`() throws {
        let hang = NodeProblem(.serverSilent, "it does not answer", advice: "restart it")
        try scene.play([
            "\(IncidentScene.threeVoters)", .stopServer(of: "n3"), "wait 20s",
            .report(hang, on: "n2"),
        ])
        #expect(
            scene.text.contains("leave it running") && !scene.text.contains("; restart it"),
            "\(scene.text)")

        try scene.play(["silence n2; contact n2; wait 40s"])
        #expect(scene.problems == ["agentSilent n2", "serverDown n3"])
        #expect(
            scene.findings.allSatisfy { $0.severity != .outage }
                && !scene.text.contains("does not answer"))
    }

    private func isConcerned(_ subject: CausalStory.Subject) -> Bool {
        scene.findings.contains { subject.isConcerned(by: $0, in: scene.world.state) }
    }
}
