internal import MusterCommandLine
package import MusterFindings
package import MusterModel

/// A finding as people and programs see it.
package struct FindingView: ResultObject {
    /// How serious a finding is.
    package enum Severity: String, CaseIterable, ResultConvertible {
        case outage, problem, notice

        init(_ severity: Symptom.Severity) {
            switch severity {
            case .loss, .writesRefused: self = .outage
            case .trouble: self = .problem
            case .planned, .notice: self = .notice
            }
        }
    }

    private let finding: Finding<Problem>
    private let outline: FindingOutline

    private init(_ finding: Finding<Problem>) {
        self.finding = finding
        outline = FindingOutline(of: finding, by: \.symptom)
    }

    /// The worst comes first.
    package static func all(among problems: [Problem]) -> [FindingView] {
        Finding.all(among: problems, by: \.symptom).map(FindingView.init)
    }

    /// The symptom from which the others follow.
    package var cause: Symptom { finding.cause.symptom }
    /// The nodes on which the cause lies.
    package var nodes: [NodeID] { finding.nodes }
    /// The cause and its effects.
    package var symptoms: [Symptom] { problems.map(\.symptom) }

    package var severity: Severity { Severity(finding.severity) }

    /// What is the matter, without its effects.
    package var headline: String { finding.cause.wording.cause }
    /// What is the matter and what to do, on one line.
    package var sentence: String { Wording(headline, remedies).sentence }

    /// The finding at the end of a story.
    package var lines: [String] {
        var lines = ["now:    \(headline)  [\(cause.code.rawValue)]"]
        if let detail = finding.cause.wording.detail { lines.append("detail: \(detail)") }
        lines += effects.map { "effect: \($0.wording.cause)" }
        if let risk { lines.append("risk:   \(risk)") }
        return lines + remedies.map { "to do:  \($0.instruction)" }
    }

    /// What to do, the best first.
    package var instructions: [String] { remedies.map(\.instruction) }

    private var detail: String? {
        let parts = [
            finding.cause.wording.detail,
            outline.isConfirmedOutage
                ? "reports of the servers show that this is a real outage, and not only a silence of the agents"
                : nil,
            outline.mayBeOlder ? "the problem may have begun before Muster first saw it" : nil,
        ]
        .compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    private var problems: [Problem] { [finding.cause] + finding.effects }

    private var effects: [Problem] { finding.effects.filter { outline.lists($0.symptom) } }

    /// The steps against the cause, and then the other ways out of its effects.
    private var remedies: [Remedy] {
        // A lost majority repeats the report of each missing voter as a step.
        var seen = Set(problems.map(\.sentence))
        let steps = (finding.cause.wording.steps + finding.effects.flatMap(remedies)).filter {
            seen.insert($0.command ?? $0.instruction).inserted
        }
        return steps.sorted { $0.rank < $1.rank }
    }

    private func remedies(of effect: Problem) -> [Remedy] {
        guard let choice = outline.steps(of: effect.symptom) else { return [] }
        let steps = effect.wording.steps.filter {
            (choice.includesGuesses || !$0.isGuess)
                && (choice.includesHandwork || $0.command != nil)
        }
        guard let node = choice.absentNode else { return steps }
        return steps.map { $0.unlessReturning(node) }
    }

    private var risk: String? {
        switch outline.risk {
        case .majorityLost: FindingCode.majorityLost.guide.risk
        case .majoritySilent:
            "clients cannot write, unless the silent voters work without Muster hearing them"
        case .writesRefused:
            "clients cannot write until the alarm of the engine has ended"
        // The number of voters does not show that a group works now.
        case .noSpareVoter(let groups) where !symptoms.contains { $0.code == .voterUnhealthy }:
            "\(Messages.names(groups)) would not survive the failure of one more voter"
        case .noSpareVoter(let groups):
            "\(Messages.names(groups)) still \(groups.count == 1 ? "accepts" : "accept") writes, but would not survive one more failure"
        case .ofCause: finding.cause.wording.risk ?? cause.code.guide.risk
        case .nothing: nil
        }
    }

    /// The last line of a finding in a terminal.
    private var label: String {
        let rules = Set(symptoms.compactMap(\.refusal?.code.rawValue)).sorted().joined(
            separator: ", ")
        return cause.code.rawValue + (cause.cluster.map { " in cluster \($0.text)" } ?? "")
            + (rules.isEmpty ? "" : " (\(rules))")
    }

    package static let form = ResultForm<FindingView>([
        .init("code", "its kind; `muster help CODE` explains it", .hidden) { $0.cause.code },
        .init(
            "severity", "outage: clients cannot write; notice: nothing has to be done", .hidden
        ) { $0.severity },
        .init("cluster", "the affected cluster; absent: the whole log", .hidden) {
            $0.cause.cluster
        },
        .init("nodes", "the nodes on which the cause lies", .hidden) { $0.nodes },
        .init("groups", "the affected groups", .hidden) {
            Set($0.symptoms.flatMap(\.groups)).sorted()
        },
        .init("cause", "what is the matter") { $0.headline },
        .init("detail", "more about the cause; absent: nothing") { $0.detail },
        .init("since", "when it began; absent: that is not recorded") {
            $0.cause.since ?? $0.cause.firstSighting
        },
        .init("mayBeOlder", "whether `since` is only the earliest sign that was read", .hidden) {
            $0.outline.mayBeOlder
        },
        .init("effects", "what follows from it, the worst first", title: "effect", path: "sentence")
        {
            $0.effects.map(Effect.init)
        },
        .init("risk", "what is at risk; absent for some notices") { $0.risk },
        .init("actions", "what to do, the best first", title: "to do", path: "sentence") {
            $0.remedies
        },
        .init(
            "label", "the code, the cluster and the rules that block work, for people",
            title: "code"
        ) { $0.label },
    ])

    private struct Effect: ResultObject {
        let problem: Problem

        static let form = ResultForm<Effect>([
            .init("code", "its kind") { $0.problem.symptom.code },
            .init("sentence", "its description") { $0.problem.wording.cause },
            .init("refusal", "the rule that blocks work; absent: none") {
                $0.problem.symptom.refusal?.code
            },
        ])
    }
}
