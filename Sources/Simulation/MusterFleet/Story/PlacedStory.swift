package import MusterLog
internal import MusterModel
internal import MusterState

/// The demonstration of `muster dev --replicas`: groups with replicas on some of the nodes. They grow
/// from one replica, a new node gets its share, one node dies and another one is emptied.
package struct PlacedStory: Story {
    private static let groups = (1...8).map { GroupID(unchecked: "g\($0)") }

    package let observer: StoryObserver
    private let fleet: FleetService
    private let replicas: Int
    /// One more than a group needs, so that one node can fail.
    private let nodes: [NodeID]

    package init(
        log: any EventLog, fleet: FleetService, partitions: UInt32, replicas: Int,
        tell: @escaping @Sendable (StoryLine) -> Void
    ) {
        self.fleet = fleet
        self.replicas = replicas
        nodes = (1...replicas + 2).map { NodeID(unchecked: "n\($0)") }
        observer = StoryObserver(
            "dev", of: DevStory.cluster, in: log, partitions: partitions, tellsFacts: true,
            tell: tell)
    }

    /// Runs the story.
    ///
    /// - Throws: `StoryFailure` if an expected event does not happen in time.
    package func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await observer.run() }
            try await grow()
            try await lose()
            try await drain()
        }
    }

    private func grow() async throws {
        say("one node has \(Self.groups.count) groups; each is to have \(replicas) replicas")
        var policy = DevStory.policy
        policy.replicas = UInt32(replicas)
        policy.votersMin = 1
        try await request(.configure(policy))
        fleet.start(nodes[0]) { fleet in
            for group in Self.groups {
                fleet.found(
                    group, on: NodeID(unchecked: "n1"), capabilities: Capabilities(learnersMax: 2),
                    commit: 1000, bytes: 1_000_000)
            }
        }
        for node in nodes.dropFirst().dropLast() { fleet.start(node) }
        try await wait("every group has its replicas") { isSettled($0) }
        say("another node starts; it gets its share")
        fleet.start(nodes[replicas + 1])
        try await wait("the new node has replicas") { state in
            isSettled(state) && !state.groups(of: nodes[replicas + 1]).isEmpty
        }
    }

    private func lose() async throws {
        say("n2 fails for good; its replicas move to the other nodes")
        fleet.kill(nodes[1])
        try await wait("n2 is removed") { state in
            state.membership(of: nodes[1]) == .removed && isSettled(state)
        }
    }

    private func drain() async throws {
        if nodes.count - 2 < replicas { return }
        say("an operator empties n1")
        try await ask(.drain(node: nodes[0]))
        try await wait("n1 is empty") { $0.groups(of: nodes[0]).isEmpty && isSettled($0) }
    }

    private func isSettled(_ state: ClusterState) -> Bool {
        state.moves.isEmpty
            && Self.groups.allSatisfy { state.groups[$0]?.voters.count == replicas }
    }
}
