internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState

// Detects that the manager itself may be blind (membership rule 3.7). The nodes of one cluster
// cannot show this if many clusters lose a few nodes each, or if the manager reads late. The
// manager then informs its clusters, and each suspends its removals. After a standstill it reads
// the heartbeats again, as after a takeover.

extension ManagerLoop {
    /// Whether the manager may be blind.
    struct SelfCheck: Sendable {
        /// Why it may be blind; nil if it is not.
        var blindness: Blindness?
        /// Since when it has not been blind, in monotonic time.
        var clearSince: Duration
        /// When to check again.
        var due: Duration
        /// The longest time between writing and reading a record since the last check.
        var lag: Duration = .zero
        /// Whether a cluster must still be informed that the manager is not blind.
        var isAwaited = false
    }

    /// Heartbeats that may have been unread for longer count as a lag. The ends of their partitions
    /// are checked every few seconds.
    private static let doubtMax: Duration = .seconds(20)

    /// Checks at the given interval, and informs the clusters of a change.
    mutating func checkItself() {
        guard now >= selfCheck.due, !isStopping, !owned.isEmpty, let time = clock.time(now) else {
            return
        }
        selfCheck.due = now + min(.seconds(1), shortestLease / 2)
        let before = selfCheck.blindness
        let doubt = heartbeats.doubt(now: now)
        if doubt > Self.doubtMax { selfCheck.lag = max(selfCheck.lag, doubt) }
        selfCheck.blindness = lagging() ?? fleet(at: time)
        selfCheck.lag = .zero
        if selfCheck.blindness != nil || before != nil { selfCheck.clearSince = now }
        selfCheck.isAwaited = false
        for index in pipelines.indices where isLive(index) {
            if reader.clusters.span[index].state.blind != nil { selfCheck.isAwaited = true }
            // The log's clock, by which the cluster rests, may have gone back.
            let hasRested = pipelines.span[index].firstLease.map { $0.end <= now } ?? false
            if !hasRested && selfCheckSubject(index) == nil { continue }
            pipelines[index].look = .everything
            touch(index)
        }
    }

    /// What a cluster must be informed of; nil if it is up to date.
    func selfCheckSubject(_ index: Int) -> Subject? {
        guard let lease = ahead(index).policy?.lease else { return nil }
        let isBlind = ahead(index).blind != nil
        if let blindness = selfCheck.blindness { return isBlind ? nil : .blindness(blindness) }
        return isBlind && now - selfCheck.clearSince >= lease ? .blindness(nil) : nil
    }

    /// Notes how long after it was written a record is read, if nothing else was waiting.
    mutating func noteLag(of appended: Timestamp) {
        guard let time = clock.time(now) else { return }
        selfCheck.lag = max(selfCheck.lag, time - appended)
    }

    private func lagging() -> Blindness? {
        let limit = longestLease
        guard selfCheck.lag > limit else { return nil }
        return Blindness(
            kind: .lag, count: UInt64(clamping: selfCheck.lag.milliseconds),
            of: UInt64(clamping: limit.milliseconds))
    }

    private var leases: [Duration] {
        let clusters = reader.clusters.span
        return pipelines.indices.compactMap {
            isLive($0) ? clusters[$0].state.policy?.lease : nil
        }
    }

    private var longestLease: Duration { leases.max() ?? Policy().lease }

    private var shortestLease: Duration { leases.min() ?? Policy().lease }

    /// Whether many nodes of all clusters became silent within the last lease.
    private func fleet(at time: Timestamp) -> Blindness? {
        var (served, silent) = (0, 0)
        for index in pipelines.indices where isLive(index) {
            // The decisions in flight hardly change the count.
            let nodes = reader.clusters.span[index].state.nodes
            guard let policy = reader.clusters.span[index].state.policy else {
                continue
            }
            let counts = nodes.countSilent(
                pipelines.span[index].evidence, lease: policy.lease, at: time)
            served += counts.served
            silent += counts.silent
        }
        guard silent >= Blindness.nodesMin, silent * 100 >= served * Blindness.percent else {
            return nil
        }
        return Blindness(kind: .fleet, count: UInt64(silent), of: UInt64(served))
    }

    // MARK: Standstill

    /// Handles a standstill: the manager was called later than planned by more than a lease, so it
    /// has missed heartbeats. It reads them again before any deadline is evaluated, as after a
    /// takeover.
    ///
    /// - Parameter time: the monotonic time of this call.
    mutating func noteStandstill(at time: Duration) {
        guard !isStopping, let due = wakeUp else { return }
        let standstill = time - max(due, now)
        // The leases of all clusters are compared only in this case.
        guard standstill > settings.standstillMin, standstill > longestLease else { return }
        say(
            .warning,
            "the manager did not run for \(standstill.milliseconds) ms; it reads the missed "
                + "heartbeats first")
        let own = Set(owned.keys)
        for partition in own.sorted() { release(partition) }
        assign(own)
    }
}
