import MusterBacktest
import MusterCommandLine
import MusterManager
import MusterModel
import MusterVerdicts
import MusterViews

struct BacktestView: ResultObject {
    let recording: Backtest.Recording
    let report: BacktestReport
    let policy: Policy
    let otherPolicy: Policy
    let to: Timestamp
    /// The number of inputs, of stored signs of life, and of those inferred from the journal.
    let counts: (inputs: UInt64, heard: UInt64, made: UInt64)
    let inputsFrom: Timestamp?
    let heardFrom: Timestamp?
    let wrongWithin: Duration

    static let form = ResultForm<BacktestView>([
        .init("cluster", "the cluster's name") { $0.recording.state.id },
        .listVersion {
            $0.policy.membership == .events ? $0.recording.state.membershipVersion : nil
        },
        .init("from", "the start of the test") { $0.recording.from },
        .init("to", "the end of the test") { $0.to },
        .init("inputs", "number of facts and requests", title: "inputs") {
            $0.counts.inputs
        },
        .init("heard", "stored heartbeats and observations", title: "stored evidence") {
            $0.counts.heard
        },
        .init("assumed", "heartbeats inferred from the journal", title: "inferred heartbeats") {
            $0.counts.made
        },
        .init("differences", "number of removals, promotions and freezes that differ") {
            $0.report.comparisons.count(where: \.differs)
        },
        .init("firstDifference", "the time of the first difference") {
            $0.report.firstDifference
        },
        .init("notes", "the limits of this back-test", .lines) { $0.notes },
        .init(
            "policy", "the differences of the policies",
            .table("policy", empty: "the policies are the same")
        ) { PolicyMembers.changes(from: $0.policy, to: $0.otherPolicy) },
        .init(
            "removals", "the removals of silent nodes, oldest first",
            .table("removals", empty: "no removals of silent nodes")
        ) { $0.report.removals.map(ComparedRemoval.init) },
        .init(
            "promotions", "the promotions, oldest first",
            .table("promotions", empty: "no promotions")
        ) {
            $0.report.promotions.map(ComparedPromotion.init)
        }.onlyForRaft,
        .init(
            "freezes", "the periods without removals, oldest first",
            .table("freezes", empty: "no freezes")
        ) { $0.report.freezes.map(ComparedFreeze.init) },
        .init(
            "spares", "the lowest number of healthy voters that could fail, for each group",
            .table("lowest number of spare voters", empty: "no groups")
        ) { view in
            let (recorded, other) = (view.report.recordedSpares, view.report.otherSpares)
            return Set(recorded.keys + other.keys).sorted().map {
                ComparedSpare(group: $0, recorded: recorded[$0], other: other[$0])
            }
        }.onlyForRaft,
    ])

    /// The limits of the result.
    private var notes: [String] {
        var notes: [String] = []
        if let heardFrom, counts.made > 0 {
            let kept =
                heardFrom > to
                ? "No heartbeats are stored. The status "
                : "Heartbeats are stored from \(Messages.moment(heardFrom)) on. Earlier status "
            let assumption =
                " The test assumes that leaders had no contact with silent nodes, unless a decision shows the contrary."
            notes.append(
                kept + "follows from the journal."
                    + (policy.membership == .events ? "" : assumption))
        }
        if let inputsFrom {
            let kept =
                inputsFrom > to
                ? "No inputs are stored. Only"
                : "Inputs are stored from \(Messages.moment(inputsFrom)) on. Before, only"
            notes.append(kept + " inputs with a decision of their own are known.")
        }
        if let first = report.firstDifference {
            notes.append(
                "The policies first differ at \(Messages.moment(first)). The results after this "
                    + "time show what the tested policy decides about the recorded events, not "
                    + "what would have happened.")
        }
        if let names = Self.names(report.missing) {
            notes.append(
                "With the recorded policy, the test does not reproduce \(names) in the journal, "
                    + "because the recorded data is incomplete.")
        }
        if let names = Self.names(report.added) {
            notes.append(
                "With the recorded policy, the test adds \(names), which the journal does not "
                    + "contain, because the recorded data is incomplete.")
        }
        let isOpen = report.comparisons.contains {
            $0.recordedJudgement == .unknown || $0.otherJudgement == .unknown
        }
        if isOpen {
            notes.append(
                "The judgement of a removal is unknown if the recording ends less than "
                    + "\(Messages.length(wrongWithin)) after it.")
        }
        return notes
    }

