package import MusterModel

/// A list of events that is never empty.
package struct NonEmptyEvents: Sendable {
    package let all: [Event]

    package init(_ only: Event) { all = [only] }

    /// Returns nil if `events` is empty.
    package init?(_ events: [Event]) {
        if events.isEmpty { return nil }
        all = events
    }

    private init(joining first: [Event], _ second: [Event]) { all = first + second }

    /// These events, followed by `others`.
    package func appending(_ others: [Event]) -> NonEmptyEvents {
        others.isEmpty ? self : NonEmptyEvents(joining: all, others)
    }

    /// These events, preceded by `others`.
    package func prepending(_ others: [Event]) -> NonEmptyEvents {
        others.isEmpty ? self : NonEmptyEvents(joining: others, all)
    }
}
