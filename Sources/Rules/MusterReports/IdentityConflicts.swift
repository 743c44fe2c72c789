package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 1.6: do two processes use the name of one node?
///
/// A conflict begins if an older start, or another disk, is heard more than a lease after the current start.
/// It ends when a newer start has been alone for a lease. Meanwhile the node counts in no proof and gets no
/// commands, because either of the two could vote in its name.
package struct IdentityConflicts: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that records a conflict with that process or disk, unless it is recorded already.
    static func record(_ known: NodeState, with other: Identifier) -> [Event] {
        let node = known.identity.node
        let refusal = Refusal.identityConflict(node, "\(other)")
        return known.conflict == refusal ? [] : [.node(.identityConflict(node, refusal))]
    }

    /// The event if the heartbeats show that a conflict of the node has begun or ended.
    package func eventsIfConflictBeginsOrEnds(for known: NodeState) -> [Event] {
        let node = known.identity.node
        guard let heard = evidence.node(node), heard.identity == known.identity else { return [] }
        let rival = heard.rival.flatMap { $0.heard.appended > known.started ? $0 : nil }
        guard known.conflict != nil else {
            guard let rival, rival.heard.appended - known.started > policy.lease,
                now - rival.heard.appended <= policy.lease
            else { return [] }
            let isSameDisk = rival.store == known.identity.store
            // A new disk may be heard shortly before its announcement is read.
            let isOverlap = rival.heard.appended - heard.heard.appended <= policy.lease
            if !isSameDisk && !isOverlap { return [] }
            return Self.record(known, with: isSameDisk ? rival.boot : rival.store)
        }
        let hasNewerStart = known.conflictStart.map { known.identity.start > $0 } ?? false
        guard hasNewerStart || rival.map({ wasOnlyLate($0, known) }) == true,
            situation.hasPassed(known.started + policy.lease),
            now - heard.heard.appended <= policy.lease,
            rival.map({ now - $0.heard.appended > policy.lease }) ?? true
        else { return [] }
        return [.node(.conflictEnded(node))]
    }

    /// After a partition, the network still delivers what an ended process has sent. Linux tries that for less
    /// than two minutes. An earlier start that falls silent so soon was no second process.
    private func wasOnlyLate(_ rival: NodeEvidence.Rival, _ known: NodeState) -> Bool {
        rival.store == known.identity.store && rival.start < known.identity.start
            && rival.heard.appended - known.started <= .seconds(120)
            && situation.hasPassed(rival.heard.appended + policy.lease * 2)
    }
}
