/// How many cases the judges have judged and excused. It shows how much a run without failures proves.
package struct JudgeTally: Sendable {
    /// The kinds of cases.
    package enum Subject: String, CaseIterable, Sendable {
        case beliefs, changes, convergence, diagnoses, endings, lastCopies, permits, refills,
            repairs, stops
    }

    private var judged: [Subject: Int] = [:]
    private var excused: [Subject: [Excuse: Int]] = [:]

    /// The number of cases that passed or failed without an excuse.
    package func judged(_ subject: Subject) -> Int { judged[subject] ?? 0 }

    /// The number of cases that passed only by each excuse.
    package func excused(_ subject: Subject) -> [Excuse: Int] { excused[subject] ?? [:] }

    /// Counts the cases, and returns the first breach among them.
    mutating func count(_ judgements: [Judgement], of subject: Subject) -> Breach? {
        for judgement in judgements {
            switch judgement {
            case .kept, .broken: judged[subject, default: 0] += 1
            case .excused(let excuse): excused[subject, default: [:]][excuse, default: 0] += 1
            }
        }
        return judgements.compactMap(\.breach).first
    }

    mutating func add(_ other: JudgeTally) {
        judged.merge(other.judged, uniquingKeysWith: +)
        excused.merge(other.excused) { $0.merging($1, uniquingKeysWith: +) }
    }
}
