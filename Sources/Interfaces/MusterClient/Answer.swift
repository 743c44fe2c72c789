internal import MusterModel

/// The outcome of a request.
public struct Answer: Hashable, Sendable {
    /// The request's id.
    public let id: String
    /// The outcome so far.
    public internal(set) var outcome: Outcome
    /// The newest decision about it; nil before the first.
    public internal(set) var sequence: UInt64?

    /// The outcome of a request.
    public enum Outcome: Hashable, Sendable {
        /// It is in the log, but no manager has decided it yet.
        case unanswered
        /// It was accepted and is in progress.
        case accepted
        case completed
        /// Refused: nothing changes.
        case rejected(Refusal)
        /// It was accepted, but failed later.
        case failed(Refusal)
    }

    /// The reason of a refusal.
    public struct Refusal: Error, Hashable, Sendable, CustomStringConvertible {
        /// For programs: `floor`, `quorumAfter`, `unknownNode`, …
        public let code: String
        /// For people.
        public let sentence: String

        /// The sentence with its code.
        public var description: String { "\(sentence) (\(code))" }

        init(_ refusal: MusterModel.Refusal) {
            code = refusal.code.rawValue
            sentence = refusal.sentence
        }
    }

    init(id: String) {
        self.id = id
        outcome = .unanswered
    }

    /// Whether the outcome is final.
    public var isFinal: Bool {
        switch outcome {
        case .unanswered, .accepted: false
        case .completed, .rejected, .failed: true
        }
    }

    /// Takes the outcome from the state of the cluster.
    mutating func take(_ record: RequestRecord) {
        switch record.outcome {
        case .accepted: outcome = .accepted
        case .completed: outcome = .completed
        case .rejected(let refusal): outcome = .rejected(Refusal(refusal))
        case .failed(let refusal): outcome = .failed(Refusal(refusal))
        }
    }
}
