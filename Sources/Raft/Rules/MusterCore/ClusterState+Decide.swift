package import MusterModel
internal import MusterState
internal import MusterVerdicts

extension ClusterState {
    /// The events that follow from an input.
    ///
    /// Changes nothing. An input may be repeated. An empty result means that there is nothing to
    /// do. The same arguments give the same result in every process.
    ///
    /// - Parameter at: the log's time, not before the state's `at`.
    package func decide(_ input: Input, evidence: Evidence, at: Timestamp) -> [Event] {
        decider(evidence, at: at).decide(input)
    }

    /// The events that follow from an input, with the part of the evidence that was read. A
    /// decision stores only that part, because it is enough to reproduce the events.
    ///
    /// - Returns: nil as evidence if nothing was read, or if there are no events.
    package consuming func decideRecordingReads(
        on input: Input, evidence: Evidence, at: Timestamp
    ) -> (events: [Event], read: Evidence?) {
        let decider = decider(evidence, at: at)
        let events = decider.decide(input)
        return (events, events.isEmpty ? nil : decider.evidence.partThatWasRead)
    }

    consuming func decider(_ evidence: Evidence, at moment: Timestamp) -> Decider {
        if hasLegacySteps { return deciderMigratingLegacySteps(evidence, at: moment) }
        return Decider(Situation(self, evidence: evidence, at: moment))
    }
}

extension Input {
    /// The principal and the correlation id to record in the decision about this input.
    ///
    /// - Parameter events: the events of the decision.
    package func origin(
        of events: [Event], in state: borrowing ClusterState
    ) -> (principal: Principal?, correlation: String) {
        let owner: Seat.Owner?
        switch content {
        case .fact: return (nil, correlation)
        case .request(let request): return (request.principal, correlation)
        case .wake(.liveness), .wake(.removal), .wake(.blindness), .wake(.placement),
            .wake(.announcements):
            owner = nil
        case .wake(.request(let id)):
            return state.waitingRequest(id).map { ($0.request.principal, $0.correlation) } ?? (
                nil, ""
            )
        case .wake(.old(let old)): owner = old.owner
        case .wake(.change(let node)): owner = .change(node)
        case .wake(.seats(let group)):
            let node = events.lazy.compactMap(\.subject.node).first
            owner = node.flatMap { state.seats[$0, group]?.owner } ?? .move(group)
        }
        return state.owningChange(of: owner).map { ($0.principal, $0.correlation) } ?? (nil, "")
    }
}
