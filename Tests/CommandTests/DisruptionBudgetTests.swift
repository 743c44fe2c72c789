import MusterAPI
import MusterModel
import Testing

/// The budget is all that protects the quorum while the manager is away.
struct DisruptionBudgetTests {
    private static let nodes = (0..<5).map { NodeID(unchecked: "kv-etcd-\($0)") }

    private static func subsets(of nodes: some Collection<NodeID>) -> [Set<NodeID>] {
        nodes.reduce([[]]) { subsets, node in subsets + subsets.map { $0.union([node]) } }
    }

    @Test(arguments: [3, 4, 5])
    func `at rest, a minority may be evicted`(size: Int) {
        let all = Set(Self.nodes.prefix(size))
        #expect(
            DisruptionBudget.minAvailable(members: all, voters: all, leaving: [], ready: all)
                == size / 2 + 1)
    }

    @Test(arguments: [3, 4, 5])
    func `a majority stays, whichever removals happen after the budget was written`(voterCount: Int)
    {
        let voters = Set(Self.nodes.prefix(voterCount))
        let leaving = Set(Self.nodes.dropFirst(3))
        for ready in Self.subsets(of: Self.nodes) {
            let least = DisruptionBudget.minAvailable(
                members: voters, voters: voters, leaving: leaving, ready: ready)
            for removed in Self.subsets(of: leaving) {
                let remaining = voters.subtracting(removed)
                for left in Self.subsets(of: ready) where left.count >= least {
                    #expect(2 * left.intersection(remaining).count > remaining.count)
                }
            }
        }
    }
}
