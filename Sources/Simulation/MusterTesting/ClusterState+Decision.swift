internal import MusterCore
package import MusterModel
internal import MusterState

// The step of a manager that tests need when they run the rules without a log.

extension ClusterState {
    /// The decision that a manager would record about an input; nil if the input gives no events.
    package func decision(
        about input: Input, _ cause: Decision.Cause, evidence: Evidence, at time: Timestamp
    ) -> Decision? {
        let (events, usedEvidence) = decideRecordingReads(on: input, evidence: evidence, at: time)
        if events.isEmpty { return nil }
        let origin = input.origin(of: events, in: self)
        return Decision(
            at: time, cause: cause, considered: [], evidence: usedEvidence,
            principal: origin.principal, correlation: origin.correlation,
            manager: ManagerIdentity(id: Identifier(high: 0, low: 1), version: "script"),
            events: events)
    }

    /// Whether the evidence in the decision gives the same events again, as `muster verify`
    /// demands.
    package func reproduces(_ decision: Decision, about input: Input) -> Bool {
        decide(input, evidence: decision.evidence ?? Evidence(), at: decision.at) == decision.events
    }
}
