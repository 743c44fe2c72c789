import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import Testing

/// Compares the search for single decisions with a complete reading of the journal.
@Suite struct ChainSearchTests {
    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `a search finds the same decisions as a complete reading, despite void records`(
        seed: UInt64
    ) async throws {
        var world = try JournalWorld(seed: seed, managers: 2, clusters: ["a", "b", "c"])
        for index in 0..<2 {
            try await world.begin(index)
            try world.tell(index, [.assigned([0, 1])])
        }
        for _ in 0..<400 { try await world.takeStep() }
        for _ in 0..<4000 where world.audit.journaled == world.audit.acceptedCount {
            try await world.takeStep()
        }
        try await world.heal(keeping: nil)
        #expect(world.audit.journaled > world.audit.acceptedCount, "no record is void")
        let log = try world.memoryLog()
        let reader = try await ProjectionLoader().load(log).reader
        let decided = reader.clusters.filter { $0.state.head.sequence.value > 0 }
        #expect(!decided.isEmpty)
        for cluster in decided {
            let id = cluster.state.id
            let decisions = try #require(world.audit.chains[id]?.decisions)
            let offset = try #require(cluster.headOffset)
            let search = ChainSearch(
                log, TopicPartition(.journal, cluster.partition), cluster: id,
                head: cluster.state.head, at: offset)
            let all = (1...decisions.count).map { SequenceNumber(UInt64($0)) }
            let found = try #require(try await search.find(all))
            #expect(found.map(\.sequence) == all)
            #expect(found.map(\.position.offset) == world.audit.chains[id]?.offsets)
            #expect(found.map(\.decision.events) == decisions.map(\.events))
            let one = try await search.find([SequenceNumber(1)])
            #expect(one?.first?.decision.events == decisions.first?.events)
            #expect(try await search.find([cluster.state.head.sequence.next]) == nil)
        }
    }
}
