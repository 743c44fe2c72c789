package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rules 3.3, 3.6 and 3.7: is it the manager that does not hear, and not the nodes that are silent?
///
/// | sign | result |
/// |---|---|
/// | no node at all was heard for a while | a *gap*: all pending removals start again in full |
/// | half of the members, and at least two, are silent | removals are *frozen* |
/// | the manager lags behind the log, or misses many nodes in all its clusters | it is *blind*, and removals are suspended |
///
/// ```
///              half are silent           fewer are silent        a lease later
///  normal ─────────────────────► frozen ◄───────────────► calm ────────────────► normal
/// ```
///
/// When removals may go on, each pending one gets its full delay again.
package struct BlindnessGuard: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    private var deadlines: RemovalDeadlines { RemovalDeadlines(situation) }

    /// The events that record a new gap in the heartbeats; nil if there is none.
    package var newGap: Events? {
        guard let gap = evidence.gap, gap.to > cluster.gapHandled else { return nil }
        return Events(.cluster(.timeGap(from: gap.from, to: gap.to, why: .silence)))
            .then(deadlines.restartAll(because: .gap) { $0.since < gap.to })
    }

    /// The events that freeze removals, or lead out of a freeze; nil if nothing changes.
    package var changeOfFreeze: Events? {
        var members = 0
        var silent: [NodeID] = []
        nodes.eachValue { known in
            if !cluster.countsForBlindness(known, at: now) { return }
            members += 1
            let heard = known.lastHeard(evidence)
            if now - max(heard, evidence.gap?.to ?? heard) > policy.lease {
                silent.append(known.identity.node)
            }
        }
        if silent.count >= 2 && silent.count * 2 >= members {
            let isFrozen = cluster.freeze.map { $0.calmSince == nil } ?? false
            return isFrozen ? nil : Events(.cluster(.frozen(silent: silent)))
        }
        guard let freeze = cluster.freeze else { return nil }
        guard let calm = freeze.calmSince else { return Events(.cluster(.calmed)) }
        if !situation.hasCome(calm + policy.lease) { return nil }
        return Events(.cluster(.thawed)).then(deadlines.restartAll(because: .thaw))
    }

    /// What follows if the manager reports that it may be blind, or with nil that it is not any more.
    package func verdict(on blindness: Blindness?) -> Verdict {
        guard situation.isManaged else { return .settled }
        if let blindness {
            return cluster.blind == nil ? .act(Events(.cluster(.blinded(blindness)))) : .settled
        }
        if cluster.blind == nil { return .settled }
        return .act(Events(.cluster(.sighted)).then(deadlines.restartAll(because: .thaw)))
    }
}
