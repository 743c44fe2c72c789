import MusterAgent
import MusterEtcd
import MusterModel
import MusterTesting
import Testing

/// A check without an answer leaves the decision to Muster's proof only if the server is down.
@Suite(.timeLimit(.minutes(30)))
struct UnansweredCheckTests {
    /// An engine whose server is in this state; nil: it cannot be observed.
    private struct Engine: Executor {
        let state: ServerState?

        func observe() async throws(ExecutorProblem) -> NodeObservation {
            guard let state else { throw .unavailable("it does not answer in time") }
            let report = GroupReport(
                group: GroupID(unchecked: "g1"), state: state, term: Term(1), leader: nil,
                applied: nil, view: nil)
            return NodeObservation(blank: false, groups: [report])
        }

        func carryOutHere(_ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void) async
            -> CommandOutcome
        {
            .failed(.unsupported, "the engine is only observed")
        }

        func prepare(_ work: Work) async -> Preparation {
            .over(.failed(.unsupported, "the engine is only observed"))
        }
    }

    @Test(arguments: [ServerState.leader, .follower, .learner])
    func `a slow server that works may not stop unchecked`(state: ServerState) async {
        let check = await Engine(state: state).resultOfUnansweredCheck("it is silent")
        #expect(check.result == .refused)
    }

    @Test(arguments: [ServerState.stopped, .candidate, nil])
    func `a server that hangs or is cut off may be restarted`(state: ServerState?) async {
        let check = await Engine(state: state).resultOfUnansweredCheck("it is silent")
        #expect(check == .unavailable("it is silent"))
    }

    @Test func `an etcd that answers with an error may not stop unchecked`() async throws {
        try await FakeEtcd.with { _, _ in
            #"{"error":"too many requests","code":8,"message":"etcdserver: too many requests"}"#
        } _: { server in
            let check = try await checkRestart(ofEtcdAt: server.url)
            #expect(check.result == .refused)
        }
    }

    @Test func `an etcd that does not run needs no check`() async throws {
        #expect(try await checkRestart(ofEtcdAt: ClosedPort.urls[0]) == .notOffered)
    }

    private func checkRestart(ofEtcdAt url: String) async throws -> EngineCheck {
        try await TemporaryFolder.with { files in
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
            let options = EtcdOptions.patient(endpoint: url, peer: ClosedPort.urls[1])
            return await EtcdNode(options: options, folder: folder, hooks: nil)
                .check(PlannedOutage(of: AgentWorld.node))
        }
    }
}
