import MusterAgent
import MusterEtcd
import MusterModel
import MusterTesting
import Synchronization
import Testing

/// etcd accepts a new member while a voter is away since certain versions.
@Suite(.timeLimit(.minutes(30)), .serialized)
struct EtcdVersionTests {
    /// The leader has four other voters. One of them does not answer it.
    private static func members(_ count: Int) -> String {
        (0..<count).map { number in
            """
            {"ID":"\(9 + number)","name":"n\(1 + number)","peerURLs":["\(ClosedPort.urls[0])"]}
            """
        }.joined(separator: ",")
    }

    private static func answer(_ version: String, voters: Int) -> String {
        """
        {"header":{"cluster_id":"7","member_id":"9","raft_term":"2"},"version":"\(version)",
         "leader":"9","raftIndex":"5","raftTerm":"2","succeeded":true,"members":[\(members(voters))]}
        """
    }

    /// The number of bytes from each peer that answers is different in each response.
    private static func metrics(_ number: Int, voters: Int) -> String {
        (1..<voters).map { peer in
            let bytes = peer == 1 ? 0 : number
            return
                "etcd_network_peer_received_bytes_total{From=\"\(String(9 + peer, radix: 16))\"} "
                + "\(bytes)\n"
        }.joined()
    }

    @Test(arguments: [
        ("3.4.23", 5, true), ("3.5.29", 5, true), ("3.5.30", 5, false), ("3.6.0", 5, true),
        ("3.6.10", 5, true), ("3.6.11", 5, false), ("3.7.0", 5, false), ("", 5, true),
        // One of three voters may be lost later, so none may be away before.
        ("3.7.0", 3, true),
    ])
    func `whether a member can be added while a voter is away follows from the version`(
        version: String, voters: Int, needsAll: Bool
    ) async throws {
        try await TemporaryFolder.with { files in
            let asked = Atomic(0)
            try await FakeEtcd.with { path, _ in
                let number = asked.add(1, ordering: .relaxed).newValue
                return path == "/metrics"
                    ? Self.metrics(number, voters: voters) : Self.answer(version, voters: voters)
            } _: { etcd in
                let folder = try NodeFolder(
                    files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                let options = EtcdOptions.patient(endpoint: etcd.url, peer: ClosedPort.urls[0])
                let executor = EtcdNode(options: options, folder: folder, hooks: nil)
                // The leader knows an answer of a peer from two observations. The very first one also
                // checks the votes and the certificates, which would make the answers look old.
                for _ in 0..<2 { _ = try await executor.observe() }
                let seen = try await executor.observe()
                let view = try #require(seen.groups.first?.view)
                #expect(view.members.count { $0.contactAge == nil } == 1)
                #expect(seen.list.map(\.capabilities.addNeedsAllVoters) == [needsAll])
                let unknown = seen.problems.filter { $0.text.contains("the functions of etcd 3.7") }
                #expect(unknown.count == (version == "3.7.0" ? 1 : 0))
            }
        }
    }
}
