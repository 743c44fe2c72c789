import MusterModel

/// The answer of the rules about one matter. They have no other way to do nothing.
package enum Verdict: Sendable {
    /// Nothing is wanted that is not so.
    case settled
    case act(Events)
    indirect case wait(Wait)

    /// What it waits for; nil if it does not wait.
    package var wait: Wait? { if case .wait(let wait) = self { wait } else { nil } }

    /// Acts if there are events, and is settled otherwise.
    static func settled(unless events: [Event]) -> Verdict {
        Events(events).map(Verdict.act) ?? .settled
    }
}
