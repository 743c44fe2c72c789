package import MusterModel

/// The answer of the rules about one matter. A rule that does nothing has to say whether nothing is
/// needed, or what it waits for.
package enum Verdict: Sendable {
    /// Everything is as it is wanted.
    case settled
    case act(Events)
    indirect case wait(Wait)

    /// What it waits for; nil if it does not wait.
    package var wait: Wait? { if case .wait(let wait) = self { wait } else { nil } }

    /// Acts if there are events, and is settled otherwise.
    package static func settled(unless events: [Event]) -> Verdict {
        Events(events).map(Verdict.act) ?? .settled
    }

    /// The events, for a request. A request does not wait to begin, so any other verdict refuses it.
    ///
    /// - Parameter refusal: the reason if the verdict names none.
    package func events(orElse refusal: Refusal) throws(Obstacle) -> Events {
        if case .act(let events) = self { return events }
        throw Obstacle(wait?.refusal ?? refusal, wait?.proofs ?? [])
    }
}

/// Receives the verdicts of a subject in their order, and returns whether it wants the next one.
package typealias VerdictListener = (Matter, Verdict) -> Bool
