import Foundation
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterState
import MusterTesting
import MusterWire
import Testing

/// Audits journals of random worlds, and journals that were changed afterwards.
@Suite struct JournalAuditTests {
    private typealias Audit = MusterJournal.JournalAudit

    /// Passes all records to an audit in the order of their append times, inputs first.
    private func audit(
        _ records: [TopicPartition: [LogRecord]],
        expecting expectations: [Audit.Expectation] = [], deletedMeanwhile: Int = 0,
        isCompacted: Bool = false, passed: SortedMap<TopicPartition, Offset> = SortedMap(),
        withInputs: Bool = true
    ) -> Audit {
        var audit = Audit(expectations: expectations)
        var kept = SortedMap<TopicPartition, Range<Offset>>()
        for (place, list) in records where place.topic == .events || place.topic == .requests {
            guard let first = list.first, let last = list.last else { continue }
            kept[place] = first.position.offset..<last.position.offset.next
        }
        if withInputs {
            audit.checkInputs(
                kept: kept, passed: passed, compacted: isCompacted ? Set(kept.keys) : [])
            audit.checkEnds(with: [])
        }
        var starts = SortedMap<TopicPartition, Offset>()
        for (place, range) in kept {
            starts[place] = Offset(range.lowerBound.value + UInt64(deletedMeanwhile))
        }
        let all = records.filter { kept[$0.key] != nil || $0.key.topic == .journal }
            .values.flatMap(\.self)
            .filter { $0.position.offset >= starts[$0.position.partition] ?? .zero }
            .sorted { left, right in
                let (one, two) = (left.position.partition, right.position.partition)
                if one == two { return left.position < right.position }
                if left.appended != right.appended { return left.appended < right.appended }
                return one.topic != .journal && two.topic == .journal
            }
        for record in all {
            let batch = RecordBatch.copying([record], of: record.position.partition)
            withExtendedLifetime(batch) {
                if record.position.partition.topic == .journal {
                    audit.read(batch[0], of: record.position.partition.partition)
                } else {
                    audit.ingest(batch, 0)
                }
            }
        }
        audit.finish(starts: starts)
        return audit
    }

    /// Up to where the checkpoint of a manager that has completed its work covers the inputs.
    private func passed(_ world: JournalWorld) -> SortedMap<TopicPartition, Offset> {
        var passed = SortedMap<TopicPartition, Offset>()
        for (place, list) in world.records where place.topic == .events || place.topic == .requests
        {
            passed[place] = list.last?.position.offset.next
        }
        return passed
    }

    private func faults(_ audit: Audit) -> [String] {
        audit.findings.filter { !$0.isHarmless }.map { "\($0.kind): \($0.sentence)" }
    }

    // MARK: Unchanged journals

