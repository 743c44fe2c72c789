package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Does a group have room for another learner, and does its engine accept one now?
package struct LearnerConditions: RuleComponent {
    package let situation: Situation
    private let group: GroupID

    package init(_ situation: Situation, _ group: GroupID) {
        (self.situation, self.group) = (situation, group)
    }

    /// A proof passes the present learners and unhealthy voters. A dry run passes those that will stay so.
    package func refusalToAdd(_ node: NodeID, beside learners: [NodeID], without voters: [NodeID])
        -> Refusal?
    {
        let slots = situation.maximumLearners(of: group, for: node)
        if learners.count >= slots { return .learnerSlot(in: group, learners, slots) }
        if learners.count + 1 == slots && nodes[node]?.role == .readonly {
            return .lastLearnerSlot(in: group, learners, slots)
        }
        let needsAllVoters = situation.capabilities(of: group, for: node).addNeedsAllVoters
        return needsAllVoters && !voters.isEmpty ? .allVotersNeeded(in: group, voters) : nil
    }
}
