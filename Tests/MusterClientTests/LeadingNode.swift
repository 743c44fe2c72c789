import Foundation
import MusterAgent
import MusterLog
import MusterModel
import MusterRuntime
import MusterSQLite
import MusterTesting
import MusterWire
import Synchronization

/// A simulated server on n1, which leads a group with the learner n2. It removes a member when
/// `allowRemovals` was called, or refuses every command.
final class LeadingNode: Executor {
    private let mayRemove = Latch()
    private let refuses: Bool
    private let group: Mutex<ScriptedGroup>

    /// - Parameter refuses: whether the server refuses every command.
    init(refuses: Bool = false) {
        self.refuses = refuses
        // The reports name no stores.
        let store = Identifier(high: 0, low: 0)
        let leader = NodeIdentity(
            node: NodeID(unchecked: "n1"), store: store, start: Incarnation(1))
        var group = ScriptedGroup(voters: [leader], term: 7)
        group.change(NodeID(unchecked: "n2"), .init(store: store, role: .learner, match: 0))
        self.group = Mutex(group)
    }

    /// Lets removals complete. Until then they stay in progress.
    func allowRemovals() { mayRemove.open() }

    var names: [String] { group.withLock { $0.members.keys.map(\.text) } }

    func observe() async throws(ExecutorProblem) -> NodeObservation {
        let name = GroupID(unchecked: "g1")
        let report = group.withLock { $0.report(as: name, namesStores: false, unreached: []) }
        let entry = NodeGroup(group: name, capabilities: Capabilities(), applied: report.applied)
        return NodeObservation(blank: false, list: [entry], groups: [report])
    }

    func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome { .succeeded(detail: "") }

    func prepare(_ work: Work) async -> Preparation {
        if refuses { return .over(.failed(.rejected, retryable: false, "not here")) }
        return .conditional { [self] in
            await mayRemove.wait()
            group.withLock { $0.apply(work.command) }
            return .succeeded(detail: "")
        }
    }

    /// Runs the agent of n1 while the body runs.
    func withAgent(
        in world: ClientWorld, _ body: @escaping @Sendable () async throws -> Void
    ) async throws {
        var settings = AgentSettings(cluster: ClientWorld.id)
        settings.heartbeatInterval = .milliseconds(100)
        settings.observationInterval = .milliseconds(100)
        let agent = Agent(
            log: try await SQLiteLog.open(path: world.folder + "/muster.db"), settings: settings,
            folder: try NodeFolder(
                world.data("n1"), cluster: ClientWorld.id, node: NodeID(unchecked: "n1")),
            executor: self, logger: .silent, closesLog: true)
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            defer { tasks.cancelAll() }
            tasks.addTask { try await agent.run() }
            try await body()
        }
    }
}

extension ClientWorld {
    static let id = ClusterID(unchecked: "orders")

    /// Gives the cluster a policy. Without one, requests for changes are refused. No test waits for
    /// a silent node, so the limits are long.
    func configure() async throws {
        var patch = PolicyPatch()
        patch.heartbeatInterval = .seconds(30)
        patch.lease = .seconds(300)
        patch.removalDelay = .seconds(3600)
        patch.observationInterval = .milliseconds(500)
        patch.observationAgeMax = .seconds(300)
        patch.changeLimit = .seconds(600)
        patch.stabilization = .milliseconds(500)
        patch.votersMin = 1
        let request = Request(
            id: RequestID(unchecked: "policy"), principal: Principal(unchecked: "test"),
            reason: "", validFor: Request.validityDefault, onlyAt: nil, overrides: [],
            action: .configure(patch))
        let record = InputMessage(Self.id, .request(request)).outgoing(
            EventOrigin(id: "policy", source: "/test"))
        let log = try await SQLiteLog.open(path: folder + "/muster.db")
        _ = try await log.append(
            NewRecord(
                TopicPartition(record.topic, Partitioner.partition(of: Self.id, count: 4)),
                key: record.key, headers: record.headers, value: record.value))
        await log.close()
    }
}
