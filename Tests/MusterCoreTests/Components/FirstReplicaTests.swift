import MusterAllocator
import MusterModel
import MusterState
import MusterVerdicts
import Testing

/// Rule 8.2: a balanced cluster has a member with a new disk, whose server a stream waits for.
struct FirstReplicaTests {
    private let empty = NodeID(unchecked: "empty")
    private let reporter = VotingGroup.name(0)

    /// The nodes to which automation begins to move a replica.
    private func targets(_ change: (inout ClusterState) -> Void = { _ in }) -> [NodeID?] {
        var voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)
        voting.outsider = empty
        var inventory = Inventory()
        inventory.protected = [
            CopyScene.stream("events", on: [reporter, VotingGroup.name(1)], behind: [empty])
        ]
        let situation = voting.situation { state in
            state.policy?.replicas = 3
            state.policy?.placement = .act
            state.nodes.update(reporter) { $0.inventory = inventory }
            state.nodes.update(empty) {
                $0.isAdmitted = true
                $0.problems = [NodeProblem(untyped: .serverDown, "the broker does not run")]
            }
            change(&state)
        }
        var targets: [NodeID?] = []
        MoveScheduler(Allocator(situation)).evaluate { _, verdict in
            for case .move(.started(_, let move, _)) in verdict.events {
                targets.append(move.newNode)
            }
            return true
        }
        return targets
    }

    @Test func `the node gets a replica`() {
        #expect(targets() == [empty])
    }

    @Test func `nothing moves if no group waits, or if the server runs`() {
        #expect(targets { $0.nodes.update(reporter) { $0.inventory = nil } }.isEmpty)
        #expect(targets { $0.nodes.update(empty) { $0.problems = [] } }.isEmpty)
    }

    @Test func `nothing moves against the policy or a drain`() {
        let whileObserving = targets { $0.policy?.placement = .observe }
        #expect(whileObserving.isEmpty)
        #expect(targets { $0.nodes.update(empty) { $0.drained = VotingGroup.now } }.isEmpty)
    }

    @Test func `nothing moves while the former disk has a last copy`() {
        var lastCopies = LastCopies()
        lastCopies.missing = [
            .init(Identifier(high: 9, low: 9), groups: [CopyScene.stream("single", on: [empty])])
        ]
        #expect(targets { $0.nodes.update(empty) { $0.lastCopies = lastCopies } }.isEmpty)
    }
}
