import MusterClient
import MusterList
import MusterListMessages
import MusterMember
import MusterModel
import MusterTesting
import Testing

/// What the list knows of a `LocalNode`: its labels, its readiness, and which process has its name.
@Suite(.timeLimit(.minutes(30)))
struct NodeStandingTests {
    private func settings(at address: String) -> Node {
        var node = Node("w1", address: address)
        node.lease = .seconds(3)
        return node
    }

    /// Waits for a record about w1.
    @discardableResult
    private func record(in world: MemoryCluster, where isWanted: (ListMemberRecord) -> Bool)
        async throws -> ListMemberRecord
    {
        let feed = try await MemberFeed("orders", log: world.log)
        let follower = try await ViewFollower<ListMemberRecord>(feed)
        while true {
            if let found = follower.record(of: NodeID(unchecked: "w1")), isWanted(found) {
                await feed.close()
                return found
            }
            try await follower.readOn()
        }
    }

    @Test func `a node states its labels and its lease, and says when it is ready`() async throws {
        try await MemoryCluster.with(nil) { world in
            var settings = settings(at: "a:1")
            settings.labels = ["tier": "front"]
            let node = try await world.open(settings)
            node.markUnready()
            let running = Task { try await node.run() }
            defer { running.cancel() }
            let first = try await record(in: world) { $0.memberSince != nil }
            #expect(first.notReady == .unready && first.isWatched)
            #expect(first.labels.texts == ["tier=front"])
            node.markReady()
            try await record(in: world) { $0.notReady == nil }
            node.markUnready(because: "it catches up")
            let last = try await record(in: world) { $0.notReady == .unready }
            #expect(last.process == first.process)
        }
    }

    @Test func `labels and a lease out of bounds are refused`() async throws {
        try await MemoryCluster.with(nil) { world in
            var (labelled, leased) = (Node("w1"), Node("w1"))
            (labelled.labels, leased.lease) = (["two words": "x"], .milliseconds(999))
            for node in [labelled, leased] {
                await #expect(throws: ClientError.self) { try await world.open(node) }
            }
        }
    }

    @Test func `a twin is refused, ends no holder, and gets the name when the holder stops`()
        async throws
    {
        try await MemoryCluster.with(nil) { world in
            let holder = try await world.open(settings(at: "a:1"))
            let holding = Task { try await holder.run() }
            try await record(in: world) { $0.notReady == nil }
            let twin = try await world.open(settings(at: "b:1"))
            let waiting = Task { try await twin.run() }
            defer { waiting.cancel() }
            try await world.waitForWarning("this process is refused: another process at a:1")
            #expect((holder.syncStatus, twin.syncStatus) == (.synced, .notStarted))

            twin.markUnready(because: "it has waited")
            holding.cancel()
            try await holding.value
            try await record(in: world) { $0.address == "b:1" && $0.notReady == .unready }
        }
    }

    @Test func `a node that the list has forgotten announces itself anew`() async throws {
        try await MemoryCluster.with(nil) { world in
            let node = try await world.startWithoutData("w1")
            let first = try await record(in: world) { $0.notReady == nil }
            #expect(try await node.remove("w1").outcome == .completed)
            let answer = try await world.cluster.ask(.forget("w1"), because: "test", as: "test")
            #expect(answer.outcome == .completed)
            try await record(in: world) { $0.notReady == nil && $0.process != first.process }
        }
    }
}
