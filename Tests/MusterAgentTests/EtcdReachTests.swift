import Foundation
import MusterAgent
import MusterCore
import MusterEtcd
import MusterModel
import MusterTesting
import Synchronization
import Testing

/// Access to members of an etcd with several URLs, or without one that responds to HTTP.
@Suite(.timeLimit(.minutes(30)), .serialized)
struct EtcdReachTests {
    /// The response of an etcd with n1 (member 9, the leader), n2 (member 10) and n3 (member 11,
    /// which does not run).
    ///
    /// - Parameter secondURLs: the client URLs of n2.
    private func answer(
        _ path: String, as id: Int, _ bytes: Int, secondURLs: [String]
    ) -> String {
        if path == "/metrics" {
            return #"etcd_network_peer_received_bytes_total{From="a"} \#(bytes)"# + "\n"
        }
        let peers = ClosedPort.urls
        let urls = secondURLs.map { "\"\($0)\"" }.joined(separator: ",")
        let members = [
            #"{"ID":"9","name":"n1","peerURLs":["\#(peers[2])"]}"#,
            #"{"ID":"10","name":"n2","peerURLs":["\#(peers[3])"],"clientURLs":[\#(urls)]}"#,
            #"{"ID":"11","name":"n3","peerURLs":["\#(peers[4])"]}"#,
        ].joined(separator: ",")
        return """
            {"header":{"cluster_id":"7","member_id":"\(id)","raft_term":"2"},"leader":"9",
             "raftIndex":"5","raftTerm":"2","succeeded":true,"members":[\(members)]}
            """
    }

    private func withExecutor(
        _ url: String, _ body: (EtcdExecutor, NodeFolder) async throws -> Void
    ) async throws {
        try await TemporaryFolder.with { files in
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
            let options = EtcdOptions.patient(endpoint: url, peer: ClosedPort.urls[2])
            try await body(EtcdExecutor(options: options, folder: folder, hooks: nil), folder)
        }
    }

    private func second(_ etcd: EtcdExecutor) async throws -> MemberView? {
        try await etcd.observe().groups.first?.view?.members.first { $0.member.node.text == "n2" }
    }

    @Test func `if the first URL of a member leads to another one, the next URL is used`()
        async throws
    {
        let first = Mutex("")
        try await FakeEtcd.with { path, _ in
            answer(path, as: 10, 0, secondURLs: [])
        } _: { other in
            try await FakeEtcd.with { path, _ in
                // The first URL leads to n1 itself, like `localhost`.
                answer(path, as: 9, 0, secondURLs: [first.withLock { $0 }, other.url])
            } _: { own in
                first.withLock { $0 = own.url }
                try await withExecutor(own.url) { etcd, _ in
                    let found = try await second(etcd)
                    #expect(found?.match == LogIndex(5))
                }
            }
        }
    }

    @Test func `the status of a learner is requested with the token of a voter`() async throws {
        let refusal = #"{"error":"no","code":9,"message":"not supported for learner"}"#
        try await FakeEtcd.with { _, _ in
            #"{"header":{},"token":"a token"}"#
        } _: { voter in
            try await FakeEtcd.with { path, request in
                if path == "/v3/auth/authenticate" { return refusal }
                if path == "/metrics" || request.contains("Authorization: a token") {
                    return answer(path, as: 9, 0, secondURLs: [])
                }
                return #"{"error":"no","code":3,"message":"user name is empty"}"#
            } _: { own in
                try await TemporaryFolder.with { files in
                    let folder = try NodeFolder(
                        files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                    var options = EtcdOptions.patient(endpoint: own.url, peer: ClosedPort.urls[2])
                    options.credentials = EtcdCredentials(name: "root", password: "secret")
                    options.others = [voter.url]
                    let seen = try await EtcdExecutor(options: options, folder: folder, hooks: nil)
                        .observe()
                    #expect(seen.member == "9" && seen.groups.count == 1)
                }
            }
        }
    }

    @Test(arguments: [true, false])
    func `a voter that responds only to Raft is active, and one that has ended is not`(
        isThere: Bool
    ) async throws {
        let bytes = Atomic(0)
        let isGone = Atomic(false)
        try await FakeEtcd.with { path, _ in
            let step = isGone.load(ordering: .relaxed) ? 0 : 1
            // No server listens at the URL of n2.
            return answer(
                path, as: 9, bytes.add(step, ordering: .relaxed).newValue,
                secondURLs: [ClosedPort.urls[0]])
        } _: { own in
            try await withExecutor(own.url) { etcd, folder in
                var seen = try await etcd.observe()
                seen = try await etcd.observe()
                #expect(seen.problems.contains { $0.advice.contains("--etcd-advertise") })
                let view = try #require(seen.groups.first?.view)
                isGone.store(!isThere, ordering: .relaxed)
                try folder.bind(member: "9", engine: "7")
                let identity = folder.mark.identity
                let command = Command(
                    action: .removeMember, group: EtcdOptions(endpoint: "", peer: "").group,
                    node: NodeID(unchecked: "n3"), store: Identifier(high: 0, low: 3),
                    executor: identity,
                    require: Command.Require(
                        leader: identity.node, term: Term(2), version: view.version,
                        activeAfterMin: 2),
                    notAfter: Timestamp(milliseconds: 1), attempt: 1)
                let work = Work(
                    cluster: AgentWorld.cluster,
                    id: CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7),
                    command: command, address: nil)
                func isRefused() async -> Bool {
                    await etcd.carryOut(work) { _ in }.detail.contains("would be active")
                }
                if isThere {
                    // The agent looks for one second. A busy machine may need several attempts.
                    try await eventually("n2 counts as active") { await !isRefused() }
                } else {
                    #expect(await isRefused())
                }
            }
        }
    }
}
