import MusterAgent
import MusterEtcd
import MusterModel
import MusterTesting
import Testing

/// What the agent of a blank node finds out about the start of its server.
@Suite(.timeLimit(.minutes(30)))
struct StartCheckTests {
    private static let blank = NodeObservation(blank: true)

    private func hooks(_ files: TemporaryFolder) throws -> HookExecutor {
        HookExecutor(folder: try HookFolder(files.path), data: files.file("n1"))
            .beside(AgentWorld.node, of: AgentWorld.cluster)
    }

    @Test func `the program for the start must exist and be executable`() async throws {
        try await TemporaryFolder.with { files in
            let hooks = try hooks(files)
            #expect(
                await hooks.checkStart(after: Self.blank).problems.map(\.code) == [.hookMissing])
            try files.program("startServer", "exit 0", mode: 0o644)
            #expect(
                await hooks.checkStart(after: Self.blank).problems.map(\.code) == [.hookMissing])
            try files.setMode(0o755, of: "startServer")
            #expect(await hooks.checkStart(after: Self.blank).problems == [])
        }
    }

    @Test func `the program default is not asked`() async throws {
        try await TemporaryFolder.with { files in
            try files.program("default", "echo run >\(files.file("ran")); exit 1")
            #expect(try await hooks(files).checkStart(after: Self.blank).problems == [])
            #expect(throws: (any Error).self) { try files.bytes("ran") }
        }
    }

    @Test(arguments: [
        ("exit 0", nil), (#"echo "$MUSTER_ACTION: no key" >&2; exit 78"#, "checkStart: no key"),
        ("echo one >&2; echo two >&2; exit 1", "checkStart ended with 1: one; two"),
        ("exit 78", "checkStart ended with 78"),
    ])
    func `the program checkStart decides and gives the reason`(
        script: String, ending: String?
    ) async throws {
        try await TemporaryFolder.with { files in
            try files.program("startMember", "exit 0")
            try files.program("checkStart", script)
            let texts = try await hooks(files).checkStart(after: Self.blank).problems.map(\.text)
            #expect(texts.map { $0.hasSuffix(ending ?? "") } == (ending == nil ? [] : [true]))
        }
    }

    // MARK: etcd

    /// Ports that no test uses. Nobody connects to them.
    private static let free = EtcdOptions.patient(
        endpoint: "http://127.0.0.1:1", peer: "http://127.0.0.1:2")

    private static func answer(_ path: String) -> String {
        if path == "/version" { return #"{"etcdserver":"3.5.16","etcdcluster":"3.5.0"}"# }
        return """
            {"header":{"cluster_id":"7","member_id":"10","raft_term":"2"},
             "members":[{"ID":"10","name":"e1","peerURLs":["\(ClosedPort.urls[2])"]}]}
            """
    }

    private static func refusal(_ code: Int, _ text: String) -> String {
        #"{"error":"\#(text)","code":\#(code),"message":"\#(text)"}"#
    }

    /// The problems of a blank node beside a member that gives these answers.
    private func problems(
        of options: EtcdOptions = free, check: String = "exit 0",
        _ answer: @escaping @Sendable (String) -> String = { answer($0) }
    ) async throws -> [NodeProblem] {
        try await FakeEtcd.with { path, _ in
            answer(path)
        } _: { other in
            try await TemporaryFolder.with { files in
                try files.program("startMember", "exit 0")
                try files.program("checkStart", check)
                let folder = try NodeFolder(
                    files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                var options = options
                options.others = [other.url]
                return await EtcdNode(options: options, folder: folder, hooks: try hooks(files))
                    .checkStart(after: Self.blank).problems
            }
        }
    }

    @Test func `the hook of etcd gets the future members and the version`() async throws {
        #expect(try await problems() == [])
        let check = "echo $MUSTER_ETCD_INITIAL_CLUSTER $MUSTER_ETCD_CLUSTER_VERSION >&2; exit 78"
        let expected = "e1=\(ClosedPort.urls[2]),\(AgentWorld.node)=\(Self.free.peer) 3.5"
        #expect(try await problems(check: check).map(\.text) == [expected])
    }

    @Test func `the address of etcd must be free`() async throws {
        try await FakeEtcd.with { _, _ in
            "{}"
        } _: { occupant in
            var options = Self.free
            options.peer = occupant.url
            let found = try await problems(of: options)
            #expect(found.map(\.code) == [.wrongServer])
            options.listen = "127.0.0.2"
            #expect(try await problems(of: options) == [])
        }
    }

    @Test func `a refusal of the agent prevents the start, and an election does not`() async throws
    {
        let denied = try await problems { _ in Self.refusal(7, "etcdserver: permission denied") }
        #expect(denied.map(\.code) == [.accessRefused])
        #expect(try await problems { _ in Self.refusal(14, "etcdserver: no leader") } == [])
    }

    @Test func `without hooks no etcd can be started`() async throws {
        try await TemporaryFolder.with { files in
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
            let etcd = EtcdNode(options: Self.free, folder: folder, hooks: nil)
            #expect(await etcd.checkStart(after: Self.blank).problems.map(\.code) == [.hookMissing])
        }
    }
}
