import MusterAgent
import MusterEtcd
import MusterModel
import MusterTesting
import Testing

/// A removed etcd server that calls elections, so that the others have no leader.
@Suite(.timeLimit(.minutes(30)), .serialized)
struct EtcdStopTests {
    /// The answers of the member 10.
    ///
    /// - Parameter members: the other members in its list.
    private func answer(_ path: String, members: String) -> String {
        let header = #""header":{"cluster_id":"7","member_id":"10"}"#
        return switch path {
        case "/v3/maintenance/status": "{\(header),\"raftTerm\":\"8\"}"
        case "/v3/cluster/member/list":
            """
            {\(header),"members":[{"ID":"10","peerURLs":["\(ClosedPort.urls[2])"]}\(members)]}
            """
        default: #"{"error":"no leader","code":14,"message":"etcdserver: no leader"}"#
        }
    }

    @Test(arguments: [
        ("", true), (#",{"ID":"9","peerURLs":["\#(ClosedPort.urls[1])"]}"#, false),
    ])
    func `a server that the others have removed is stopped without a leader`(
        members: String, isStopped: Bool
    ) async throws {
        try await FakeEtcd.with { path, _ in
            answer(path, members: members)
        } _: { other in
            try await TemporaryFolder.with { files in
                try files.program("stopMember", "exit 0")
                let folder = try NodeFolder(
                    files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                try folder.bind(member: "9", engine: "7")
                var options = EtcdOptions.patient(
                    endpoint: ClosedPort.urls[0], peer: ClosedPort.urls[1])
                options.others = [other.url]
                let hooks = HookExecutor(folder: try HookFolder(files.path), data: folder.path)
                let identity = folder.mark.identity
                let command = Command(
                    action: .stopMember, group: options.group, node: identity.node,
                    store: identity.store, executor: identity, require: nil,
                    notAfter: Timestamp(milliseconds: 1), attempt: 1)
                let id = CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7)
                let outcome = await EtcdExecutor(options: options, folder: folder, hooks: hooks)
                    .carryOut(
                        Work(cluster: AgentWorld.cluster, id: id, command: command, address: nil)
                    ) { _ in }
                #expect((outcome == .succeeded(detail: "")) == isStopped, "\(outcome)")
            }
        }
    }
}