    /// The decisions as a part of a sentence; nil if there are none.
    private static func names(_ decisions: [AutomaticDecision]) -> String? {
        func names(
            _ kind: AutomaticDecision.Kind, _ what: String, _ name: (AutomaticDecision) -> String
        ) -> String? {
            var seen: Set<String> = []
            let names = decisions.filter { $0.kind == kind }.map(name).filter {
                seen.insert($0).inserted
            }
            return names.isEmpty ? nil : "the \(what) of " + names.joined(separator: " ")
        }
        let parts = [
            names(.removal, "removal", \.node), names(.promotion, "promotion", \.node),
            names(.freeze, "freeze") { Messages.moment($0.began) },
        ].compactMap { $0 }
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }
}

extension AutomaticDecision {
    /// The node of a removal or promotion.
    fileprivate var node: String { nodes.first?.text ?? "" }
}

private struct ComparedRemoval: ResultObject {
    let comparison: BacktestReport.Comparison

    private static let tones: [String: Tone] = ["wrong": .bad, "right": .good]

    static let form = ResultForm<ComparedRemoval>([
        .init("node", "the removed node") { $0.comparison.decision?.node ?? "" },
        .init("recorded", "the time of the removal with the recorded policy") {
            $0.comparison.recorded?.began
        },
        .init("recordedWas", "whether this removal was right", title: "judgement", tones: tones) {
            $0.comparison.recordedJudgement
        },
        .init("other", "the time of the removal with the tested policy") {
            $0.comparison.other?.began
        },
        .init("otherWas", "whether this removal was right", title: "judgement", tones: tones) {
            $0.comparison.otherJudgement
        },
        .init("heardAgain", "the time of the node's return") { $0.comparison.heardAgain },
        .init("verdict", "the comparison of the policies") { $0.comparison.verdict },
        .init("journal", "the time of the removal according to the journal", .wide) {
            $0.comparison.journal?.began
        },
        .init("store", "the identity of the node's disk", .wide, title: "disk") {
            "\($0.comparison.decision?.store ?? .unknown)"
        },
    ])
}

private struct ComparedPromotion: ResultObject {
    let comparison: BacktestReport.Comparison

    static let form = ResultForm<ComparedPromotion>([
        .init("node", "the promoted node") { $0.comparison.decision?.node ?? "" },
        .init("group", "the group of the promotion") { $0.comparison.decision?.group?.text ?? "" },
        .init("recorded", "the time of the promotion with the recorded policy") {
            $0.comparison.recorded?.began
        },
        .init("other", "the time of the promotion with the tested policy") {
            $0.comparison.other?.began
        },
        .init("verdict", "the comparison of the policies") { $0.comparison.verdict },
        .init("journal", "the time of the promotion according to the journal", .wide) {
            $0.comparison.journal?.began
        },
    ])
}

private struct ComparedFreeze: ResultObject {
    let comparison: BacktestReport.Comparison

    static let form = ResultForm<ComparedFreeze>([
        .init("silent", "the silent nodes") { $0.comparison.decision?.nodes ?? [] },
        .init("recorded", "the start with the recorded policy") {
            $0.comparison.recorded?.began
        },
        .init("recordedEnd", "the end of this freeze", title: "until") {
            $0.comparison.recorded?.ended
        },
        .init("other", "the start with the tested policy") { $0.comparison.other?.began },
        .init("otherEnd", "the end of this freeze", title: "until") { $0.comparison.other?.ended },
        .init("verdict", "the comparison of the policies") { $0.comparison.verdict },
        .init("journal", "the start according to the journal", .wide) {
            $0.comparison.journal?.began
        },
    ])
}

private struct ComparedSpare: ResultObject {
    let group: GroupID
    let recorded: PolicyOutcome.Spare?
    let other: PolicyOutcome.Spare?

    static let form = ResultForm<ComparedSpare>([
        .init("group", "the group's name") { $0.group },
        .init("recorded", "the lowest number with the recorded policy") { $0.recorded?.spare },
        .init("recordedAt", "the time of that minimum", title: "at") { $0.recorded?.at },
        .init("other", "the lowest number with the tested policy") { $0.other?.spare },
        .init("otherAt", "the time of that minimum", title: "at") { $0.other?.at },
    ])
}

extension BacktestReport.Difference: ResultConvertible {}
extension BacktestReport.Judgement: ResultConvertible {}
