import MusterEtcd
import MusterModel
import MusterWire
import Testing

/// What the agent of e1 concludes from answers of etcd 3.4.23, which were recorded while e1 led three members.
struct EtcdStepTests {
    private static let e1: UInt64 = 0x4cbe_697a_30df_be95
    private static let e2: UInt64 = 0x370e_e9f3_e5e4_04a1
    private static let e3: UInt64 = 0x3f33_512c_c3fc_4028
    private static let list = """
        [{"ID":"3967365555503236257","name":"e2","peerURLs":["http://127.0.0.1:43802"],"clientURLs":["http://127.0.0.1:43792"]},
         {"ID":"4554072900910202920","name":"e3","peerURLs":["http://127.0.0.1:43803"],"clientURLs":["http://127.0.0.1:43793"]},
         {"ID":"5529973365984444053","name":"e1","peerURLs":["http://127.0.0.1:43801"],"clientURLs":["http://127.0.0.1:43791"]}]
        """

    private let disk = NodeIdentity(
        node: NodeID(unchecked: "e1"), store: StoreID(high: 1, low: 1), start: Incarnation(1))
    private var memory = EtcdMemory(
        EtcdOptions(endpoint: "http://127.0.0.1:43791", peer: "http://127.0.0.1:43801"))

    private var ownBinding: (String, String) { binding(Self.e1, to: "\(disk.store) e1") }

    private func binding(_ member: UInt64, to value: String) -> (String, String) {
        ("muster/members/" + String(member, radix: 16), value)
    }

    private func status(of member: UInt64, index: Int = 8) throws -> EtcdStatus {
        let answer = """
            {"header":{"cluster_id":"14714701134500672135","member_id":"\(member)","revision":"1","raft_term":"2"},
             "version":"3.4.23","dbSize":"24576","leader":"5529973365984444053","raftIndex":"\(index)","raftTerm":"2",
             "raftAppliedIndex":"\(index)","dbSizeInUse":"16384"}
            """
        return try JSONReader().read(Array(answer.utf8), .input) { root throws(JSONReadError) in
            var object = try root.object()
            return try EtcdStatus(reading: &object)
        }
    }

    /// - Parameters:
    ///   - keys: nil if they cannot be read.
    ///   - bytes: what the leader has received from e2 and e3.
    private func probe(
        keys: [(String, String)]?, index: Int = 8, bytes: (Int, Int) = (1341, 1341), second: Int = 0
    ) throws -> EtcdProbe {
        let members = try JSONReader().read(Array(Self.list.utf8), .input) {
            root throws(JSONReadError) in try root.array().read(EtcdMember.init(reading:))
        }
        let metrics = """
            etcd_network_peer_received_bytes_total{From="0"} 120
            etcd_network_peer_received_bytes_total{From="370ee9f3e5e404a1"} \(bytes.0)
            etcd_network_peer_received_bytes_total{From="3f33512cc3fc4028"} \(bytes.1)
            """
        var probe = EtcdProbe(
            own: try status(of: Self.e1, index: index), members: members, source: "",
            keys: keys.map { EtcdBindings($0, prefix: "muster/", members: members) })
        probe.leadership = .init(
            isConfirmed: true, isPending: false, metrics: metrics, at: .seconds(second))
        probe.leadership?.answers = try [
            Self.e2: status(of: Self.e2), Self.e3: status(of: Self.e3),
        ]
        probe.ownAfterMajority = try status(of: Self.e1, index: index)
        return probe
    }

    private mutating func ages(in probe: EtcdProbe) -> [Duration?]? {
        memory.step(probe, on: disk).report.view?.members.map(\.contactAge)
    }

    @Test mutating func `a member is in contact only after the leader has received more from it`()
        throws
    {
        #expect(ages(in: try probe(keys: [])) == [.zero, nil, nil])
        let later = try probe(keys: [], bytes: (1500, 1341), second: 1)
        #expect(ages(in: later) == [.zero, .seconds(1), nil])
    }

    @Test mutating func `before a change, a member also has to answer as a follower`() throws {
        _ = ages(in: try probe(keys: []))
        var later = try probe(keys: [], bytes: (1500, 1500), second: 1)
        later.leadership?.isStrict = true
        later.leadership?.answers[Self.e3] = nil

        #expect(ages(in: later) == [.zero, .seconds(1), nil])
    }

    @Test mutating func `the own member is bound once`() throws {
        _ = memory.step(try probe(keys: []), on: disk)
        #expect(memory.notes == [.bind(member: Self.e1, .init(node: "e1", store: disk.store))])

        let view = memory.step(try probe(keys: [ownBinding]), on: disk)
        #expect(memory.notes.isEmpty && view.problems.isEmpty)
    }

    @Test mutating func `a binding to another disk of the node stays, and is a problem`() throws {
        let other = binding(Self.e1, to: "\(StoreID(high: 2, low: 2)) e1")
        let view = memory.step(try probe(keys: [other]), on: disk)

        #expect(memory.notes.isEmpty && view.problems.map(\.code) == [.wrongServer])
    }

    @Test mutating func `another member loses a binding to this disk`() throws {
        let wrong = binding(Self.e2, to: ownBinding.1)
        _ = memory.step(try probe(keys: [ownBinding, wrong]), on: disk)

        #expect(memory.notes == [.unbind(member: Self.e2)])
    }

    @Test mutating func `a restore counts once, however often its note fails`() throws {
        let counter = "14714701134500672135 1"
        _ = memory.step(try probe(keys: [ownBinding], index: 5000), on: disk)
        for index in [10, 6000] {
            #expect(
                memory.step(try probe(keys: [ownBinding], index: index), on: disk).restores == 1)
            #expect(memory.notes == [.restore(counter: counter, members: [Self.e1])])
        }

        let counted = try probe(keys: [ownBinding, ("muster/restored", counter)], index: 6001)
        #expect(memory.step(counted, on: disk).restores == 1)
        #expect(memory.notes.isEmpty)
    }

    @Test mutating func `keys that cannot be read are no restore`() throws {
        _ = memory.step(
            try probe(keys: [("muster/restored", "14714701134500672135 1")]), on: disk)

        #expect(memory.step(try probe(keys: nil), on: disk).restores == 1)
    }
}
