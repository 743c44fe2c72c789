package import MusterModel

// Earlier versions keep the steps of a change in its record, and know no seats. A manager derives the
// seats with its first decision. The rules never see a recorded step.

extension ClusterState {
    /// Whether the record of a change contains steps.
    package var hasRecordedSteps: Bool {
        guard seats.all.isEmpty else { return false }
        if sagas.hasValue({ $0.whole != nil || !$0.steps.isEmpty }) { return true }
        // Every decision asks, and reading `policy` would copy the state.
        return storedPolicy.wrappedValue?.replicas ?? 0 > 0
            && groups.hasValue { $0.move?.change.steps.isEmpty == false }
    }

    /// The state with seats instead of recorded steps.
    package var seated: ClusterState {
        hasRecordedSteps ? decider(Evidence(), at: at).cluster : self
    }

    /// A decider for the state with derived seats.
    @inline(never)
    func handingOver(_ evidence: Evidence, at moment: Timestamp) -> Decider {
        var bare = self
        bare.apply(SeatEvent.derived([]))
        let decider = bare.decider(Evidence(), at: at)
        // A running change may have taken the newcomer of a stalled one. The later seat counts.
        let changes = sagas.values.filter(\.isStalled) + sagas.values.filter { !$0.isStalled }
        let seats =
            changes.flatMap { decider.derivedSeats($0, .saga($0.node)) }
            + movesByGroup.flatMap { decider.derivedSeats($1.change, .move($0)) }
        let event = SeatEvent.derived(Seats(seats).all)
        bare.apply(event)
        return Decider(
            cluster: bare, evidence: EvidenceReader(evidence), now: moment, handover: .seats(event))
    }
}

extension Decider {
    /// The seats that the change wants now. The one that its step is about continues that step.
    fileprivate func derivedSeats(_ saga: Saga, _ owner: Seat.Owner) -> [Seat] {
        var result: [Seat] = []
        if let step = saga.whole {
            let want: Seat.Want =
                step.name == .clear || saga.kind == .join && !saga.isRollingBack ? .blank : .stopped
            result.append(Seat(saga.subject(of: .stop), in: nil, want, owner: owner, step: step))
        }
        for (group, step) in saga.steps {
            for var seat in wishes(of: saga, in: group, after: step, owner: owner) {
                if seat.node == saga.subject(of: step.name).node || step.name == .done {
                    seat.step = step
                }
                seat.step.added = step.added && seat.node == saga.joiner.node
                seat.step.removed = step.removed && seat.node == saga.node
                result.append(seat)
            }
        }
        return result
    }
}
