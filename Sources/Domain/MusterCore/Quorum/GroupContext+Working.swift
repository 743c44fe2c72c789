internal import MusterModel

// Whether a group works, as far as anybody can tell. This is for people.

extension GroupContext {
    /// The newest leader's view, if it is not outdated.
    var freshView: GroupEvidence.Observation? {
        guard let observation, observation.term >= seen.termMax,
            now - observation.heard.appended <= reportAgeMax
        else { return nil }
        return observation
    }

    /// The voters that take part in the group, according to its leader, in node order.
    var workingVoters: [NodeID] {
        if freshView == nil { return [] }
        return members.filter { $0.member.role == .voter && takesPart($0) && keepsUp($0) != false }
            .map(\.member.node)
    }

    /// Whether a disk that had lost entries is in step with a leader that a majority has just confirmed.
    ///
    /// A leader may still count the lost entries, so the node's own report has to show them again, as far
    /// as the group has them.
    func hasCaughtUp(_ known: NodeState) -> Bool {
        let node = known.identity.node
        guard let latest = freshView, latest.view.confirmed, latest.heard.appended > known.started,
            let view = view(of: node), view.member.isOn(known.identity.store),
            keepsUp(view) == true,
            isRunning(node), let applied = seen.own(node)?.applied
        else { return false }
        return applied >= min(known.noted(group, until: now) ?? applied, latest.view.commit)
    }

    /// Not seen is not lost: a silent agent says nothing about its server.
    var condition: GroupHealth.Condition {
        let needed = Proof.quorum(of: voters.count)
        if voters.isEmpty { return .unknown }
        if quorumLost != nil { return .lost }
        if let latest = freshView {
            let reached = members.count { view in
                let isLeader = view.member.node == latest.leader.node
                let isRecent = view.contactAge.map { $0 <= policy.lease } ?? false
                return view.member.role == .voter && (isLeader || isRecent)
                    && ownState(view.member.node) != .stopped
            }
            return reached >= needed ? .works : .lost
        }
        let states = voters.compactMap(ownState)
        if voters.count - states.count(where: { $0 == .stopped }) < needed { return .lost }
        // A follower has a leader, whose agent is silent. A candidate has looked for one in vain.
        let isLed = states.contains { $0 == .follower || $0 == .leader }
        return !isLed && states.contains(.candidate) ? .lost : .unknown
    }

    /// Whether the voter's agent says that its server runs.
    func isSeenRunning(_ voter: NodeID) -> Bool {
        ownState(voter).map { $0 != .stopped } ?? false
    }
}
