/// What an engine cannot tell about a group (rule 2.9).
package struct MissingEvidence: Hashable, Sendable {
    private var bits: UInt8 = 0

    /// A value of a leader's view.
    package enum Value: String, CaseIterable, Hashable, Sendable {
        case term, version, changePermitted, commit, match, contactAge
        /// Nothing shows whether a member has caught up.
        case progress

        fileprivate var bit: UInt8 {
            switch self {
            case .term: 1
            case .version: 2
            case .changePermitted: 4
            case .commit: 8
            case .match: 16
            case .contactAge: 32
            case .progress: 64
            }
        }

        /// What follows if it is missing.
        fileprivate var consequence: String {
            switch self {
            case .term: "agents number the leaderships"
            case .version: "the members are compared before a change"
            case .changePermitted: "a new leader changes nothing before its second view"
            case .commit: "a disk that has lost entries may go unnoticed"
            case .match: "a member's progress may not be on its disk"
            case .contactAge:
                "failures are noticed later, and a silent node is removed only by request"
            case .progress: "no learner is promoted, and no working voter is taken out"
            }
        }
    }

    package init(_ values: [Value] = []) { self.values = values }

    package var isEmpty: Bool { bits == 0 }

    package subscript(value: Value) -> Bool {
        get { bits & value.bit != 0 }
        set { bits = newValue ? bits | value.bit : bits & ~value.bit }
    }

    package var values: [Value] {
        get { isEmpty ? [] : Value.allCases.filter { self[$0] } }
        set { bits = newValue.reduce(0) { $0 | $1.bit } }
    }

    package var names: String { values.map(\.rawValue).joined(separator: ", ") }

    /// The missing values, each with what follows from it.
    package var sentence: String {
        "the evidence has "
            + values.map { "no \($0.rawValue) (\($0.consequence))" }.joined(separator: ", ")
    }
}
