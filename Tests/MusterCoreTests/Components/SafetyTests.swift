import MusterModel
import MusterSafety
import MusterState
import MusterVerdicts
import Testing

@Suite struct SafetyTests {
    private func refusal(toRemove voter: Int, healthy: Int) -> Refusal.Code? {
        let situation = VotingGroup(count: 4, healthy: healthy, desired: 3).situation()
        let node = VotingGroup.name(voter)
        return QuorumProver(situation)
            .prove(.removeVoter, of: node, in: VotingGroup.group, askedBy: node).refusal?.code
    }

    @Test func `a voter leaves only while a majority is healthy before and after`() {
        #expect(refusal(toRemove: 3, healthy: 0b0011) == .quorumNow)
        #expect(refusal(toRemove: 3, healthy: 0b0111) == nil)
        #expect(refusal(toRemove: 1, healthy: 0b0111) == nil)
    }

    @Test(arguments: [(0b01111, true), (0b00111, false)])
    func `one of five may stop while three others are healthy`(healthy: Int, mayStop: Bool) {
        let situation = VotingGroup(count: 5, healthy: healthy, desired: 5).situation()
        let conditions = StopConditions(ObservedGroup(situation, VotingGroup.group))
        let refusal = conditions.refusalToStop(VotingGroup.name(1), allowIfAlreadyDown: false)
        #expect((refusal == nil) == mayStop)
    }

    /// The second voter reports that it cannot reach the third one.
    @Test(arguments: [(3, 0, false), (3, 1, true), (3, 2, true), (4, 0, true), (5, 0, true)])
    func `a voter goes only if one of the others reaches a majority`(
        count: Int, voter: Int, mayGo: Bool
    ) {
        var problem = NodeProblem(untyped: .other, "its server cannot reach another one")
        problem.unreached = [VotingGroup.name(2)]
        let situation = VotingGroup(count: count, healthy: (1 << count) - 1, desired: 3).situation {
            state in
            state.nodes.update(VotingGroup.name(1)) { $0.problems = [problem] }
        }
        let node = VotingGroup.name(voter)
        let stop = StopConditions(ObservedGroup(situation, VotingGroup.group))
            .refusalToStop(node, allowIfAlreadyDown: false)
        let removal = QuorumProver(situation).prove(
            .removeVoter, of: node, in: VotingGroup.group, askedBy: node, overrides: [.belowFloor])
        let apart = Refusal.votersApart(
            in: VotingGroup.group, node, VotingGroup.name(1), VotingGroup.name(2))
        #expect(stop == (mayGo ? nil : apart))
        #expect(removal.refusal == (mayGo ? nil : apart))
    }

    @Test func `an old view proves nothing, and does not show a lost group either`() {
        let situation = VotingGroup(count: 3, healthy: 0b111, desired: 3).situation(after: 600)
        let group = ObservedGroup(situation, VotingGroup.group)
        #expect(group.refusalIfViewIsUnusable?.code == .stale)
        #expect(GroupAvailability(group).condition == .unknown)
    }

    /// Outages of the log make all nodes unstable at once.
    @Test(arguments: [(2, nil), (3, Refusal.Code.damped)])
    func `if all nodes are unstable, a learner is promoted unless the majority grows`(
        voters: Int, reason: Refusal.Code?
    ) {
        let proof = proofAmongUnstable(.promote, of: learner, voters: voters)
        #expect(proof.refusal?.code == reason && proof.overridden.isEmpty)
    }

    @Test func `unstable voters do not hide another reason for a refusal`() {
        let proof = proofAmongUnstable(.addLearner, of: spare, voters: 2)
        #expect(proof.refusal?.code == .learnerSlot)
    }

    private let learner = NodeID(unchecked: "w")
    private let spare = NodeID(unchecked: "x")

    private func proofAmongUnstable(_ change: Proof.Change, of node: NodeID, voters: Int) -> Proof {
        let all = (1 << voters) - 1
        var voting = VotingGroup(count: voters, healthy: all, desired: 3, learner: learner)
        voting.outsider = spare
        let situation = voting.situation { state in
            state.policy?.learnersMax = 1
            state.nodes.updateAll { $0.flaps.add(FlapScore.dampedFrom, at: VotingGroup.now) }
        }
        return QuorumProver(situation).prove(change, of: node, in: VotingGroup.group, askedBy: node)
    }
}
