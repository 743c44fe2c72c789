/// What a judge says about one case.
enum Judgement {
    case kept
    /// The case would break a promise, but Muster is not held responsible.
    case excused(Excuse)
    case broken(Breach)

    /// The judgement of a case for which there is no excuse.
    init(_ breach: Breach?) { self = breach.map(Self.broken) ?? .kept }

    init(_ breach: Breach, unless excuse: Excuse?) {
        self = excuse.map(Self.excused) ?? .broken(breach)
    }

    var breach: Breach? {
        switch self {
        case .kept, .excused: nil
        case .broken(let breach): breach
        }
    }
}

/// Why a judge lets a case pass that would break a promise.
package enum Excuse: String, CaseIterable, Sendable {
    case recentFailure = "a failure was too recent to be known"
    case secondVoter = "an only voter cannot check the second one"
    case changedByHand = "somebody changed the voters after the proof"
    case permitExpired = "the permit has expired"
    case riskAccepted = "a person accepted the risk"
    case streamUnreported = "no report named the stream"
    case recentCopy = "the copy was too recent to be known"
    case reportsInterrupted = "a fault interrupted the reports"
    case reportsOutOfOrder = "the order of reports was unknown"
    case falseReports = "reports were false"
    case groupRecreated = "the group was created again"
    case lostByFaults = "the faults lost writes or a majority"
}
