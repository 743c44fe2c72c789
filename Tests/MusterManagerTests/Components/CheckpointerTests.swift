import MusterJournal
import MusterManager
import MusterModel
import Testing

struct CheckpointerTests {
    private var checkpointer = Checkpointer(interval: .seconds(1))

    /// Begins a checkpoint when the requests are read up to offset 20. Its request has the token 1.
    private mutating func begin(_ reader: JournalReader, queued: [Position] = []) {
        var owned = SortedMap<Int32, OwnedPartition>()
        owned[0] = ComponentSamples.partition(checkpoint: 20, end: 20)
        var effects = LoopEffectBuffer()
        checkpointer.begin(
            owned, queuedInputs: { _ in queued }, reader, isFinal: false, now: .zero, &effects)
    }

    @Test mutating func `a checkpoint waits until the journal is read to its end`() throws {
        var reader = try ComponentSamples.reader()
        begin(reader)
        #expect(!checkpointer.canFinish(reader))
        _ = checkpointer.noteJournalEnd(Offset(5), token: 1)
        #expect(!checkpointer.canFinish(reader))
        reader.skip(to: Offset(5), of: 0)
        #expect(checkpointer.canFinish(reader))
    }

    @Test mutating func `a checkpoint passes no input that was queued at its beginning`() throws {
        let reader = try ComponentSamples.reader()
        begin(reader, queued: [ComponentSamples.request(at: 19)])
        let offsets = checkpointer.finish { _ in [] }
        #expect(offsets[0] == ComponentSamples.requests(upTo: 19))
    }

    @Test mutating func `a checkpoint passes no input that a reset has returned since`() throws {
        let reader = try ComponentSamples.reader()
        begin(reader)
        let offsets = checkpointer.finish { _ in [ComponentSamples.request(at: 17)] }
        #expect(offsets[0] == ComponentSamples.requests(upTo: 17))
    }
}
