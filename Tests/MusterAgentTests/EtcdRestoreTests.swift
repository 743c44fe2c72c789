import Foundation
import MusterAgent
import MusterCore
import MusterEtcd
import MusterModel
import MusterTesting
import Synchronization
import Testing

/// How agents notice that the data of an etcd was restored from a backup.
@Suite(.timeLimit(.minutes(30)))
struct EtcdRestoreTests {
    /// An etcd with one member and one key.
    private final class Server: Sendable {
        let index = Atomic(5_000)
        let pair = Mutex("")

        func answer(_ path: String, _ request: String) -> String {
            if path == "/v3/kv/put", let start = request.range(of: "\r\n\r\n") {
                pair.withLock { $0 = String(request[start.upperBound...]) }
            }
            let member = #"{"ID":"9","name":"n1","peerURLs":["\#(ClosedPort.urls[2])"]}"#
            return """
                {"header":{"cluster_id":"7","member_id":"9","raft_term":"2"},"leader":"9",
                 "raftIndex":"\(index.load(ordering: .relaxed))","raftTerm":"2","succeeded":true,
                 "members":[\(member)],"kvs":[\(pair.withLock { $0 })]}
                """
        }
    }

    @Test func `a lower Raft index is counted as one restore by all agents`() async throws {
        let server = Server()
        try await FakeEtcd.with(server.answer) { etcd in
            try await TemporaryFolder.with { files in
                let folder = try NodeFolder(
                    files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                let other = try NodeFolder(
                    files.file("n2"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                let options = EtcdOptions.patient(endpoint: etcd.url, peer: ClosedPort.urls[2])
                /// The number of restores from the view of a new process.
                func restores(_ folder: NodeFolder) async throws -> UInt64? {
                    let etcd = EtcdExecutor(options: options, folder: folder, hooks: nil)
                    let seen = try await etcd.observe()
                    await etcd.annotate()
                    return seen.engine?.recoveryEpoch
                }
                #expect(try await restores(folder) == 0)
                server.index.store(10, ordering: .relaxed)
                // An agent that has not seen the earlier data cannot detect the restore.
                #expect(try await restores(other) == 0)
                #expect(try await restores(folder) == 1)
                #expect(try await restores(other) == 1)
                server.index.store(11, ordering: .relaxed)
                #expect(try await restores(folder) == 1)
            }
        }
    }

    /// The restored data has a lower index. The new leader may have the term of the earlier one.
    @Test func `members that are seen at a lower index are valid from there`() {
        var age = ConfigurationAge<[String]>()
        let (before, after) = (Self.version(5_000), Self.version(10))
        age.note(["n1", "n2"], at: before)
        #expect(!age.isInForce(after, ["n1", "n2"]))
        age.note(["n1", "n2"], at: after)
        #expect(age.isInForce(after, ["n1", "n2"]) && age.isInForce(before, ["n1", "n2"]))
    }

    private static func version(_ index: UInt64) -> ConfigurationVersion {
        ConfigurationVersion(term: Term(2), index: LogIndex(index))
    }
}
