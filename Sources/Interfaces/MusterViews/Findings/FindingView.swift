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

    private var mayBeOlder: Bool { cause.since == nil && cause.firstSighting != nil }

    private var isConfirmedOutage: Bool { cause.code == .nodesSilent && finding.severity == .loss }

    private var detail: String? {
        let parts = [
            finding.cause.wording.detail,
            isConfirmedOutage
                ? "reports of the servers show that this is a real outage, and not only a silence of the agents"
                : nil,
            mayBeOlder ? "it may have begun before the time below" : nil,
        ]
        .compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    private var problems: [Problem] { [finding.cause] + finding.effects }

    /// The sentence of an inferred cause sums up the symptoms from which it was inferred. Likewise, a group
    /// with too few voters is fragile, and one without a majority is not changed.
    private var effects: [Problem] {
        var summedUp: [FindingCode] = cause.isInferred ? [.memberDown, .networkPartition] : []
        if problems.contains(where: { $0.symptom.code == .tooFewVoters }) {
            summedUp.append(.fragileGroup)
        }
        if isConfirmedOutage { summedUp.append(.removalsSuspended) }
        return finding.effects.filter { !summedUp.contains($0.symptom.code) }
    }

    /// The steps against the cause, and then the other ways out of its effects.
    private var remedies: [Remedy] {
        let ownNodes = Set(nodes)
        // Other nodes with the same restored data are accepted together with the first one.
        let effects = finding.effects.filter {
            ($0.weight == .trouble || $0.symptom.code == .tooFewVoters && cause.advice.isEmpty)
                && !($0.symptom.code == .foreignData && !cause.advice.isEmpty)
        }
        var ofEffects = effects.flatMap { effect in
            // A forced recovery can lose writes, so the return of the other voters has to stand before it.
            let needsOtherNodes = effect.isLoss && !ownNodes.isSuperset(of: effect.symptom.nodes)
            // An agent does not know that its node has the wrong data, so its advice may contradict that of the cause.
            let isOverruled =
                effect.symptom.reportedProblem != nil
                && [.lastCopyMissing, .foreignData].contains(cause.code)
            return effect.wording.steps.filter {
                (needsOtherNodes || !$0.isGuess) && (!isOverruled || $0.command != nil)
            }
        }
        switch cause.condition {
        case .node(let node, .down): ofEffects = ofEffects.map { $0.unlessReturning(node) }
        // The other servers would end again if they were started first.
        case .node(_, .hasDisplacedMajority): ofEffects = []
        default: break
        }
        // A lost majority repeats the report of each missing voter as a step.
        var seen = Set(problems.map(\.sentence))
        let steps = (finding.cause.wording.steps + ofEffects).filter {
            seen.insert($0.command ?? $0.instruction).inserted
        }
        return steps.sorted { $0.rank < $1.rank }
    }

    private var risk: String? {
        switch finding.severity {
        case .loss: FindingCode.majorityLost.guide.risk
        case .writesRefused:
            "clients cannot write until the engine has space again and its alarm has ended"
        case .trouble, .planned: finding.cause.wording.risk ?? cause.code.guide.risk
        case .notice: Self.codesOfNotices.contains(cause.code) ? cause.code.guide.risk : nil
        }
    }

    /// The guides of other codes describe the risk of a problem, which a notice does not have.
    private static let codesOfNotices: [FindingCode] = [
        .held, .paused, .approvalWaits, .groupGone, .nodeAvoided, .nodeOutside, .tooFewVoters,
        .fragileGroup, .noServer,
    ]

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
            $0.mayBeOlder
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
