import MusterChain
package import MusterList
package import MusterModel

/// A decision of any kind of cluster, as the journal has it.
package struct AnyDecision: ChainedDecision {
    /// The two forms.
    package enum Content: Sendable {
        /// A record of format 1. Raft clusters have these, and so do lists from 0.46.0.
        indirect case single(Decision)
        /// An entry in a record of format 2.
        case list(ListDecision)
    }

    package var content: Content
    /// Whether the fold has to keep the description of a list up to date. See `Decoding`.
    var isForPeople = false

    package init(_ decision: Decision) { content = .single(decision) }
    package init(_ decision: ListDecision) { content = .list(decision) }

    /// The decision in the form that views read.
    package var described: Decision {
        switch content {
        case .single(let decision): decision
        case .list(let decision): Decision(describing: decision)
        }
    }

    /// The decision in the form that a list folds.
    package var ofList: ListDecision {
        switch content {
        case .single(let decision): ListDecision(translating: decision)
        case .list(let decision): decision
        }
    }

    package var at: Timestamp {
        switch content {
        case .single(let decision): decision.at
        case .list(let decision): decision.at
        }
    }

    package var managerCause: ManagerCause? {
        switch content {
        case .single(let decision): decision.cause.aboutManager
        case .list(let decision): decision.cause.aboutManager
        }
    }
}
