import MusterAgent
import MusterModel
import MusterRabbit
import MusterWire
import Testing

/// What the agent of r1 concludes from recorded answers of its broker.
struct BrokerStepTests {
    private static let brokers = (1...4).map { NodeID(unchecked: "r\($0)@localhost") }
    private let r1 = brokers[0]
    private let r2 = brokers[1]
    private let r3 = brokers[2]
    private let r4 = brokers[3]
    private var memory = BrokerMemory()
    private var roster = SortedMap<NodeID, MemberRecord>()
    private var mark = NodeFolder.Mark.zero

    init() throws {
        for broker in Self.brokers {
            var record = MemberRecord.zero
            (record.node, record.membership, record.liveness) = (broker, .member, .up)
            record.store = try #require(RecordedBroker.stores[broker.text].flatMap(StoreID.init))
            record.groups = [
                .init(group: GroupID(unchecked: ":a:b"), role: .voter, leader: false, sync: nil)
            ]
            roster[broker] = record
        }
        roster.update(r2) { $0.liveness = .down }
        let store = try #require(roster[r1]).store
        mark.identity = NodeIdentity(node: r1, store: store, start: Incarnation(1))
        (mark.engine, mark.member) = (RecordedBroker.cluster, RecordedBroker.disk)
    }

    @discardableResult
    private mutating func step(
        _ answer: String = RecordedBroker.beforeDismissal, second: Int = 0,
        with change: (inout BrokerSight) -> Void = { _ in }
    ) throws -> NodeObservation {
        var sight = try RecordedBroker.sight(answer)
        change(&sight)
        return memory.step(BrokerProbe(sight, roster: roster, mark: mark, at: .seconds(second)))
    }

    private mutating func removeSecondBroker() {
        roster.update(r2) { ($0.membership, $0.groups) = (.removed, []) }
    }

    @Test mutating func `a dead member is reported, and nothing is done about it`() throws {
        let seen = try step()

        let view = try #require(seen.groups.first?.view)
        #expect(view.members.map(\.contactAge) == [.zero, nil, .zero])
        #expect(view.members.map(\.member.store) == [r1, r2, r4].map { roster[$0]?.store })
        #expect(seen.unreached == [r2] && seen.problems.isEmpty && seen.repairs.isEmpty)
        #expect(memory.notes.isEmpty && memory.repairs.isEmpty)
    }

    @Test mutating func `a removed broker is dismissed with the risks of its removal`() throws {
        let risks = AcceptedRisks(groups: ["classic"])
        removeSecondBroker()
        roster.update(r2) { $0.givenUp = risks }

        let seen = try step()

        #expect(memory.repairs.map(\.action) == [.dismiss(r2, accepting: risks)])
        #expect(seen.repairs.map(\.subjects) == [[r2.text]])
    }

    @Test mutating func `a removed broker stays while it runs, or the others are no majority`()
        throws
    {
        removeSecondBroker()
        try step { [r2] in $0.connected.append(r2) }
        #expect(memory.repairs.isEmpty)

        let seen = try step { [r3] in $0.connected = [r3] }
        #expect(memory.repairs.isEmpty)
        #expect(seen.problems.map(\.kind) == ["removedBrokerInCluster"])
    }

    @Test mutating func `an agent whose node is no member dismisses nobody`() throws {
        removeSecondBroker()
        roster.update(r1) { $0.membership = .removing }

        #expect(try step().repairs.isEmpty)
    }

    @Test mutating func `a failed dismissal is a problem, and is repeated after its pause`() throws
    {
        removeSecondBroker()
        try step()
        memory.departed.noteFailure(of: r2, "it has queues", retryAt: .seconds(60))

        let waiting = try step(second: 59)
        #expect(waiting.repairs.isEmpty && waiting.problems.first?.text.hasSuffix("queues") == true)
        #expect(try step(second: 60).repairs == waiting.problems)
    }

    @Test mutating func `a lost replica is replaced if a broker can take it`() throws {
        removeSecondBroker()
        try step(RecordedBroker.afterDismissal)
        #expect(memory.repairs.map(\.action) == [.replaceReplicas(on: [r1, r3, r4])])

        roster.update(r4) { $0.groups = [] }
        let seen = try step(RecordedBroker.afterDismissal)
        #expect(memory.repairs.isEmpty && seen.problems.map(\.kind) == ["streamReplicasLost"])
    }

    @Test mutating func `a stream that is whole again only loses its mark`() throws {
        removeSecondBroker()
        let seen = try step(RecordedBroker.afterDismissal) { [r4] in $0.streams[0].nodes.append(r4)
        }

        #expect(memory.notes == [.endOfLosses] && seen.repairs.isEmpty && seen.problems.isEmpty)
    }

    @Test mutating func `a new disk is recorded only after its broker has left all queues`() throws
    {
        let new = StoreID(high: 1, low: 1)
        (mark.identity.store, mark.member) = (new, nil)
        roster.update(r1) { $0.store = new }

        #expect(try step().list.isEmpty)
        #expect(memory.notes.isEmpty)

        try step { $0.queues = [] }
        guard case .newDisk(let edits)? = memory.notes.first else {
            Issue.record("\(memory.notes)")
            return
        }
        #expect(edits.contains(.write(.init(.disk, r1, new))))
    }
}
