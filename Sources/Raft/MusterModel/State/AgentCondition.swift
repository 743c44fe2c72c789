/// What is known about a node's agent. It says nothing about the server beside it.
package enum AgentCondition: Sendable {
    /// It sends heartbeats.
    case works
    /// It is still heard, but has announced its stop, so no further report will come.
    case stopping
    /// Not known: its heartbeats are overdue, or it was never heard.
    case unknown
    /// It has been silent for three leases, or was reported as down.
    case down

    /// Whether its last reports are current.
    package var isHeard: Bool { self == .works || self == .stopping }
}

extension NodeState {
    package var agent: AgentCondition {
        switch liveness {
        case .up: stopAnnounced ? .stopping : .works
        case .suspect, .unknown: .unknown
        case .down: .down
        }
    }
}
