import MusterCore
import MusterDemoCommand
import MusterFleet
import MusterLog
import MusterModel
import MusterState
import MusterVerdicts
import MusterViews

/// The story of `muster demo rabbitmq`.
struct RabbitStory: DemoStory {
    static let cluster = ClusterID(unchecked: "rabbitmq")
    static let replicas = 3
    /// How many queues are changed at the same time. They are small, so this may be many.
    static let movesMax = 50
    /// The beginning of the names of queues that are deleted soon.
    static let shortLived = "short-"

    let observer: StoryObserver
    let servers: RabbitServers
    let writer: any DemoWriter
    /// The names of the queues that exist during all parts.
    let queues: [String]

    /// - Parameter queues: how many queues exist during all parts.
    init(
        log: any EventLog, servers: RabbitServers, queues: Int,
        tell: @escaping @Sendable (StoryLine) -> Void
    ) {
        self.servers = servers
        self.queues = (1...queues).map { "orders-\($0)" }
        // Lines about each queue would be too many. The story counts the queues instead.
        observer = Self.observer(in: log) { line in
            if !Self.isQueue(line.subject) { tell(line) }
        }
        writer = RabbitWriter(self.queues) { servers.urls }
    }

    private static func isQueue(_ subject: String) -> Bool {
        subject.contains("orders-") || subject.contains(shortLived)
    }

    func play(_ part: RabbitPart) async throws -> DemoEnd {
        switch part {
        case .form: try await form()
        case .keep: try await keep()
        case .join: try await join()
        case .grow: try await growByHand()
        case .lose: try await lose()
        case .replace: try await replace()
        case .upgrade: try await upgrade()
        }
    }

    // MARK: The state of the queues

    /// The brokers that belong to the cluster.
    var members: [NodeID] {
        state.map { state in state.nodes.keys.filter { state.membership(of: $0) == .member } } ?? []
    }

    /// How many of the lasting queues have the wanted replicas, all on brokers that are up with their
    /// disks.
    private func whole(_ state: ClusterState) -> Int {
        state.groups.count { group, known in
            Self.isLasting(group) && known.move == nil && known.voters.count == Self.replicas
                && known.configuration?.members.allSatisfy { member in
                    guard let node = state.nodes[member.node] else { return false }
                    return node.liveness == .up && member.isOn(node.identity.store)
                } ?? false
        }
    }

    func isWhole(_ state: ClusterState) -> Bool { whole(state) == queues.count }

    /// Whether the queue exists during all parts. RabbitMQ declares the others on any broker.
    static func isLasting(_ group: GroupID) -> Bool { group.text.hasPrefix("orders-") }

    /// The lasting queues with a replica on the broker.
    func queues(on node: NodeID) -> [GroupID] {
        state?.groups(of: node).filter { Self.isLasting($0) } ?? []
    }

    /// Waits for a state of the cluster, and tells how many queues are as they should be.
    func follow(_ what: String, _ isSo: (ClusterState) -> Bool) async throws {
        var told = (count: -1, at: ContinuousClock.now - .seconds(60))
        try await wait(what) { state in
            if isSo(state) { return true }
            let count = whole(state)
            if count != told.count, ContinuousClock.now - told.at > .seconds(3) {
                say(
                    "\(count) of \(queues.count) queues have \(Self.replicas) replicas on running "
                        + "brokers")
                told = (count, .now)
            }
            return false
        }
    }

    func settle() async throws {
        try await follow("every queue has its replicas, and every broker is up") { state in
            isWhole(state) && state.changes.isEmpty && state.freeze == nil
                && members.allSatisfy {
                    state.nodes[$0]?.liveness == .up && state.nodes[$0]?.removal == nil
                }
        }
    }

    func grow(to count: Int) async throws {
        while members.count < count {
            say("one more broker is added before the next part")
            _ = try await add()
        }
    }

    // MARK: The parts

    private func form() async throws -> DemoEnd {
        let nodes = try (0..<3).map { _ in try servers.next() }
        try servers.found(nodes)
        for node in nodes {
            try await until("\(node) has started") { servers.isStarted(node) }
        }
        say("the brokers run; \(queues.count) queues are declared on one of them")
        let client = RabbitClient(limit: .seconds(60))
        try await client.declare(queues, at: servers.urls[0])
        for node in nodes { try servers.startAgent(node) }
        try await wait("Muster knows all queues") { state in
            nodes.allSatisfy { state.membership(of: $0) == .member }
                && isWhole(state)
        }
        var policy = DemoPolicy.patch
        policy.replicas = UInt32(Self.replicas)
        policy.placement = .observe
        // Busy brokers are observed late. A repair that waited for that would let others pass.
        policy.lease = .seconds(5)
        policy.observationAgeMax = .seconds(10)
        policy.removalDelay = .seconds(15)
        policy.changeLimit = .seconds(10)
        policy.movesMax = UInt32(Self.movesMax)
        // All brokers share one machine, whose disk may be well filled.
        (policy.movesPerNodeMax, policy.diskUseMax) = (UInt32(Self.movesMax), 100)
        try await ask(.configure(policy))
        try expectCommands([:])
        return DemoEnd(sentence: "Muster knows all queues, and no command", look: nodes[0])
    }

    /// Lets Muster move replicas, if it may not.
    func allow() async throws {
        if state?.policy?.placement == .act { return }
        var policy = PolicyPatch()
        policy.placement = .act
        try await ask(.configure(policy))
    }

    private func keep() async throws -> DemoEnd {
        try await allow()
        try await wait("the brokers lead a similar number of queues") { state in
            let counts = members.map { leads($0, state) }
            // Small differences stay.
            return isWhole(state)
                && (counts.min() ?? 0) * counts.count * 4 >= queues.count * 3
        }
        let counts = members.map { node in
            "\(node) leads \(state.map { leads(node, $0) } ?? 0)"
        }
        return DemoEnd(sentence: counts.joined(separator: ", "), look: members[0])
    }

    private func leads(_ node: NodeID, _ state: ClusterState) -> Int {
        state.groups.count { $0.value.leader == node }
    }

    private func join() async throws -> DemoEnd {
        let node = try await add()
        return DemoEnd(sentence: "\(node) has \(queues(on: node).count) replicas", look: node)
    }
}
