extension ClusterState {
    /// The state without what later releases compute from the same events, so that a journal keeps
    /// its state hash.
    package var asHashed: ClusterState {
        var state = self
        state.breaks = []
        state.nodes.updateAll {
            ($0.repetition, $0.failedCopies, $0.failedLeads) = (nil, nil, nil)
            ($0.wasInDeletedGroup, $0.arrivedBytes) = (false, 0)
            ($0.spaceJump, $0.vacatedSpace, $0.onsets) = (nil, nil, nil)
            $0.endedHolds = EndedHolds()
        }
        state.groups.updateAll {
            ($0.repetition, $0.disputedSince, $0.givenLeadership) = (nil, nil, nil)
            ($0.voterCountSince, $0.newestMemberSince, $0.tooFewVotersSince) = (nil, nil, nil)
            $0.elections = nil
        }
        for var seat in seats.all where seat.step.blockedSince != nil {
            seat.step.blockedSince = nil
            state.seats[seat.node, seat.group] = seat
        }
        return state
    }
}
