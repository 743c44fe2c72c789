package import MusterModel

/// At least one event.
package struct Events: Sendable {
    package let all: [Event]

    package init(_ only: Event) { all = [only] }

    /// Nil if there are none.
    package init?(_ events: [Event]) {
        if events.isEmpty { return nil }
        all = events
    }

    private init(joining first: [Event], _ second: [Event]) { all = first + second }

    /// These events, and then the others.
    package func then(_ others: [Event]) -> Events {
        others.isEmpty ? self : Events(joining: all, others)
    }

    /// The others, and then these events.
    package func after(_ others: [Event]) -> Events {
        others.isEmpty ? self : Events(joining: others, all)
    }
}
