import MusterAllocator
import MusterCore
import MusterModel
import MusterState
import MusterVerdicts
import Testing

@Suite struct AllocatorTests {
    private let member = VotingGroup.name(2)
    private let spare = NodeID(unchecked: "spare")
    private var voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)

    init() { voting.outsider = spare }

    private func allocator(replicas: UInt32, _ change: (inout ClusterState) -> Void = { _ in })
        -> Allocator
    {
        Allocator(
            voting.situation { state in
                state.policy?.replicas = replicas
                state.policy?.placement = .act
                change(&state)
            })
    }

    @Test func `a removal leaves the groups itself, unless replicas are placed`() {
        #expect(
            allocator(replicas: 0).strategy.groupsNeedingProof(byRemovalOf: member) == [
                VotingGroup.group
            ])
        #expect(allocator(replicas: 3).strategy.groupsNeedingProof(byRemovalOf: member).isEmpty)
    }

    @Test func `a placed node cannot go while no other one can take its replica`() {
        let alone = allocator(replicas: 3).strategy
        #expect(alone.refusalIfTooFewNodes(without: member, overrides: [])?.code == .floor)
        let withSpare = allocator(replicas: 3) { $0.nodes.update(spare) { $0.isAdmitted = true } }
        #expect(withSpare.strategy.refusalIfTooFewNodes(without: member, overrides: []) == nil)
    }

    @Test(arguments: [true, false])
    func `a manager looks at a placed node that has replicas, until it is admitted`(
        isAdmitted: Bool
    ) {
        let situation = allocator(replicas: 3) { state in
            state.nodes.update(member) { $0.isAdmitted = isAdmitted }
        }.situation
        let subjects = situation.cluster.subjectsToEvaluate(afterReportOf: nil)
        #expect(subjects.contains(.change(member)) == !isAdmitted)
    }

    @Test func `the replica of a drained node moves to the spare one`() {
        let allocator = allocator(replicas: 3) { state in
            state.nodes.update(spare) { $0.isAdmitted = true }
            state.nodes.update(member) { $0.drained = VotingGroup.now }
        }
        var first: Event?
        MoveScheduler(allocator).evaluate { _, verdict in
            first = verdict.events.first
            return first == nil
        }
        guard case .move(.started(_, let move, _))? = first else {
            Issue.record("no move begins")
            return
        }
        #expect(move.oldNode == member && move.newNode == spare)
    }
}
