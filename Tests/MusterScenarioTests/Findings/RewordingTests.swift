import MusterFindings
import MusterModel
import MusterViews
import Testing

/// The words of a problem with a kind change neither a decision nor the code of a finding.
struct RewordingTests {
    private typealias Wording = @Sendable (_ original: String) -> String

    /// The second one has the phrases and names that count in a sentence without a kind.
    private static let rewordings: [Wording] = [
        { String($0.reversed()) },
        { "n9 startMember n2, and the broker does not run, " + $0 },
    ]

    private static let group = GroupID(unchecked: "g1")

    private static func incident(_ name: String, _ word: Wording) -> [IncidentStep] {
        let stop = NodeProblem(.serverDown, kind: "serverAbsent", word("it does not run"))
        return switch name {
        case "a more exact report":
            [
                "server n2 off",
                .report(
                    stop,
                    NodeProblem(
                        .serverDown, kind: "serverAbsent.peerPortClosed",
                        word("it does not run, and its port is closed")), on: "n2"),
            ]
        case "a warning about a member without an agent":
            [
                "ghost n9",
                .report(
                    NodeProblem(
                        .other, kind: "memberNeverStarted", about: ["n9"], group: group,
                        word("n9 was added, but never started")), on: "n1"),
            ]
        case "a warning about something else":
            [
                "ghost n9",
                .report(
                    NodeProblem(
                        .other, kind: "bindingInvalid", about: ["key"], group: group,
                        word("a key is not valid")), on: "n1"),
            ]
        default: ["server n2 off; server n3 off", .report(stop, on: "n2", "n3")]
        }
    }

    /// The codes of the findings with those of their effects, and how far the journal has come.
    private func outcome(of name: String, _ word: Wording) throws -> [String] {
        var scene = IncidentScene()
        try scene.play(
            ["\(IncidentScene.threeVoters)"] + Self.incident(name, word) + ["wait 2m"])
        let findings = scene.findings.map { finding in
            finding.codeAndNodes + ": "
                + finding.symptoms.map(\.code.rawValue).joined(separator: " ")
        }
        return findings + ["\(scene.world.state.head.sequence) decisions"]
    }

    @Test(arguments: [
        ("a more exact report", "serverDown n2:"),
        ("a warning about a member without an agent", "agentSilent n9: agentSilent serverDown"),
        ("a warning about something else", "nodeWarning n1:"),
        ("two stopped servers", "serverDown n2 n3:"),
    ])
    func `other words lead to the same outcome`(_ name: String, _ finding: String) throws {
        let original = try outcome(of: name) { $0 }
        #expect(original.contains { $0.hasPrefix(finding) }, "\(original)")
        for rewording in Self.rewordings {
            #expect(try outcome(of: name, rewording) == original)
        }
    }
}
