import MusterListSimulation
import MusterModel
import Testing

/// Several managers fold only the partitions that they need.
struct SharedWorkTests {
    private let stage = ListStage(ListStage.Options())
    private let home = Partitioner.partition(of: ClusterID(unchecked: "web"), count: 2)
    private var other: Int32 { 1 - home }

    init() async throws {
        for number in 1...3 { try await stage.startManager(number) }
        stage.assign([home], to: 1)
        stage.assign([other], to: 2)
        stage.assign([], to: 3)
        try stage.wait(.seconds(2))
        try join("n1")
    }

    private func join(_ node: String, toOtherPartition: Bool = false) throws {
        let event = ListInput(
            event: "nodeUp", of: node, in: "web", id: node, ["keepsData": .flag(false)])
        try stage.append(event, toOtherPartition: toOtherPartition)
        try stage.wait(.seconds(3))
    }

    private var versions: [UInt64] { stage.published("web").distinctCommands.compactMap(\.version) }

    @Test func `each manager follows its own partitions, and one without any follows all`() {
        #expect((1...3).map(stage.followedPartitions) == [[home], [other], [0, 1]])
    }

    @Test func `a takeover continues from the decisions of the last owner`() throws {
        stage.crashManager(1)
        stage.assign([0, 1], to: 2)
        try join("n2")
        #expect(stage.followedPartitions(of: 2) == [0, 1])
        #expect(versions == [1, 2])
    }

    @Test func `a misplaced event is decided on the present state of its cluster`() throws {
        try join("n2", toOtherPartition: true)
        try join("n3")
        #expect(stage.followedPartitions(of: 2) == [0, 1])
        #expect(stage.followedPartitions(of: 1) == [home])
        #expect(versions == [1, 2, 3])
    }
}
