import MusterJournal
import MusterManager
import MusterModel
import Testing

struct SnapshotScheduleTests {
    private var schedule = SnapshotSchedule(interval: 1000)

    @Test mutating func `a snapshot counts only after its acknowledgement`() throws {
        let reader = try ComponentSamples.reader()
        let due = schedule.makeDueSnapshots(of: 0, reader, isStopping: false)
        #expect(schedule.coverage(of: 0, reader)?.journalOffset == nil)
        for snapshot in due { schedule.acknowledge(snapshot.mark, of: snapshot.index) }
        #expect(schedule.coverage(of: 0, reader)?.journalOffset == Offset(2))
    }

    @Test mutating func `the first snapshot is made again only if it has failed`() throws {
        let reader = try ComponentSamples.reader()
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 1)
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 0)
        schedule.noteFailure(of: 0)
        #expect(schedule.makeDueSnapshots(of: 0, reader, isStopping: false).count == 1)
    }
}
