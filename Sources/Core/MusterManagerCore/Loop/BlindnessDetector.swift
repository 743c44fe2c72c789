package import MusterValues

/// Could the silence of nodes be this manager's own fault? (Membership rule 3.7.)
///
/// The manager is *blind* if it reads records more than a lease after they were written, or if many
/// nodes across all its clusters fall silent together. No single cluster can see either. The
/// manager records its blindness in each cluster, which suspends removals there.
///
/// Invariant: a cluster's blindness ends only after a whole lease without a finding.
///
/// Example: the link to one zone fails, and each of 100 clusters loses one of its three nodes. Each
/// cluster alone would remove its node. The detector counts 100 silent nodes of 300, so all
/// removals are suspended.
package struct BlindnessDetector: Sendable {
    /// The finding of the last check; nil if the manager is not blind.
    private var blindness: Blindness?
    /// This and all other points in time are monotonic.
    private var lastBlindAt: Duration
    private var nextCheckAt: Duration
    /// The longest time between writing and reading a record since the last check.
    private var lag: Duration = .zero
    private var isRecordedInAnyCluster = false

    /// If the manager has not reached the ends of the heartbeats for longer, that time counts as
    /// lag. The driver asks for these ends every few seconds.
    private static let timeSinceFullyReadMax: Duration = .seconds(20)

    /// Totals over the clusters for which the manager has caught up.
    package struct Census {
        fileprivate var leases: [Duration] = []
        fileprivate var nodeCount = 0
        fileprivate var newlySilentCount = 0
        fileprivate var isBlindnessRecorded = false

        package init() {}

        /// Counts one cluster.
        package mutating func add<Listener: HeartbeatListener>(
            _ state: Listener.State, _ listener: Listener, at time: Timestamp
        ) {
            if state.isBlind { isBlindnessRecorded = true }
            guard state.limits != nil, state.expectsHeartbeats else { return }
            leases.append(state.lease)
            let counts = listener.census(of: state, at: time)
            nodeCount += counts.served
            newlySilentCount += counts.silent
        }
    }

    package init(now: Duration) { (lastBlindAt, nextCheckAt) = (now, now) }

    /// When a check is needed even without an input, to end a recorded blindness.
    var wakeUp: Duration? { isRecordedInAnyCluster ? nextCheckAt : nil }

    func isCheckDue(now: Duration) -> Bool { now >= nextCheckAt }

    /// Notes the lag of a record that was written after the takeover.
    package mutating func noteRead(appendedAt: Timestamp, logTime: Timestamp?) {
        if let logTime { lag = max(lag, logTime - appendedAt) }
    }

    /// Replaces the finding, and begins to measure the lag anew.
    package mutating func check(_ census: Census, timeSinceFullyRead: Duration, now: Duration) {
        nextCheckAt = now + min(.seconds(1), (census.leases.min() ?? DefaultTimes.lease) / 2)
        if timeSinceFullyRead > Self.timeSinceFullyReadMax { lag = max(lag, timeSinceFullyRead) }
        let wasBlind = blindness != nil
        blindness =
            blindnessFromLag(limit: census.leases.max() ?? DefaultTimes.lease)
            ?? blindnessFromSilence(census)
        lag = .zero
        if wasBlind || blindness != nil { lastBlindAt = now }
        isRecordedInAnyCluster = census.isBlindnessRecorded
    }

    /// The beginning or the end of the blindness that a cluster has to record; nil if it is up to date.
    package func change(for state: some ManagedState, now: Duration) -> SightChange? {
        let isRecorded = state.isBlind
        if blindness == nil && !isRecorded || state.limits == nil { return nil }
        guard state.expectsHeartbeats else { return isRecorded ? .sighted : nil }
        if let blindness { return isRecorded ? nil : .blinded(blindness) }
        return now - lastBlindAt >= state.lease ? .sighted : nil
    }

    private func blindnessFromLag(limit: Duration) -> Blindness? {
        guard lag > limit else { return nil }
        return Blindness(
            kind: .lag, count: UInt64(clamping: lag.milliseconds),
            of: UInt64(clamping: limit.milliseconds))
    }

    private func blindnessFromSilence(_ census: Census) -> Blindness? {
        let (silent, served) = (census.newlySilentCount, census.nodeCount)
        guard silent >= Blindness.nodesMin, silent * 100 >= served * Blindness.percent else {
            return nil
        }
        return Blindness(kind: .fleet, count: UInt64(silent), of: UInt64(served))
    }
}
