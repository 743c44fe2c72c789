package import MusterModel
package import MusterState
package import MusterVerdicts

/// Does a group work, as far as anybody can tell?
///
/// This is the answer for people. Unlike a proof, it does not need the agents of all voters: a silent
/// agent says nothing about its server, so a group that is not seen is `unknown`, and not `lost`.
package struct GroupOperation: RuleComponent {
    private let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var situation: Situation { group.situation }

    /// Whether a majority works.
    package var condition: GroupHealth.Condition {
        let needed = Proof.quorum(of: group.voters.count)
        if group.voters.isEmpty { return .unknown }
        if group.refusalIfQuorumIsLost != nil { return .lost }
        if let latest = freshView {
            let reached = group.members.count { view in
                let isLeader = view.member.node == latest.leader.node
                let isRecent = view.contactAge.map { $0 <= policy.lease } ?? false
                return view.member.role == .voter && (isLeader || isRecent)
                    && group.ownState(view.member.node) != .stopped
            }
            return reached >= needed ? .works : .lost
        }
        let states = group.voters.compactMap(group.ownState)
        if group.voters.count - states.count(where: { $0 == .stopped }) < needed { return .lost }
        // A follower has a leader whose agent is silent. A candidate has looked for a leader in vain.
        let isLed = states.contains { $0 == .follower || $0 == .leader }
        return !isLed && states.contains(.candidate) ? .lost : .unknown
    }

    /// The newest view of a leader, if it is not outdated.
    var freshView: GroupEvidence.Observation? {
        guard let observation = group.observation, observation.term >= group.reports.termMax,
            now - observation.heard.appended <= group.reportAgeMax
        else { return nil }
        return observation
    }

    /// The voters that take part in the group according to its leader, in node order.
    package var workingVoters: [NodeID] {
        if freshView == nil { return [] }
        return group.members.filter {
            $0.member.role == .voter && group.takesPart($0) && group.keepsUp($0) != false
        }.map(\.member.node)
    }

    /// The voters whose agents say that their servers run, in node order.
    package var votersSeenRunning: [NodeID] {
        group.voters.filter { group.ownState($0).map { $0 != .stopped } ?? false }
    }

    /// Whether a disk that had lost entries is in step with a leader that a majority has just confirmed.
    ///
    /// The leader may still believe that the node has the lost entries. So the node's own report has to
    /// show them again, as far as the group has them.
    package func hasRegainedEntries(_ known: NodeState) -> Bool {
        let node = known.identity.node
        guard let latest = freshView, latest.view.confirmed, latest.heard.appended > known.started,
            let view = group.view(of: node), view.member.isOn(known.identity.store),
            group.keepsUp(view) == true,
            group.isRunning(node), let applied = group.reports.own(node)?.applied
        else { return false }
        return applied >= min(known.noted(group.id, until: now) ?? applied, latest.view.commit)
    }
}
