import Foundation
import MusterAgent
import MusterEtcd
import MusterModel
import MusterRuntime
import MusterTesting
import Testing

/// Reactions of an agent to the responses of its etcd, or of other members if its own etcd does not
/// run.
@Suite(.timeLimit(.minutes(30)), .serialized)
struct EtcdAnswerTests {
    /// Runs `prepareNode` or another action with the URL of another member.
    ///
    /// - Parameters:
    ///   - old: the member whose data is on the disk; nil if the disk is empty.
    ///   - reader: the member that responds to reads at the URL.
    ///   - lister: the member that responds with the list of members at the URL.
    ///   - members: the list of members, each as JSON.
    ///   - newest: as JSON, the keys that a majority has but the local data of the asked member has
    ///     not.
    ///   - own: the URL of the node's own etcd. By default no server listens there.
    ///   - starting: the hook `startMember`.
    private func prepare(
        _ files: TemporaryFolder, _ action: Command.Action = .prepareNode, old: String? = nil,
        reader: Int = 9, lister: Int = 9, members: [String],
        newest: String = "", own: String = ClosedPort.urls[0], starting: String = "exit 75"
    ) async throws -> CommandOutcome {
        try await FakeEtcd.with { path, request in
            let isList = path == "/v3/cluster/member/list"
            if request.contains("range_end"), !request.contains("serializable") {
                return #"{"header":{"member_id":"\#(reader)"},"kvs":[\#(newest)]}"#
            }
            let header =
                #"{"cluster_id":"7","member_id":"\#(isList ? lister : reader)","raft_term":"2"}"#
            return #"{"header":\#(header),"members":[\#(members.joined(separator: ","))]}"#
        } _: { etcd in
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node,
                disk: EtcdDisk.engine)
            // A thread that has just ended can keep the folder open for a moment.
            defer { folder.release() }
            try FileManager.default.createDirectory(
                atPath: files.file("hooks"), withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o755])
            if let old {
                try folder.bind(member: old, engine: "7")
                try FileManager.default.createDirectory(
                    atPath: files.file("n1/member/snap"), withIntermediateDirectories: true)
            }
            try files.program(
                "hooks/prepareNode", "touch \"$MUSTER_DATA/../ran\"")
            try files.program("hooks/startMember", starting)
            var options = EtcdOptions.patient(endpoint: own, peer: ClosedPort.urls[2])
            options.others = [etcd.url]
            // A test that waits for this limit fails at its own time limit.
            options.startLimit = .seconds(86_400)
            let hooks = HookExecutor(
                folder: try HookFolder(files.file("hooks")), data: folder.path)
            let identity = folder.mark.identity
            let work = Work(
                cluster: AgentWorld.cluster,
                id: CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7),
                command: Command(
                    action: action, group: nil, node: identity.node, store: identity.store,
                    executor: identity, require: nil, notAfter: Timestamp(milliseconds: 1),
                    attempt: 1), address: nil)
            return await EtcdExecutor(options: options, folder: folder, hooks: hooks)
                .carryOut(work) { _ in }
        }
    }

    private func member(_ id: Int, _ name: String, peer: Int) -> String {
        #"{"ID":"\#(id)","name":"\#(name)","peerURLs":["\#(ClosedPort.urls[peer])"]}"#
    }

    private let start = Command.Action.startMember(index: nil, minTerm: nil, votedFor: nil)

    @Test(arguments: [nil, "b", "a"])
    func `before a start, the data of a removed member is cleared, and own data is kept`(
        old: String?
    ) async throws {
        try await TemporaryFolder.with { files in
            let members = [member(9, "e1", peer: 1), member(10, "", peer: 2)]
            let outcome = try await prepare(files, start, old: old, members: members)
            // The hook `startMember` returns this result.
            guard case .failed(let failure, _) = outcome else {
                return #expect(Bool(false), "\(outcome)")
            }
            #expect(failure.retryable)
            #expect(hasRun(files) == (old == "b"))
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
            // No member was started on an empty disk.
            #expect(folder.mark.member == (old == "a" ? "a" : nil))
        }
    }

    @Test func `a cancelled start does not wait until etcd works`() async throws {
        try await TemporaryFolder.with { files in
            let isAsked = Latch()
            let members = [member(9, "e1", peer: 1), member(10, "", peer: 2)]
            try await FakeEtcd.with { _, _ in
                isAsked.open()
                return #"{"error":"it has not started yet","code":14}"#
            } _: { own in
                let starting = Task {
                    try await prepare(
                        files, start, members: members, own: own.url, starting: "exit 0")
                }
                await isAsked.wait()
                starting.cancel()
                let outcome = try await starting.value
                #expect(outcome.detail == "etcd was started and does not answer")
            }
        }
    }

    @Test func `the data of a current member is not deleted`() async throws {
        try await TemporaryFolder.with { files in
            let members = [member(9, "e1", peer: 1), member(10, "", peer: 2)]
            let outcome = try await prepare(files, start, old: "9", members: members)
            #expect(outcome.detail.contains("of 9, which is still a member"))
            #expect(!hasRun(files))
        }
    }

    private func hasRun(_ files: TemporaryFolder) -> Bool {
        FileManager.default.fileExists(atPath: files.file("ran"))
    }

    @Test func `a disk is prepared if the cluster does not know it`() async throws {
        try await TemporaryFolder.with { files in
            let outcome = try await prepare(files, members: [member(9, "e1", peer: 1)])
            guard case .succeeded = outcome else { return #expect(Bool(false), "\(outcome)") }
            #expect(hasRun(files))
        }
    }

    @Test func `the disk of a member is not prepared`() async throws {
        try await TemporaryFolder.with { files in
            let outcome = try await prepare(
                files, members: [member(9, "e1", peer: 1), member(10, "", peer: 2)])
            #expect(outcome.detail.contains("this disk is the member a"))
            #expect(!hasRun(files))
        }
    }

    @Test func `the store of a member is read from a majority`() async throws {
        let pair = ["muster/members/a", "\(Identifier(high: 1, low: 1)) n1"].map {
            Data($0.utf8).base64EncodedString()
        }
        try await TemporaryFolder.with { files in
            let outcome = try await prepare(
                files, members: [member(9, "e1", peer: 1), member(10, "", peer: 2)],
                newest: #"{"key":"\#(pair[0])","value":"\#(pair[1])"}"#)
            // The member with the peer URL of this node has another disk.
            guard case .succeeded = outcome else { return #expect(Bool(false), "\(outcome)") }
            #expect(hasRun(files))
        }
    }

    @Test func `a disk is not prepared if data and member list are from different members`()
        async throws
    {
        try await TemporaryFolder.with { files in
            let outcome = try await prepare(files, lister: 11, members: [member(9, "e1", peer: 1)])
            guard case .failed(let failure, let detail) = outcome else {
                return #expect(Bool(false), "\(outcome)")
            }
            #expect(failure.retryable && detail.contains("leads to several members"))
            #expect(!hasRun(files))
        }
    }

    @Test func `the warning for an etcd that does not run has its URL`() async throws {
        try await TemporaryFolder.with { files in
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
            // No server listens there.
            let options = EtcdOptions.patient(
                endpoint: ClosedPort.urls[0], peer: ClosedPort.urls[2])
            let etcd = EtcdExecutor(options: options, folder: folder, hooks: nil)
            let sentence = "no etcd answers at \(ClosedPort.urls[0])"
            let blank = try await etcd.observe()
            #expect(blank.blank)
            #expect(blank.problems.isEmpty)
            #expect(blank.remarks == [sentence + ", and the node is blank: it can be added"])
            try FileManager.default.createDirectory(
                atPath: files.file("n1/etcd"), withIntermediateDirectories: true)
            let stopped = try await etcd.observe()
            #expect(!stopped.blank && stopped.groups.map(\.state) == [.stopped])
            #expect(stopped.problems.present.map(\.code) == [.serverDown])
            #expect(stopped.problems.present.map(\.text) == [sentence])
        }
    }

    @Test(arguments: [9, 10])
    func `errors of etcd are problems, whether its member is the leader or a follower`(
        _ leader: Int
    ) async throws {
        let members = [member(9, "n1", peer: 2), member(10, "e2", peer: 3)].joined(separator: ",")
        let answer = """
            {"header":{"cluster_id":"7","member_id":"9","raft_term":"2"},"members":[\(members)],
             "leader":"\(leader)","raftIndex":"5","raftTerm":"2","succeeded":true,
             "errors":["memberID:9 alarm:NOSPACE ","memberID:10 alarm:NOSPACE ",
                       "memberID:9 alarm:CORRUPT ","disk is slow","memberID:10 alarm:CORRUPT "]}
            """
        try await TemporaryFolder.with { files in
            try await FakeEtcd.with { _, _ in
                answer
            } _: { etcd in
                let folder = try NodeFolder(
                    files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                let options = EtcdOptions.patient(endpoint: etcd.url, peer: ClosedPort.urls[2])
                let seen = try await EtcdExecutor(options: options, folder: folder, hooks: nil)
                    .observe()
                #expect(seen.groups.first?.state == (leader == 9 ? .leader : .follower))
                #expect(seen.problems.map(\.code) == [.corrupt, .noSpace, .alarm, .alarm])
                #expect(seen.problems[0].text.contains("the data of the members differs"))
                #expect(seen.problems[1].text.contains("etcd's alarm NOSPACE is on"))
                #expect(seen.problems[2].text == "etcd says: disk is slow")
                // The damage of another member says nothing against this one.
                #expect(seen.problems[3].text == seen.problems[0].text)
            }
        }
    }
}
