package import MusterModel

/// What the rules decide about one work item: nothing is needed, events are to be recorded, or the
/// item has to wait for a stated reason.
package enum Verdict: Sendable {
    /// Nothing has to be done.
    case settled
    case act(NonEmptyEvents)
    indirect case wait(Wait)

    /// The reason and the end of the wait; nil if the verdict is not `.wait`.
    package var wait: Wait? { if case .wait(let wait) = self { wait } else { nil } }

    /// Returns `.act` with the events, or `.settled` if `events` is empty.
    package static func actOrSettle(with events: [Event]) -> Verdict {
        NonEmptyEvents(events).map(Verdict.act) ?? .settled
    }

    /// Returns the events of an `.act` verdict, and throws for every other verdict. Requests use
    /// this, because a request that cannot start now is refused.
    ///
    /// - Parameter refusal: the refusal to throw if the verdict does not contain one.
    package func events(orThrow refusal: Refusal) throws(RefusalError) -> NonEmptyEvents {
        if case .act(let events) = self { return events }
        throw RefusalError(wait?.refusal ?? refusal, wait?.proofs ?? [])
    }
}

/// A callback that receives the verdict on each work item in turn. It returns false to stop the
/// evaluation.
package typealias VerdictListener = (WorkItem, Verdict) -> Bool
