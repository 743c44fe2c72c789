internal import MusterCommandLine
internal import MusterModel

/// One line of a story.
package struct CausalLine: ResultObject {
    let at: Timestamp
    let sentence: String
    /// Oldest first.
    let decisions: [SequenceNumber]
    var refusal: Refusal.Code?

    /// What stands beside the sentence: `floor, decisions 124 to 131`.
    var label: String {
        guard let first = decisions.first, let last = decisions.last else { return "" }
        let numbers = first == last ? "decision \(first)" : "decisions \(first) to \(last)"
        return refusal.map { "\($0.rawValue), \(numbers)" } ?? numbers
    }

    package static let form = ResultForm<CausalLine>([
        .init("at", "when it happened; for a wait, when it began") { $0.at },
        .init("sentence", "what happened") { $0.sentence },
        .init("decisions", "the numbers of the decisions that record it") { $0.decisions },
        .init("refusal", "the code of the reason in the sentence; absent: none") { $0.refusal },
    ])
}
