import Foundation
import MusterClient
import MusterManager
import MusterTesting
import Synchronization
import Testing

/// A manager on `memory:` and nodes in this process. It uses only the public API, as a service's own tests would.
final class MemoryCluster: Sendable {
    let cluster: Cluster
    let folder = FileManager.default.temporaryDirectory.appending(path: "muster-client-\(UUID())")
    let log: String
    private let running = Mutex<[String: Task<Void, any Error>]>([:])

    private let warnings = Mutex<[String]>([])

    private init(log: String) async throws {
        self.log = log
        cluster = try await Cluster("orders", log: log)
    }

    /// - Parameter policy: nil leaves the cluster without any set-up.
    static func with(_ policy: PolicyChange?, _ body: (MemoryCluster) async throws -> Void)
        async throws
    {
        let lines = Mutex<[String]>([])
        var options = Manager.Options()
        options.logSink = { line in lines.withLock { $0.append(line) } }
        let manager = try await Manager(log: "memory:", options: options)
        let managing = Task { try await manager.run() }
        defer { managing.cancel() }
        try await manager.waitUntilReady()
        #expect(lines.withLock { !$0.isEmpty })
        let world = try await MemoryCluster(log: manager.logURL)
        // No folder exists if no node has started.
        defer { try? FileManager.default.removeItem(at: world.folder) }
        defer { for task in world.running.withLock({ $0 }).values { task.cancel() } }
        if let policy {
            let answer = try await world.cluster.configure(policy, because: "test", as: "test")
            try #require(answer.outcome == .completed)
        }
        try await body(world)
        for name in world.running.withLock({ $0 }).keys { try await world.stop(name) }
    }

    func node(_ name: String) -> Node {
        var node = Node(name, data: folder.appending(path: name).path(), address: "\(name):4000")
        (node.heartbeatInterval, node.reportInterval) = (.milliseconds(200), .milliseconds(100))
        return node
    }

    @discardableResult
    func start(_ name: String, _ service: some ClusterService) async throws -> LocalNode {
        let local = try await open(node(name))
        running.withLock { $0[name] = Task { try await local.run(service) } }
        return local
    }

    /// A node that does not run yet.
    func open(_ node: Node) async throws -> LocalNode {
        try await LocalNode(node, in: "orders", log: log) { [self] line in
            warnings.withLock { $0.append(line) }
        }
    }

    func waitForWarning(_ part: String) async throws {
        try await eventually("a node says \(part)") {
            warnings.withLock { $0.contains { $0.contains(part) } }
        }
    }

    @discardableResult
    func startWithoutData(_ name: String, leavesAtEnd: Bool = false) async throws -> LocalNode {
        var node = Node(name, address: "\(name):4000")
        node.leavesAtEnd = leavesAtEnd
        let local = try await LocalNode(node, in: "orders", log: log) { _ in }
        running.withLock { $0[name] = Task { try await local.run() } }
        return local
    }

    func stop(_ name: String) async throws {
        let task = running.withLock { $0.removeValue(forKey: name) }
        task?.cancel()
        try await task?.value
    }
}
