import MusterJournal
import MusterList
import MusterLog
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Decisions that share a journal record.
@Suite struct ListBatchTests {
    /// A manager finds the starts of so many nodes at once.
    private func burst(of count: Int, keepsData: Bool = false) async throws -> ListWorld {
        var world = ListWorld.unconfigured
        for number in 1...count {
            var event = LifecycleEvent(.nodeUp, of: "n\(number)".node)
            event.keepsData = keepsData
            world.append(.fact(.lifecycle(event)))
        }
        try await world.settle()
        return world
    }

    private func numbers(in world: ListWorld) -> [ClosedRange<UInt64>] {
        world.manager.records(.journal).compactMap { JournalEnvelope(of: $0.value ?? []) }
            .map { $0.sequence.value...$0.last.value }
    }

    private func findings(_ journal: [LogRecord], expecting head: Head? = nil) -> [AuditFinding] {
        var audit = MusterJournal.JournalAudit(
            expectations: head.map { [.init(cluster: ListWorld.cluster, head: $0)] } ?? [])
        let batch = RecordBatch.copying(journal, of: TopicPartition(.journal, 0))
        for index in batch.indices { audit.read(batch[index], of: 0) }
        audit.finish()
        return audit.findings
    }

    @Test func `what has arrived shares a record, and a single event waits for nothing`()
        async throws
    {
        var world = try await burst(of: 40)
        try await world.send(.nodeDown, "n7")
        #expect(numbers(in: world) == [1...40, 41...41])
        #expect(try world.announcements() == (1...40).map { "addMember n\($0) \($0)" })
        try world.verify()
    }

    @Test func `a long burst is cut into records that fit any log`() async throws {
        let world = try await burst(of: 1200)
        let records = numbers(in: world)
        #expect(records.count < 10 && records.allSatisfy { $0.count <= 512 })
        #expect(records.joined().prefix(1200).elementsEqual(1...1200))
        #expect(world.members.count == 1200)
    }

    @Test func `a copy that a batch has ordered ends by the id of its command`() async throws {
        var world = try await burst(of: 3, keepsData: true)
        let copy = try #require(try world.commands().last)
        #expect(copy.id.sequence.value == 2)
        try await world.send(.synced, "n2") { $0.command = copy.id }
        #expect(world.members == ["n1", "n2"])
        try world.verify()
    }

    @Test func `each decision of a record is found by its number`() async throws {
        var world = try await burst(of: 600)
        try await world.send(.nodeDown, "n7")
        let log = try world.manager.log.memoryLog()
        let cluster = try await ProjectionLoader().load(log).reader.clusters[0]
        let search = ChainSearch(
            log, TopicPartition(.journal, 0), cluster: ListWorld.cluster, head: cluster.state.head,
            at: try #require(cluster.headOffset))
        let found = try await search.find([2, 512, 513, 601].map(SequenceNumber.init))
        #expect(
            found?.map { $0.decision.events[0].subject.node?.text } == ["n2", "n512", "n513", "n7"])

        var heads = [ListWorld.cluster: cluster.state.head]
        let walked = try HistoryEntry.chained(in: world.manager.records(.journal), upTo: &heads) {
            $0.value % 256 == 0
        }
        #expect(walked.map(\.sequence.value) == [256, 512])
    }

    @Test func `a stored head counts for every decision of its record`() async throws {
        let journal = try await burst(of: 5).manager.records(.journal)
        let hash = SHA256.hash(of: journal[1].value ?? [])
        #expect(findings(journal, expecting: Head(sequence: SequenceNumber(3), hash: hash)) == [])
        #expect(
            findings(journal, expecting: Head(sequence: SequenceNumber(3), hash: .zero)).map(\.kind)
                == [.unexpected])
    }

    @Test func `the audit names a changed decision in the middle of a record`() async throws {
        var world = try await burst(of: 5)
        try await world.send(.nodeDown, "n1")
        var journal = world.manager.records(.journal)
        let text = String(decoding: journal[1].value ?? [], as: UTF8.self)
        journal[1].value = Array(
            text.replacing(#""node":"n3","version""#, with: #""node":"n9","version""#).utf8)
        let found = findings(journal)
        #expect(
            found.first.map { ($0.kind, $0.sequence?.value) } ?? (.header, nil) == (
                .decidedOtherwise, 3
            ))
        #expect(found.contains { $0.kind == .changed && $0.sentence.contains("decisions 1 to 5") })
    }

    @Test func `a description follows the list decision by decision`() async throws {
        var world = try await burst(of: 4, keepsData: true)
        try await world.send(.synced, "n2")
        try await world.send(.nodeDown, "n2")
        try await world.ask(.hold(node: "n2".node, lasting: .seconds(60)))
        try await world.ask(.forget(node: "n4".node))
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        #expect(try await loader.load(world.manager.log.memoryLog()).clusters == [world.state])
    }
}
