import Foundation
import MusterAgent
import MusterEtcd
import MusterModel
import MusterTesting
import Testing

/// Whether an agent accepts the server at its URL as its own. The agent belongs to the node n1 with
/// the peer URL `ClosedPort.urls[2]`.
@Suite(.timeLimit(.minutes(30)), .serialized)
struct EtcdOwnerTests {
    struct Case: CustomTestStringConvertible {
        var testDescription: String
        /// The members: id, name and closed port of the peer URL. The first one answers.
        var members: [(id: Int, name: String, port: Int)]
        /// The members whose data is on the disk.
        var disk: [UInt8] = []
        /// The member in `muster-node`.
        var known: String?
        /// The nodes that members are bound to in etcd.
        var bound: [Int: String] = [:]
        /// A part of the refusal; nil if the server is accepted.
        var refusal: String?
    }

    static let cases = [
        Case(testDescription: "all agrees", members: [(9, "n1", 2), (10, "n2", 3)], disk: [9]),
        Case(
            testDescription: "the member has moved",
            members: [(9, "n1", 5), (10, "n2", 3)], disk: [9]),
        Case(
            testDescription: "the member has moved, and its data cannot be read",
            members: [(9, "n1", 5), (10, "n2", 3)]),
        Case(
            testDescription: "containers have swapped their addresses",
            members: [(9, "m1", 3), (10, "m2", 2)], known: "9", bound: [9: "n1", 10: "n2"]),
        Case(
            testDescription: "the names were never set",
            members: [(9, "default", 2), (10, "default", 3)]),
        Case(
            testDescription: "a learner has no name yet",
            members: [(9, "", 2), (10, "n2", 3), (11, "n3", 4)]),
        Case(
            testDescription: "an earlier version has bound a member with another name and address",
            members: [(9, "m1", 5), (10, "m2", 3)], known: "9"),
        Case(
            testDescription: "the member was added again under another name",
            members: [(9, "n1b", 2), (10, "n1", 3)], disk: [9], bound: [9: "n1", 10: "n1"]),
        Case(
            testDescription: "an old copy of the data is beside the present one",
            members: [(9, "n1", 2), (10, "n2", 3)], disk: [8, 9]),
        Case(
            testDescription: "the data is elsewhere, and that of a removed member is left",
            members: [(9, "n1", 2), (10, "n2", 3)], disk: [8]),
        Case(
            testDescription: "the agent of n2 had bound this member",
            members: [(9, "n1", 2), (10, "n2", 3)], disk: [9], bound: [9: "n2"]),
        Case(
            testDescription: "the server of another node",
            members: [(10, "n2", 3), (9, "n1", 2)], disk: [9], refusal: "the data of the member 9"),
        Case(
            testDescription: "the server of another node, and the data cannot be read",
            members: [(10, "n2", 3), (9, "n1", 2)], refusal: "n1 is the member 9 (n1)"),
        Case(
            testDescription: "the server of another node, which this agent has bound already",
            members: [(10, "n2", 3), (9, "n1", 2)], known: "a", bound: [10: "n1"],
            refusal: "n1 is the member 9 (n1)"),
        Case(
            testDescription: "the server of another node, and no member has a name",
            members: [(10, "", 3), (9, "", 2)], refusal: "is of the member 9"),
        Case(
            testDescription: "the server of a node that has bound it",
            members: [(10, "m2", 3), (9, "m1", 4)], bound: [10: "n2"],
            refusal: "it belongs to the node n2"),
        Case(
            testDescription: "a node that is no member, at the server of another one",
            members: [(10, "n2", 3), (11, "n3", 4)], refusal: "nothing connects it with this node"),
        Case(
            testDescription: "the wrong name for the node",
            members: [(10, "n2", 2), (9, "n1", 3)], disk: [10], refusal: "correct --node"),
    ]

    @Test(arguments: cases)
    func `an agent accepts only the server of its node`(_ each: Case) async throws {
        try await TemporaryFolder.with { files in
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
            for member in each.disk {
                let place = member == each.disk.last ? "etcd" : "old-\(member)"
                let log = "n1/\(place)/member/wal"
                try FileManager.default.createDirectory(
                    atPath: files.file(log), withIntermediateDirectories: true)
                try files.write(
                    Self.segment(member: member, cluster: 7),
                    to: log + "/0000000000000000-0000000000000000.wal")
            }
            try folder.bind(member: each.known, engine: each.known == nil ? nil : "7")
            let store = folder.mark.identity.store
            try await FakeEtcd.with { path, request in
                each.answer(path, request, store)
            } _: { etcd in
                let options = EtcdOptions.patient(endpoint: etcd.url, peer: ClosedPort.urls[2])
                let executor = EtcdNode(options: options, folder: folder, hooks: nil)
                do throws(ExecutorProblem) {
                    let seen = try await executor.observe()
                    #expect(each.refusal == nil && seen.groups.count == 1, "\(seen)")
                } catch {
                    let refusal = try #require(each.refusal, "\(error)")
                    #expect("\(error)".contains(refusal), "\(error)")
                }
            }
        }
    }

    /// The beginning of a segment of etcd's write-ahead log.
    private static func segment(member: UInt8, cluster: UInt8) -> [UInt8] {
        let crc: [UInt8] = [0x08, 0x04, 0x10, 0x00]
        let ids: [UInt8] = [0x08, member, 0x10, cluster]
        let metadata: [UInt8] = [0x08, 0x01, 0x10, 0x00, 0x1A, UInt8(ids.count)] + ids
        return [4, 0, 0, 0, 0, 0, 0, 0x84] + crc + [0, 0, 0, 0]
            + [UInt8(metadata.count), 0, 0, 0, 0, 0, 0, 0x86] + metadata + [0, 0, 0, 0, 0, 0]
    }
}

extension EtcdOwnerTests.Case {
    /// The answer of the first member, which follows another one.
    fileprivate func answer(_ path: String, _ request: String, _ store: StoreID) -> String {
        let list = members.map { member in
            """
            {"ID":"\(member.id)","name":"\(member.name)",
             "peerURLs":["\(ClosedPort.urls[member.port])"]}
            """
        }
        let keys = bound.map { id, node in
            let other = Identifier(high: 1, low: UInt64(id))
            let pair = [
                "muster/members/\(String(id, radix: 16))",
                "\(node == "n1" ? store : other) \(node)",
            ].map { Data($0.utf8).base64EncodedString() }
            return #"{"key":"\#(pair[0])","value":"\#(pair[1])"}"#
        }
        return """
            {"header":{"cluster_id":"7","member_id":"\(members[0].id)","raft_term":"2"},
             "leader":"\(members[1].id)","raftIndex":"5","raftTerm":"2","succeeded":true,
             "members":[\(list.joined(separator: ","))],"kvs":[\(keys.joined(separator: ","))]}
            """
    }
}