    @Test(arguments: 1...80 as ClosedRange<UInt64>)
    func `an unchanged journal is intact after races and failed appends`(
        seed: UInt64
    ) async throws {
        var world = try JournalWorld(seed: seed, managers: 2, clusters: ["a", "b"])
        world.drawCharacter()
        for index in 0..<2 {
            try await world.begin(index)
            try world.tell(index, [.assigned([0, 1])])
        }
        for _ in 0..<200 { try await world.takeStep() }
        try await world.heal(keeping: nil)
        let audit = audit(world.records, passed: passed(world))
        #expect(faults(audit).isEmpty, "\(faults(audit))")
        #expect(audit.decidedCount == UInt64(world.audit.acceptedCount))
        let counts = try #require(audit.inputCounts)
        #expect(counts.skipped == 0 && counts.pending == 0, "\(counts)")
        #expect(
            counts.seen == counts.decided + counts.silent + counts.unproved + counts.unreadable)
        for cluster in audit.reader.clusters {
            #expect(world.audit.difference(from: cluster.state) == nil)
        }
    }

    @Test func `a journal that ends after a failed append is not called changed`() async throws {
        let (world, place) = try await story()
        var records = world.records
        records[place]?.remove(at: 7)
        #expect(audit(records).found.worst == .gap, "a failed append leaves no hole in the offsets")
        renumber(&records[place, default: []])
        // Nobody read back the last decisions, so no checkpoint covers their inputs.
        let open = audit(records)
        #expect(open.findings.map(\.kind) == [.openEnd], "\(open.findings)")
        #expect(faults(open).isEmpty)
        let changed = audit(records, passed: passed(world))
        #expect(changed.findings.contains { $0.kind == .missing && !$0.isHarmless })
    }

    /// A manager continues minutes after a failed append at the latest.
    @Test func `without its inputs, a journal is called changed only if managers have continued`()
        async throws
    {
        let (world, place) = try await story()
        var records = world.records
        records[place]?.remove(at: 4)
        let open = audit(records, withInputs: false)
        #expect(open.findings.map(\.kind) == [.openEnd] && open.found.worst == .gap)
        #expect(open.findings.first?.sentence.contains("decision 4 is missing") ?? false)
        let last = try #require(records[place]?.last)
        records[place]?.removeLast()
        records[place]?.append(
            LogRecord(
                position: last.position, appended: last.appended + .seconds(180), key: last.key,
                headers: last.headers, value: last.value))
        #expect(audit(records, withInputs: false).findings.map(\.kind) == [.missing])
    }

    @Test func `inputs that the log deletes during the audit are no fault`() async throws {
        let (world, _) = try await story()
        let audit = audit(world.records, deletedMeanwhile: 3)
        #expect(faults(audit).isEmpty, "\(faults(audit))")
        #expect(audit.inputCounts?.gone == 3)
    }

    @Test func `a missing input is a fault, unless its topic is compacted`() async throws {
        let (world, place) = try await story()
        var records = world.records
        records[TopicPartition(.events, place.partition)]?.remove(at: 3)
        #expect(audit(records).findings.map(\.kind) == [.inputMissing])
        #expect(audit(records, isCompacted: true).findings.isEmpty)
    }

    /// If the second disk was heard before its announcement, the conflict is known from its
    /// heartbeats, which an audit does not read. Otherwise the announcement is decided with the
    /// heartbeats of the first disk, which the decision contains.
    @Test(arguments: [true, false])
    func `a log with two disks under one name is intact`(isHeardBefore: Bool) async throws {
        var world = try JournalWorld(seed: 1, managers: 1, clusters: ["a"])
        world.isCalm = true
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        let disks = [1, 2].map { number in
            NodeIdentity(
                node: NodeID(unchecked: "n1"), store: Identifier(high: number, low: 1),
                start: Incarnation(1))
        }
        func up(_ identity: NodeIdentity) {
            let up = NodeUp(
                identity: identity, boot: identity.store, role: .voter, blank: true, engine: nil,
                address: "", zone: "", groupsVersion: 1, groups: [])
            world.say(0, .fact(.nodeUp(up)))
        }
        up(disks[0])
        for _ in 0..<8 {
            for disk in isHeardBefore ? disks : [disks[0]] {
                world.say(0, .heartbeat(Heartbeat(identity: disk, boot: disk.store, copies: [])))
            }
            try world.rest(0)
            world.now = world.now + .seconds(3)
            try world.tell(0, [])
            try world.rest(0)
        }
        up(disks[1])
        try world.rest(0)
        let state = try #require(world.managers[0]?.loop.reader.clusters.first?.state)
        #expect(state.nodes.values.first?.conflict != nil)
        // The next decision covers the announcement.
        world.start(0, 1, node: 1)
        try world.rest(0)
        let audit = audit(world.records)
        #expect(faults(audit).isEmpty, "\(faults(audit))")
        let counts = try #require(audit.inputCounts)
        #expect(counts.unproved == (isHeardBefore ? 1 : 0), "\(counts)")
        #expect(counts.decided == (isHeardBefore ? 2 : 3), "\(counts)")
    }

    // MARK: Changed journals

    /// A world with eight decisions of one cluster, and the journal partition of that cluster.
    private func story() async throws -> (JournalWorld, TopicPartition) {
        var world = try JournalWorld(seed: 1, managers: 1, clusters: ["a"])
        world.isCalm = true
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        for start in 1...8 {
            world.now = world.now + .milliseconds(1)
            world.start(0, start)
        }
        try world.rest(0)
        let place = TopicPartition(.journal, world.home(0).partition)
        try #require(world.records[place]?.count == 9)
        return (world, place)
    }

    /// The first finding after a change of the journal's records: its kind, offset and sequence
    /// number.
    private func finding(
        _ change: (inout [LogRecord]) -> Void
    ) async throws -> (AuditFinding.Kind, UInt64?, UInt64?) {
        let (world, place) = try await story()
        var records = world.records
        change(&records[place, default: []])
        let audit = audit(records, passed: passed(world))
        let first = try #require(audit.findings.first, "nothing was found")
        #expect(first.isHarmless == (first.kind == .repeated), "only a repetition is harmless")
        return (first.kind, first.position?.offset.value, first.sequence?.value)
    }

    /// Sets the offset of each record to its index.
    private func renumber(_ records: inout [LogRecord]) {
        for index in records.indices {
            records[index].position.offset = Offset(UInt64(index))
        }
    }

    @Test func `a changed byte is found in all parts of a record`() async throws {
        let (world, place) = try await story()
        var all = world.records
        let original = try #require(all[place])
        let middle = original.count / 2
        let value = try #require(original[middle].value)
        var unfound: [Int] = []
        let isLong = ProcessInfo.processInfo.environment["MUSTER_LONG"] == "1"
        for index in stride(from: 0, to: value.count, by: isLong ? 1 : 7) {
            var records = original
            records[middle].value?[index] ^= 1
            all[place] = records
            let audit = audit(all, passed: passed(world))
            let isFound = audit.findings.contains {
                $0.kind == .changed && $0.position?.offset.value == UInt64(middle)
                    || $0.kind == .unreadable && $0.position?.offset.value == UInt64(middle)
                    || $0.kind == .missing && $0.sequence?.value == UInt64(middle)
            }
            if !isFound { unfound.append(index) }
        }
        #expect(unfound.isEmpty, "\(unfound)")
    }

    @Test func `a removed record is reported with its sequence number`() async throws {
        let dropped = try await finding { $0.remove(at: 4) }
        #expect(dropped == (.missing, 5, 4))
    }

    @Test func `a repeated record is harmless, and reported with its offset`() async throws {
        let repeated = try await finding { records in
            records.insert(records[3], at: 6)
            renumber(&records)
        }
        #expect(repeated == (.repeated, 6, 3))
    }

    @Test(arguments: [1, 2, 4, 7])
    func `two exchanged records are reported with the record that came too early`(
        _ index: Int
    ) async throws {
        let moved = try await finding { records in
            records.swapAt(index, index + 1)
            renumber(&records)
        }
        #expect(moved == (.reordered, UInt64(index), UInt64(index + 1)))
    }

    @Test func `a record that was moved to the end is reported at its original position`()
        async throws
    {
        let moved = try await finding { records in
            records.append(records.remove(at: 3))
            renumber(&records)
        }
        #expect(moved == (.reordered, 3, 4))
    }

    @Test func `a missing last record is found only with the expected hash`() async throws {
        let (world, place) = try await story()
        let state = try #require(world.managers[0]?.loop.reader.clusters.first?.state)
        var records = world.records.filter { $0.key == place }
        #expect(audit(records).findings.isEmpty)
        records[place]?.removeLast()
        #expect(audit(records).findings.isEmpty)
        let wanted = Audit.Expectation(cluster: state.id, head: state.head)
        let cut = audit(records, expecting: [wanted])
        #expect(cut.findings.map(\.kind) == [.unexpected] && cut.findings[0].position == nil)
        let other = Head(sequence: SequenceNumber(2), hash: .zero)
        let wrong = audit(records, expecting: [.init(cluster: state.id, head: other)])
        #expect(wrong.findings.map(\.kind) == [.unexpected])
        #expect(wrong.findings[0].position?.offset.value == 2)
    }

    // MARK: Valid records with wrong content

    @Test func `a repeated input, a wrong time and different events are found`() async throws {
        let (world, place) = try await story()
        var records = try #require(world.records[place])
        var state = try #require(world.managers[0]?.loop.reader.clusters.first?.state)
        let reader = JournalRecordReader()
        let last = try #require(records.last?.value)
        // Repeats the last decision a minute later. Its input was already considered.
        var decision = try reader.decision(of: last, withEvent: true)
        decision.at = decision.at + .seconds(60)
        decision.considered = []
        let late = JournalRecord(JournalEnvelope(extending: state.head, of: state.id), decision)
        records.append(
            LogRecord(
                position: Position(place, Offset(9)), appended: decision.at, key: nil,
                headers: [], value: late.bytes))
        state.evolve(decision, hash: SHA256.hash(of: late.bytes))
        decision.cause = .timer(.liveness)
        decision.correlation = ""
        decision.events = [.cluster(.thawed)]
        let made = JournalRecord(JournalEnvelope(extending: state.head, of: state.id), decision)
        records.append(
            LogRecord(
                position: Position(place, Offset(10)), appended: decision.at, key: nil,
                headers: [], value: made.bytes))
        let audit = audit([place: records])
        let sentences = audit.findings.map(\.sentence)
        #expect(sentences.contains { $0.contains("takes effect twice") }, "\(sentences)")
        #expect(sentences.contains { $0.contains("its time is") }, "\(sentences)")
        let otherwise = try #require(audit.findings.last { $0.kind == .decidedOtherwise })
        #expect(otherwise.recorded == [.cluster(.thawed)] && otherwise.decided.isEmpty)
        #expect(otherwise.position?.offset.value == 10)
    }
}
