package import MusterLog
package import MusterModel
internal import MusterState

/// The demonstration of `muster dev --raft`: three voters form a cluster of two groups, a fourth joins
/// under load, one dies and is removed when its deadline has passed and a majority allows it, and
/// one returns in time. It takes about 20 seconds.
///
/// The story controls the simulated nodes and sends ordinary requests to the manager. The lines
/// that it prints are read from the log.
package struct DevStory: Story {
    package static let cluster = ClusterID(unchecked: "dev")
    private static let names = ["n1", "n2", "n3", "n4"].map(NodeID.init(unchecked:))
    private static let groups = ["g1", "g2"].map(GroupID.init(unchecked:))

    package let observer: StoryObserver
    private let fleet: FleetService

    package init(
        log: any EventLog, fleet: FleetService, partitions: UInt32,
        tell: @escaping @Sendable (StoryLine) -> Void
    ) {
        self.fleet = fleet
        observer = StoryObserver(
            "dev", of: Self.cluster, in: log, partitions: partitions, tellsFacts: true, tell: tell)
    }

    /// The initial fleet, without nodes.
    package static func fleet() -> Fleet { Fleet(cluster: cluster, now: FleetService.now) }

    /// Creates the two groups on the first node.
    @Sendable private static func found(_ fleet: inout Fleet) {
        let capabilities = Capabilities(seed: .external, learnersMax: 2)
        for group in groups {
            fleet.found(
                group, on: names[0], capabilities: capabilities, commit: 1000, bytes: 8_000_000)
            // Keep the entries that an absent node will need, because this engine has no snapshots.
            fleet.groups.update(group) { $0.entriesKept = 1_000_000 }
        }
    }

    /// The policy of the story: the usual values, but faster.
    package static var policy: PolicyPatch {
        var patch = PolicyPatch()
        patch.joinPolicy = .open
        patch.heartbeatInterval = .milliseconds(200)
        patch.lease = .milliseconds(800)
        patch.trustDelay = .milliseconds(500)
        patch.removalDelay = .milliseconds(3000)
        patch.stabilization = .milliseconds(400)
        patch.observationInterval = .milliseconds(100)
        patch.observationAgeMax = .milliseconds(1000)
        patch.backoffMin = .milliseconds(100)
        patch.concurrentSyncsMax = 4
        patch.concurrentSyncsPerSourceMax = 4
        patch.learnersMax = 2
        return patch
    }

    /// Runs the story.
    ///
    /// - Throws: `StoryFailure` if an expected event does not happen in time.
    package func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask { try await observer.run() }
            try await form()
            try await grow()
            try await lose()
            try await keep()
        }
    }

    // MARK: Chapters

    private func form() async throws {
        say("n1, n2 and n3 form a cluster with the Raft groups g1 and g2", as: .prelude)
        try await request(.configure(Self.policy))
        fleet.start(Self.names[0], founding: Self.found)
        try await wait("n1 leads both groups") { state in
            Self.groups.allSatisfy { state.groups[$0]?.voters == [Self.names[0]] }
        }
        say("two more nodes start; they get the data before they become members", as: .note)
        fleet.start(Self.names[1])
        fleet.start(Self.names[2])
        try await wait("three voters in both groups") { votes($0, 3) && $0.changes.isEmpty }
    }

    private func grow() async throws {
        say("a fourth node joins while clients write 2,000 entries a second")
        fleet.machines.with { fleet in
            fleet.speed.writes = 2000
            fleet.grow(to: 40_000_000)
        }
        fleet.start(Self.names[3])
        try await wait("n4 votes in both groups") { votes($0, 4) }
        try await wait("n4 has joined") { $0.changes.isEmpty }
    }

    private func lose() async throws {
        let (dead, restarted) = (Self.names[3], Self.names[2])
        say("n4 fails")
        fleet.kill(dead)
        try await wait("the removal of n4 has a deadline") {
            $0.nodes[dead]?.removal != nil
        }
        // A stall that is longer than the lease restarts the deadline. After a shorter one, there
        // is still time to stop n3.
        try await countDown(dead, until: .milliseconds(1500))
        say("n3 restarts; without it, only two of four voters are left, which is no majority")
        fleet.stop(restarted)
        try await wait("the removal is blocked") { state in
            // If n3 has stopped too late, the removal has begun, and needs n3 to end.
            guard let removal = state.nodes[dead]?.removal else { return true }
            return removal.blocked != nil || state.changes[dead] != nil
        }
        fleet.start(restarted)
        try await wait("n4 is removed") {
            $0.membership(of: dead) == .removed
        }
    }

    private func keep() async throws {
        let held = Self.names[1]
        say("n2 hangs for a short time")
        fleet.hang(held)
        try await wait("the removal of n2 has a deadline") {
            $0.nodes[held]?.removal != nil
        }
        try await countDown(held, until: .milliseconds(1500))
        fleet.resume(held)
        try await wait("the removal of n2 is cancelled") {
            $0.nodes[held]?.removal == nil && $0.nodes[held]?.liveness == .up
        }
        try await wait("all other nodes are up again") {
            $0.nodes.allSatisfy { $0.value.liveness == .up || $0.key == Self.names[3] }
        }
        say("an operator requests the removal of n3")
        _ = try await refusal(of: .remove(node: Self.names[2]))
    }

    private func votes(_ state: ClusterState, _ count: Int) -> Bool {
        Self.groups.allSatisfy { state.groups[$0]?.voters.count == count }
    }

    private func countDown(_ node: NodeID, until rest: Duration) async throws {
        var told: Int64 = .max
        try await wait("the deadline of \(node) is near") { state in
            guard let due = state.nodes[node]?.removal?.due else { return true }
            let left = due - FleetService.now
            if left <= rest { return true }
            let seconds = (left.milliseconds + 999) / 1000
            if seconds < told {
                told = seconds
                observer.tell(
                    StoryLine(
                        at: FleetService.now, subject: node.text, text: "removal in \(seconds) s"))
            }
            return false
        }
    }
}
