import MusterModel
import Testing

/// Rule 6.15: a join whose server was started, and may add itself as a voter at any moment.
struct SelfAddingServerTests: Deciding {
    var state: ClusterState
    var evidence: Evidence
    private let newcomer = NodeID(unchecked: "new")

    init() {
        var group = VotingGroup(count: 3, healthy: 0b111, desired: 3)
        (group.capabilities.votesOnStart, group.capabilities.learnersMax) = (true, 0)
        (group.capabilities.startsAfterAdd, group.capabilities.seed) = (false, .raft)
        group.outsider = newcomer
        (state, evidence) = (group.state, group.evidence)
        evidence.nodes[newcomer] = evidence.nodes[VotingGroup.name(1)]
        evidence.nodes.update(newcomer) { [newcomer] in $0.identity = VotingGroup.identity(newcomer)
        }
    }

    @Test mutating func `the join is neither cancelled nor superseded meanwhile`() throws {
        #expect(ask(.add(node: newcomer, role: .voter, groups: .all, wipe: nil)) == nil)
        decide(.wake(.seats(VotingGroup.group)))
        try #require(state.seats[newcomer, VotingGroup.group]?.step.hasCommand == true)
        #expect(ask(.cancel(node: newcomer)) == .changeInFlight)
        #expect(ask(.remove(node: newcomer)) == .changeInFlight)
        #expect(state.changes[newcomer]?.kind == .join)
    }
}
