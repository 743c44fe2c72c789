import MusterClient
import MusterTesting
import Testing

@Suite(.timeLimit(.minutes(30)))
struct LocalNodeTests {
    private actor Service: ClusterService {
        private(set) var data: String?
        private(set) var members: [String] = []
        private(set) var isStopped = false
        private let failsHalfway: Bool

        init(_ data: String? = nil, failsHalfway: Bool = false) {
            self.data = data
            self.failsHalfway = failsHalfway
        }

        var hasData: Bool { data != nil }
        func membersChanged(to membership: Membership) { members = membership.members.map(\.name) }
        func stop() { isStopped = true }

        func copy(from source: CopySource) throws {
            data = failsHalfway ? "half" : "of \(source.address)"
            if failsHalfway { throw CancellationError() }
        }
    }

    private func withFounder(
        _ founder: Service = Service("first"),
        _ body: (MemoryCluster, LocalNode) async throws -> Void
    ) async throws {
        try await MemoryCluster.with(PolicyChange(membership: .events)) { world in
            try await body(world, synced(world.start("n1", founder)))
        }
    }

    @discardableResult
    private func synced(_ node: LocalNode) async throws -> LocalNode {
        try await eventually("the node is in sync") { node.syncStatus == .synced }
        return node
    }

    @Test func `a node copies and joins, and the last copy leaves only after that`() async throws {
        let (founder, second) = (Service("first"), Service())
        try await withFounder(founder) { world, first in
            await #expect(throws: ClientError.self) {
                try await first.leave(waitingUpTo: .seconds(1))
            }
            #expect(await !founder.isStopped)
            try await synced(world.start("n2", second))
            try await first.leave()
            #expect(await second.data == "of n1:4000")
            #expect(await founder.isStopped)
            try await eventually("the other node is told") { await second.members == ["n2"] }
        }
    }

    @Test func `a node with data founds a list without any set-up, and the next node copies`()
        async throws
    {
        try await MemoryCluster.with(nil) { world in
            try await synced(world.start("n1", Service("first")))
            let second = Service()
            try await synced(world.start("n2", second))
            #expect(await second.data == "of n1:4000")
            try await eventually("it is told") { await second.members == ["n1", "n2"] }
        }
    }

    @Test func `a node without data founds a list in which nobody copies`() async throws {
        try await MemoryCluster.with(nil) { world in
            try await synced(world.startWithoutData("n1"))
            try await synced(world.startWithoutData("n2", leavesAtEnd: true))
            let feed = try await MemberFeed("orders", log: world.log)
            #expect(try await feed.membership().members.map(\.address) == ["n1:4000", "n2:4000"])
            try await world.stop("n2")
            for try await membership in feed.memberships() where membership.version == 3 {
                #expect(membership.members.map(\.name) == ["n1"])
                break
            }
            await feed.close()
        }
    }

    @Test func `a node without data never becomes a member of a list with data`() async throws {
        try await withFounder { world, first in
            try await world.startWithoutData("n2")
            try await eventually("it tries to join") {
                try await first.membership().node("n2")?.standing == .joining
            }
            #expect(try await first.membership().members.map(\.name) == ["n1"])
        }
    }

    @Test func `a node with data copies nothing unless the order allows it`() async throws {
        try await withFounder { world, _ in
            let service = Service("own")
            try await world.start("n2", service)
            try await world.waitForWarning("muster add n2")
            let answer = try await world.cluster.ask(
                .replace("n1", with: "n2"), because: "test", as: "test")
            #expect(answer.outcome != .completed)
            #expect(await service.data == "own")
        }
    }

    @Test func `own data is overwritten only by request, and a removed service is stopped`()
        async throws
    {
        try await withFounder { world, first in
            let service = Service("own")
            let second = try await world.start("n2", service)
            try await eventually("a finding names it") {
                try await world.cluster.findings().contains { $0.nodes == ["n2"] }
            }
            #expect(await service.data == "own" && second.syncStatus == .notStarted)
            #expect(try await first.add("n2").outcome == .completed)
            try await eventually("it is told") { await service.members == ["n1", "n2"] }
            #expect(try await first.remove("n2").outcome == .completed)
            try await eventually("it is stopped") { await service.isStopped }
            try await second.leave()
        }
    }

    @Test(arguments: [true, false])
    func `after a restart with half a copy or without its data, a node copies again`(isHalf: Bool)
        async throws
    {
        try await withFounder { world, _ in
            let earlier = Service(failsHalfway: isHalf)
            let node = try await world.start("n2", earlier)
            try await eventually("it has copied") {
                await earlier.data == "half" || node.syncStatus == .synced
            }
            try await world.stop("n2")
            #expect(await earlier.isStopped)
            let later = Service(isHalf ? "half" : nil)
            try await synced(world.start("n2", later))
            #expect(await later.data == "of n1:4000")
        }
    }

    @Test func `a founder that has no data yet stays in sync after a restart`() async throws {
        try await withFounder(Service()) { world, _ in
            try await world.stop("n1")
            try await synced(world.start("n1", Service()))
        }
    }

    @Test func `data that returns after a late mount is not overwritten`() async throws {
        try await withFounder { world, _ in
            try await synced(world.start("n2", Service()))
            for name in ["n2", "n1"] { try await world.stop(name) }
            let unmounted = try await world.start("n1", Service())
            try await eventually("it has lost its data") { unmounted.syncStatus == .syncing }
            try await world.stop("n1")
            try await synced(world.start("n2", Service("older")))
            let mounted = Service("newest")
            let node = try await world.start("n1", mounted)
            try await eventually("it waits for a person") {
                try await world.cluster.findings().contains {
                    $0.description.contains("muster add n1")
                }
            }
            #expect(await mounted.data == "newest" && node.syncStatus != .synced)
        }
    }

    @Test func `without a log the calls do nothing, unless the folder has belonged to a cluster`()
        async throws
    {
        try await withFounder { world, first in
            await #expect(throws: ClientError.self) {
                try await LocalNode(world.node("n1"), in: "orders", log: nil)
            }
            let (alone, service) = (
                try await LocalNode(world.node("n9"), in: "orders", log: nil), Service()
            )
            let running = Task { try await alone.run(service) }
            #expect((alone.mode, first.mode, alone.syncStatus) == (.standalone, .cluster, .synced))
            #expect(try await alone.remove("n1").outcome == .completed)
            try await alone.leave()
            running.cancel()
            try await running.value
            #expect(await service.members == ["n9"])
            #expect(try await first.membership().nodes.map(\.name) == ["n1"])
        }
    }
}
