package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rules 3.3, 3.6 and 3.7: are heartbeats missing because the manager is cut off, and not because
/// nodes have failed?
///
/// | symptom | result |
/// |---|---|
/// | no node at all was heard for a while | a *gap*: all pending removals start again in full |
/// | half of the members, and at least two, are silent | removals are *frozen* |
/// | the manager lags behind the log, or misses many nodes in all its clusters | it is *blind*, and removals are suspended |
///
/// ```
///              half are silent           fewer are silent        a lease later
///  normal ─────────────────────► frozen ◄───────────► recovering ──────────────► normal
/// ```
///
/// When removals resume, each pending removal gets its full delay again.
///
/// For example, a switch fails, and the manager hears only two of five members. No node is removed
/// until at least three members have been sending heartbeats for a lease.
package struct BlindnessGuard: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    private var removalDeadlines: RemovalDeadlines { RemovalDeadlines(situation) }

    /// The events that record a new period without any heartbeats, and restart the removal delays.
    /// Nil if there was no such period.
    package var eventsForNewHeartbeatGap: NonEmptyEvents? {
        guard let gap = evidence.latestHeartbeatGap, gap.to > cluster.gapHandled else { return nil }
        return NonEmptyEvents(.cluster(.timeGap(from: gap.from, to: gap.to, why: .silence)))
            .appending(
                removalDeadlines.eventsRestartingAllDelays(because: .gap, notBefore: gap.to) {
                    $0.since < gap.to
                })
    }

    /// The events that suspend removals when half of the members are silent, and resume them when
    /// enough members are back. Nil if nothing changes.
    package var eventsFreezingOrResumingRemovals: NonEmptyEvents? {
        var members = 0
        var silent: [NodeID] = []
        nodes.eachValue { nodeState in
            if !cluster.isExpectedToSendHeartbeats(nodeState, at: now) { return }
            members += 1
            let heard = nodeState.lastHeard(evidence)
            if now - max(heard, evidence.latestHeartbeatGap?.to ?? heard) > policy.lease {
                silent.append(nodeState.identity.node)
            }
        }
        if silent.count >= 2 && silent.count * 2 >= members {
            let isFrozen = cluster.freeze.map { $0.calmSince == nil } ?? false
            return isFrozen ? nil : NonEmptyEvents(.cluster(.frozen(silent: silent)))
        }
        guard let freeze = cluster.freeze else { return nil }
        guard let heardAgainSince = freeze.calmSince else {
            return NonEmptyEvents(.cluster(.calmed))
        }
        if !situation.hasReached(heardAgainSince + policy.lease) { return nil }
        return NonEmptyEvents(.cluster(.thawed)).appending(
            removalDeadlines.eventsRestartingAllDelays(because: .thaw))
    }

    /// Suspends removals when the manager reports that it may be missing heartbeats, and resumes
    /// them when `blindness` is nil again.
    package func verdict(on blindness: Blindness?) -> Verdict {
        guard situation.hasPolicy else { return .settled }
        if let blindness {
            return cluster.blind == nil
                ? .act(NonEmptyEvents(.cluster(.blinded(blindness)))) : .settled
        }
        if cluster.blind == nil { return .settled }
        return .act(
            NonEmptyEvents(.cluster(.sighted)).appending(
                removalDeadlines.eventsRestartingAllDelays(because: .thaw)))
    }
}
