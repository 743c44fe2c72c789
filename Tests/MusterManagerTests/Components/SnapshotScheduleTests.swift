import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterWire
import Testing

struct SnapshotScheduleTests {
    private var schedule = SnapshotSchedule(interval: 1000)

    @Test mutating func `a snapshot counts at once, and until it fails`() throws {
        let reader = try ComponentSamples.reader()
        _ = schedule.makeDueSnapshots(of: 0, reader, isStopping: false)
        #expect(schedule.coverage(of: 0, reader)?.journalOffset == Offset(2))
        schedule.noteFailure(of: 0)
        #expect(schedule.coverage(of: 0, reader)?.journalOffset == nil)
    }

    @Test mutating func `a state that is larger than a record gets a snapshot`() throws {
        var state = ComponentSamples.state
        for number in 0..<UInt64(Snapshot.bytesMax / 250) {
            let node = NodeID(unchecked: String(repeating: "n", count: 200) + "\(number)")
            state.tombstones[Identifier(high: 1, low: number)] = Tombstone(
                node: node, reason: .leave, at: .zero, stopped: true)
        }
        let reader = try ComponentSamples.reader(with: state)
        let due = schedule.makeDueSnapshots(of: 0, reader, isStopping: false)
        let value = try #require(due.first?.record?.value)
        let snapshot = try #require(Snapshot(stored: value, JSONReader()))
        #expect(value.count <= Snapshot.bytesMax && snapshot.json().count > Snapshot.bytesMax)
        #expect(snapshot.state.tombstones == state.tombstones)
        #expect(Snapshot(stored: value.dropLast(), JSONReader()) == nil)
        #expect(snapshot.recordThatFits(value.count - 1) == nil)
    }

    @Test mutating func `a few large decisions about many groups make a snapshot due`() throws {
        var state = ComponentSamples.state
        for number in 0..<100 { state.groups[GroupID(unchecked: "g\(number)")] = GroupState() }
        state.index = GroupIndex(state.groups)
        let first = try ComponentSamples.reader(with: state)
        _ = schedule.makeDueSnapshots(of: 0, first, isStopping: false)
        state.head = Head(sequence: state.head.sequence.next, hash: ComponentSamples.hash(1))
        let reader = try ComponentSamples.reader(with: state)

        schedule.noteDecision(of: 0, bytes: 600_000)
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 0)
        schedule.noteDecision(of: 0, bytes: 600_000)
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 1)
    }

    @Test mutating func `many decisions of a neighbour in few records make a changed cluster due`()
        throws
    {
        func dueCount(own: UInt64, neighbour: UInt64) throws -> Int {
            var state = ComponentSamples.state
            state.head.sequence = SequenceNumber(own)
            var reader = try ComponentSamples.reader(with: state)
            (state.id, state.head.sequence) = (
                ClusterID(unchecked: "shop"), SequenceNumber(neighbour)
            )
            reader.take(AnyCluster(state), headOffset: Offset(1), from: Offset(2))
            return schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count {
                $0.index == 0
            }
        }
        #expect(try dueCount(own: 1, neighbour: 1) == 1)
        #expect(try dueCount(own: 2, neighbour: 9000) == 0)
        #expect(try dueCount(own: 2, neighbour: 11_000) == 1)
        #expect(try dueCount(own: 2, neighbour: 90_000) == 0)
    }

    @Test mutating func `the first snapshot is made again only if it has failed`() throws {
        let reader = try ComponentSamples.reader()
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 1)
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 0)
        schedule.noteFailure(of: 0)
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 1)
    }
}
