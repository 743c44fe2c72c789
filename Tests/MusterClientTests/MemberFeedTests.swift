import MusterFormat
import MusterList
import MusterListMessages
import MusterLog
import MusterMember
import MusterSQLite
import MusterValues
import Testing

@Suite(.timeLimit(.minutes(30)))
struct MemberFeedTests {
    private static let zeros = String(repeating: "0", count: 32)
    /// As 0.46.0 has written it.
    private static let storedMember = """
        {"cluster":"orders","node":"w3","seq":"2","at":"1799219710669","store":"\(zeros)","start":"0",\
        "role":"voter","membership":"member","liveness":"up","livenessSince":"1799219710669","groups":[],\
        "version":"1","memberSince":"1","synced":true}
        """
    private static let presentMember = """
        {"cluster":"orders","node":"a1","seq":"3","at":"1799219710670","role":"voter","membership":"member",\
        "liveness":"down","livenessSince":"1799219710670","version":"2","memberSince":"2","synced":true}
        """
    private static let raftMember = """
        {"cluster":"orders","node":"w3","seq":"2","at":"1799219710669","store":"\(zeros)","start":"1",\
        "role":"voter","membership":"member","liveness":"up","livenessSince":"1799219710669","groups":[]}
        """

    private static func record(_ node: String, _ json: String) -> OutgoingRecord {
        .member(
            NodeID(unchecked: node), of: ClusterID(unchecked: "orders"), after: SequenceNumber(2),
            correlation: "", value: Array(json.utf8))
    }

    private static func withFeed(
        of records: [OutgoingRecord], _ body: @escaping @Sendable (MemberFeed) async throws -> Void
    ) async throws {
        try await ClientWorld.with(manager: false) { world in
            let log = try await SQLiteLog.open(path: world.folder + "/muster.db")
            let partition = Partitioner.partition(of: ClusterID(unchecked: "orders"), count: 4)
            for record in records { _ = try await log.append(NewRecord(record, partition)) }
            await log.close()
            let feed = try await MemberFeed("orders", log: world.log)
            try await body(feed)
            await feed.close()
        }
    }

    @Test func `records with and without the placeholders of Raft make one list`() async throws {
        let records = [Self.record("w3", Self.storedMember), Self.record("a1", Self.presentMember)]
        try await Self.withFeed(of: records) { feed in
            let membership = try await feed.membership()
            #expect(membership.version == 2)
            #expect(membership.members.map(\.name) == ["w3", "a1"])
            #expect(membership.members.map(\.status.rawValue) == ["up", "down"])
        }
    }

    @Test func `a Raft cluster is an error, and no empty list`() async throws {
        try await Self.withFeed(of: [Self.record("w3", Self.raftMember)]) { feed in
            await #expect(throws: ClientError.self) { try await feed.membership() }
        }
    }

    @Test func `zeros in a stored record mean that no disk and no start were stated`() throws {
        let stored = Self.record("w3", Self.storedMember)
        let read = try ListMemberRecord.read(
            headers: stored.headers, value: stored.value, reader: CloudEventReader())
        let record = try #require(read)
        #expect(record.store == nil && record.start == nil)
    }

    @Test func `a stored order to copy is read without its placeholders`() throws {
        let json = """
            {"cluster":"orders","command":"4:1:10366c81703ed2f8","action":"syncGroup","source":"n1",\
            "scope":"full","group":"data","node":"n2","store":"\(Self.zeros)",\
            "executor":{"node":"n2","store":"\(Self.zeros)","start":"0"},"notAfter":"1799219710669",\
            "attempt":1,"address":"n1:4000"}
            """
        let event = CloudEvent(id: "1", source: "/muster/manager", type: "muster.syncGroup.v1")
        let record = try ListCommandRecord.readCopy(
            headers: event.headers, value: Array(json.utf8), reader: CloudEventReader())
        let order = CopyOrder(
            source: NodeID(unchecked: "n1"), address: "n1:4000", store: nil, attempt: 1,
            overwrites: true)
        #expect(record?.command.action == .syncGroup(order))
    }
}
