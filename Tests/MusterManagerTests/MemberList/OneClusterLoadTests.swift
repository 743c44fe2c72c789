import MusterJournal
import MusterList
import MusterLog
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// The list `orders` shares its partition with a busy neighbour.
struct OneClusterLoadTests {
    private static let neighbour = ClusterID(unchecked: "shop")

    private var world: ListWorld
    private var neighbourCount = 0

    init() async throws {
        world = try await ListWorld(members: ["n1", "n2", "n3", "n4", "n5"])
        try await world.wait(6)
        try await growNeighbour(by: 40)
        // The neighbour is ahead of its snapshot, and keeps the floor of the checkpoint low.
        try await growNeighbour(by: 3)
    }

    /// Ends with a checkpoint.
    private mutating func growNeighbour(by count: Int) async throws {
        for _ in 0..<count {
            neighbourCount += 1
            let event = LifecycleEvent(.nodeUp, of: "s\(neighbourCount)".node)
            world.append(.fact(.lifecycle(event)), to: Self.neighbour)
            try await world.settle()
        }
        // The first wait ends with a decision that records the published commands.
        for _ in 0..<2 { try await world.wait(6) }
    }

    private func load(_ cluster: ClusterID?) async throws -> Projection {
        var loader = ProjectionLoader()
        loader.cluster = cluster
        return try await loader.load(world.manager.log.memoryLog())
    }

    @Test func `an unchanged list needs no record and no state of its neighbour`() async throws {
        let (own, all) = (try await load(ListWorld.cluster), try await load(nil))
        #expect(all.recordCount >= 3 && all.snapshotCount == 2)
        #expect(own.recordCount == 0)
        #expect(own.snapshotCount == 1 && own.hasLeftOutClusters)
        #expect(own.clusters == [world.state])
    }

    @Test(arguments: [false, true])
    mutating func `a change after its snapshot is read`(hasCheckpoint: Bool) async throws {
        try await world.send(.nodeDown, "n2")
        if hasCheckpoint { try await growNeighbour(by: 1) }
        let own = try await load(ListWorld.cluster)
        #expect(own.recordCount > 0)
        #expect(own.clusters == [world.state])
    }

    @Test func `for an unknown name, the other clusters are read`() async throws {
        let found = try await load(ClusterID(unchecked: "order"))
        #expect(found.clusters.map(\.id) == [ListWorld.cluster, Self.neighbour])
    }
}
