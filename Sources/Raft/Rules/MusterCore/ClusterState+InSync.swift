package import MusterModel
import MusterSafety
import MusterState
import MusterVerdicts

extension ClusterState {
    /// For each node that is in a group, whether the leaders of all its groups show it as caught up.
    ///
    /// No decision depends on this. A hold or an earlier instability does not change it, unlike the health in a proof.
    package func nodesInSync(_ evidence: Evidence, at now: Timestamp) -> SortedMap<NodeID, Bool> {
        let situation = Situation(self, evidence: evidence, at: now)
        var found = SortedMap<NodeID, Bool>()
        for id in groups.keys {
            let group = ObservedGroup(situation, id)
            let isFresh =
                group.latestLeaderReport.map {
                    $0.view.confirmed
                        && now - $0.heard.appended <= policy?.observationAgeMax ?? lease
                } ?? false
            for view in group.members {
                let keepsUp =
                    isFresh && group.isParticipating(view) && group.isCaughtUp(view) == true
                found.update(view.member.node, default: true) { $0 = $0 && keepsUp }
            }
        }
        return found
    }
}
