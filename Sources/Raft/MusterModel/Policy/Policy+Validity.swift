extension Policy {
    /// What makes a policy contradictory or unsafe; nil when it can be kept.
    ///
    /// A removal delay under `removalDelayMin` is the manager's to refuse: it has a flag of its own
    /// for tests and demonstrations.
    package var invalidity: Refusal? {
        var first: Refusal?
        func expect(_ holds: Bool, _ text: @autoclosure () -> String) {
            if !holds && first == nil { first = .invalidPolicy(text()) }
        }
        expect(votersMin >= 1, "votersMin is 0; at least 1 voter is needed")
        expect(votersMin <= votersMax, "votersMin \(votersMin) is over votersMax \(votersMax)")
        expect(votersMax <= 99, "votersMax \(votersMax) is over 99")
        expect(learnersMax >= 1, "learnersMax is 0; then nothing could join")
        expect(replicas <= votersMax, "replicas \(replicas) is over votersMax \(votersMax)")
        expect(movesMax >= 1, "movesMax is 0; then no replica could move")
        expect(
            (1...100).contains(diskUseMax),
            "diskUseMax \(diskUseMax) is no percentage from 1 to 100")
        expect(attemptsMax >= 1, "attemptsMax is 0; a command needs at least one")
        expect(concurrentSyncsMax >= 1, "concurrentSyncsMax is 0; then nothing could join")
        expect(concurrentSyncsPerSourceMax >= 1, "concurrentSyncsPerSourceMax is 0")
        expect(heartbeatInterval > .zero, "heartbeatInterval is not positive")
        expect(ReleaseNumber(releaseMin) != nil, "releaseMin is no release such as 3.5.30")
        expect(
            lease >= heartbeatInterval * 2,
            "lease \(lease.milliseconds) ms is under two heartbeat intervals of "
                + "\(heartbeatInterval.milliseconds) ms: one lost heartbeat would be a silence")
        expect(
            removalDelay >= lease * Policy.downLeases || !expectsHeartbeats,
            "removalDelay \(removalDelay.milliseconds) ms is under three leases of "
                + "\(lease.milliseconds) ms")
        expect(stabilization > .zero, "stabilization is not positive")
        expect(observationInterval > .zero, "observationInterval is not positive")
        expect(
            observationAgeMax >= observationInterval,
            "observationAgeMax is under observationInterval")
        expect(
            backoffMin > .zero && backoffMin <= backoffMax,
            "backoffMin is not within 0 and backoffMax")
        expect(trustDelay >= .zero, "trustDelay is negative")
        expect(changeLimit > .zero && transferLimit > .zero, "a command limit is not positive")
        expect(observeLimit > .zero && startLimit > .zero, "a command limit is not positive")
        expect(copyLimit > .zero && catchUpTimeout > .zero, "a progress limit is not positive")
        expect(stallRetry > .zero, "stallRetry is not positive")
        expect(
            membership == .raft || replicas == 0,
            "with membership from events, Muster places no replicas")
        expect(
            membership == .events || liveness == .events && sync == .copy,
            "liveness and sync apply only to a list of members, and this is a Raft cluster")
        return first
    }
}
