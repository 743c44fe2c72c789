import MusterJournal
import MusterLog
import MusterModel
import MusterWire
import Testing

struct ProjectionLoaderTests {
    private static let header = JournalHeader(log: Identifier(high: 1, low: 1), partitions: 1).bytes
    private static let rounds: UInt64 = 4000
    private static let damaged: UInt64 = 3000

    /// Two chains. Each record of `a` is followed by a void one, and one of `b` is damaged.
    private static func journal() -> [[UInt8]] {
        var records = [header]
        var heads = [SHA256.hash(of: header), SHA256.hash(of: header)]
        for number in 1...rounds {
            for (place, name) in ["a", "b"].enumerated() {
                let envelope = JournalEnvelope(
                    cluster: ClusterID(unchecked: name), sequence: SequenceNumber(number),
                    previous: heads[place])
                var decision = Decision.zero
                decision.at = Timestamp(milliseconds: Int64(number))
                let whole = JournalRecord(envelope, decision).bytes
                let cut = Array(whole.dropLast(3))
                let record = name == "b" && number == damaged ? cut : whole
                records.append(record)
                heads[place] = SHA256.hash(of: record)
                if name == "a" { records.append([whole, cut, [0xFF]][Int(number % 3)]) }
            }
        }
        return records
    }

    @Test func `batches that are parsed at the same time count as if they were read one by one`()
        async throws
    {
        let log = MemoryLog(MemoryStore(clock: { .zero }))
        try await log.createTopics(TopicSettings.standard(partitions: 1))
        var single = JournalReader()
        for value in Self.journal() {
            let place = try await log.append(
                NewRecord(TopicPartition(.journal, 0), key: nil, value: value))
            _ = try single.read(value, at: place.offset, of: 0)
        }
        let loaded = try await ProjectionLoader().load(log).reader
        #expect(loaded.sorted.map(\.state.head.sequence.value) == [Self.rounds, Self.damaged - 1])
        #expect(loaded.sorted.map { $0.stopped != nil } == [false, true])
        #expect(loaded.voidCount == Self.rounds)
        #expect(loaded.sorted.map(\.state) == single.sorted.map(\.state))
        #expect(loaded.sorted.map(\.beyond) == single.sorted.map(\.beyond))
    }
}
