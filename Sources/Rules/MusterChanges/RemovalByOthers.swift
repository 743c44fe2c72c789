internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 2.5 and 2.11: may the server of a node be stopped that a leader reports as removed, although Muster has
/// not removed it?
///
/// The word of that leader is all that Muster has. If it is wrong, the stop takes a voter from the group. So the
/// node is heard first: a server that was really removed gets no entries any more, and soon has no leader.
struct RemovalByOthers: RuleComponent {
    let situation: Situation
    private let known: NodeState
    private let removed: Timestamp

    /// Nil if Muster has removed the node itself.
    init?(_ situation: Situation, _ known: NodeState, _ tombstone: Tombstone) {
        guard tombstone.reason == .external else { return nil }
        self.situation = situation
        self.known = known
        removed = tombstone.at
    }

    private var node: NodeID { known.identity.node }

    /// Nil if the server may be stopped now.
    var waitBeforeStop: Wait? {
        if policy.onlyObserves { return Wait(.mode(.removal), until: .request) }
        let breaks = cluster.breaks
        // A forced recovery has left its earlier members behind on purpose.
        if breaks.contains(where: { $0.at == removed }) { return nil }
        if let group = groups.keys.first(where: takesPart) {
            return waits.wait(for: .removalContradicted(in: group, node), since: removed)
        }
        // A group without a majority may need this server, and gains nothing by its stop.
        if let doubt = known.groups.lazy.map(\.group).compactMap(doubt).first {
            return waits.wait(for: doubt, since: removed)
        }
        // Wait for one lease, because a server that has no leader or has just restarted looks like a removed one.
        // After the deletion of a group, wait longer, because the group may be reported again.
        let isBackSince = max(known.started, known.livenessSince, removed)
        let heard = (hasReported ? removed : isBackSince) + policy.lease
        let deletion = breaks.last { $0.at > removed }.map {
            $0.at + ClusterState.reportDelayMax + policy.lease * 2
        }
        let end = max(heard, deletion ?? heard)
        if situation.hasCome(end) { return nil }
        return Wait(
            .unreported(breaks.suffix(1).map(\.group) + groups.keys), until: .time(end))
    }

    private var hasReported: Bool {
        groups.keys.contains {
            ObservedGroup(situation, $0).recentOwnReport(of: node)?.identity
                == known.identity
        }
    }

    /// Why the group may not work without the node; nil if it is seen working.
    private func doubt(about group: GroupID) -> Refusal? {
        let observed = ObservedGroup(situation, group)
        if let version = observed.recorded.disputed { return .disputed(in: group, "\(version)") }
        if observed.recorded.configuration == nil || GroupOperation(observed).condition == .works {
            return nil
        }
        return observed.refusalIfQuorumIsLost ?? observed.refusalForMissingLeader
    }

    private func takesPart(in group: GroupID) -> Bool {
        switch ObservedGroup(situation, group).ownState(node) {
        case .follower: true
        case .leader: MemberPoll(situation, group).isNamedAsLeader(node)
        case .learner, .candidate, .stopped, nil: false
        }
    }
}
