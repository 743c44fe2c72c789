internal import MusterModel

/// Rules 2.5 and 2.11: may the server of a node be stopped that a leader reports as removed, although Muster has
/// not removed it?
///
/// The word of that leader is all that Muster has. If it is wrong, the stop takes a voter from the group. So the
/// node is heard first: a server that was really removed gets no entries any more, and soon has no leader.
struct RemovalByOthers {
    private let decider: Decider
    private let known: NodeState
    private let removed: Timestamp

    /// Nil if Muster has removed the node itself.
    init?(_ decider: Decider, _ known: NodeState, _ tombstone: Tombstone) {
        guard tombstone.reason == .external else { return nil }
        self.decider = decider
        self.known = known
        removed = tombstone.at
    }

    private var node: NodeID { known.identity.node }

    /// Nil if the server may be stopped now.
    var waitBeforeStop: Wait? {
        if decider.limits.onlyObserves { return Wait(.mode(.removal), until: .request) }
        let breaks = decider.cluster.breaks
        // A forced recovery has left its earlier members behind on purpose.
        if breaks.contains(where: { $0.at == removed }) { return nil }
        if let group = decider.groups.keys.first(where: takesPart) {
            return decider.wait(for: .removalContradicted(in: group, node), since: removed)
        }
        // A group without a majority may need this server, and gains nothing by its stop.
        if let doubt = known.groups.lazy.map(\.group).compactMap(doubt).first {
            return decider.wait(for: doubt, since: removed)
        }
        // A server that has no leader for a moment looks like a removed one, and so does one that has just returned.
        // A group that was said to be deleted may be reported again.
        let isBackSince = max(known.started, known.livenessSince, removed)
        let heard = (hasReported ? removed : isBackSince) + decider.limits.lease
        let deletion = breaks.last { $0.at > removed }.map {
            $0.at + ClusterState.reportDelayMax + decider.limits.lease * 2
        }
        let end = max(heard, deletion ?? heard)
        if decider.hasCome(end) { return nil }
        return Wait(
            .unreported(breaks.suffix(1).map(\.group) + decider.groups.keys), until: .time(end))
    }

    private var hasReported: Bool {
        decider.groups.keys.contains {
            GroupContext(decider, $0, mover: nil).recentOwnReport(of: node)?.identity
                == known.identity
        }
    }

    /// Why the group may not work without the node; nil if it is seen working.
    private func doubt(about group: GroupID) -> Refusal? {
        let context = GroupContext(decider, group, mover: nil)
        if let version = context.register.disputed { return .disputed(in: group, "\(version)") }
        if context.register.configuration == nil || context.condition == .works { return nil }
        return context.quorumLost ?? context.noLeader
    }

    private func takesPart(in group: GroupID) -> Bool {
        switch GroupContext(decider, group, mover: nil).ownState(node) {
        case .follower: true
        case .leader: MemberPoll(decider, group).isNamedAsLeader(node)
        case .learner, .candidate, .stopped, nil: false
        }
    }
}
