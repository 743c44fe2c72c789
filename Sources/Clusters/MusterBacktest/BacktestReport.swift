package import MusterModel

/// The decisions under two policies, side by side.
package struct BacktestReport: Sendable {
    /// How one thing differs.
    package enum Difference: String, CaseIterable, Sendable {
        case same
        case earlier
        case later
        /// Only the recorded policy leads to it.
        case onlyRecorded
        case onlyOther
        /// The journal has it, and neither policy decides it again: too little was recorded.
        case onlyJournal
    }

    /// Whether a removal was right, as far as the recording shows.
    package enum Judgement: String, CaseIterable, Sendable {
        case right
        /// The node was heard again within the given time.
        case wrong
        /// The recording ends too early to tell.
        case unknown
    }

    /// One decision under both policies. At least one of them, or the journal, has it.
    package struct Comparison: Sendable {
        /// The decision in the journal; nil if there is none.
        package var journal: AutomaticDecision?
        package var recorded: AutomaticDecision?
        package var other: AutomaticDecision?
        package var verdict: Difference
        /// Whether the removal was right. Nil for other decisions.
        package var recordedJudgement: Judgement?
        package var otherJudgement: Judgement?
        /// When the node was first heard after the earlier removal.
        package var heardAgain: Timestamp?

        /// The decision of the first that has it.
        package var decision: AutomaticDecision? { recorded ?? other ?? journal }

        /// Whether the two policies decide it otherwise.
        package var differs: Bool { verdict != .same && verdict != .onlyJournal }

        /// When it began under the first of the policies.
        var began: Timestamp {
            [recorded?.began, other?.began].compactMap { $0 }.min() ?? journal?.began ?? .zero
        }
    }

    /// In the order of time.
    package private(set) var comparisons: [Comparison] = []
    package let recordedSpares: SortedMap<GroupID, PolicyOutcome.Spare>
    package let otherSpares: SortedMap<GroupID, PolicyOutcome.Spare>

    package var removals: [Comparison] { comparisons.filter { $0.decision?.kind == .removal } }
    package var promotions: [Comparison] { comparisons.filter { $0.decision?.kind == .promotion } }
    package var freezes: [Comparison] { comparisons.filter { $0.decision?.kind == .freeze } }

    /// The time of the first difference; nil if there is none.
    package var firstDifference: Timestamp? { comparisons.first(where: \.differs)?.began }

    /// Decisions in the journal that the replay with the recorded policy does not make.
    package var missing: [AutomaticDecision] {
        comparisons.filter { $0.recorded == nil }.compactMap(\.journal)
    }

    /// Decisions of the replay with the recorded policy that are not in the journal.
    package var added: [AutomaticDecision] {
        comparisons.filter { $0.journal == nil }.compactMap(\.recorded)
    }

    init(
        journal: PolicyOutcome, recorded: PolicyOutcome, other: PolicyOutcome, to: Timestamp,
        until: Timestamp, wrongWithin: Duration, tolerance: Duration,
        signs: [NodeIdentity: [Timestamp]]
    ) {
        recordedSpares = recorded.spares
        otherSpares = other.spares
        comparisons = Self.compare(journal, recorded, other, to: to, tolerance)
        for index in comparisons.indices where comparisons[index].decision?.kind == .removal {
            comparisons[index].judge(until: until, wrongWithin: wrongWithin, signs: signs)
        }
    }

    /// Matches the decisions of both policies, in the order of time.
    private static func compare(
        _ journal: PolicyOutcome, _ recorded: PolicyOutcome, _ other: PolicyOutcome, to: Timestamp,
        _ tolerance: Duration
    ) -> [Comparison] {
        var journal = journal.decisions.filter { $0.began <= to }
        var other = other.decisions.filter { $0.began <= to }
        // If there are several, the nearest in time.
        func take(_ value: AutomaticDecision, _ list: inout [AutomaticDecision])
            -> AutomaticDecision?
        {
            func distance(_ index: Int) -> Duration {
                let apart = list[index].began - value.began
                return max(apart, .zero - apart)
            }
            let best = list.indices.filter { value.isLike(list[$0], until: to) }
                .min { distance($0) < distance($1) }
            return best.map { list.remove(at: $0) }
        }
        var result: [Comparison] = []
        for value in recorded.decisions where value.began <= to {
            let match = take(value, &other)
            let distance = match.map { $0.began - value.began } ?? .zero
            let verdict: Difference =
                match == nil
                ? .onlyRecorded
                : distance > tolerance ? .later : distance < .zero - tolerance ? .earlier : .same
            result.append(
                Comparison(
                    journal: take(value, &journal), recorded: value, other: match,
                    verdict: verdict))
        }
        for value in other {
            result.append(
                Comparison(journal: take(value, &journal), other: value, verdict: .onlyOther))
        }
        result += journal.map { Comparison(journal: $0, verdict: .onlyJournal) }
        return result.sorted { $0.began < $1.began }
    }
}

extension BacktestReport.Comparison {
    /// Finds out whether a removal was right.
    fileprivate mutating func judge(
        until: Timestamp, wrongWithin: Duration, signs: [NodeIdentity: [Timestamp]]
    ) {
        let signs = decision?.subject.flatMap { signs[$0] } ?? []
        func judgement(_ removal: AutomaticDecision) -> BacktestReport.Judgement {
            let back = signs.first { $0 > removal.began }
            if let back, back - removal.began <= wrongWithin { return .wrong }
            return until - removal.began >= wrongWithin ? .right : .unknown
        }
        recordedJudgement = recorded.map(judgement)
        otherJudgement = other.map(judgement)
        heardAgain = signs.first { $0 > began }
    }
}
