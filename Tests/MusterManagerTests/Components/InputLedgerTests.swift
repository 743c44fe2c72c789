import MusterManager
import MusterModel
import Testing

struct InputLedgerTests {
    private var ledger = InputLedger<Input>(startingAt: ComponentSamples.requests(upTo: 7))

    /// Inputs 7 and 8 are considered, and input 9 is queued.
    init() {
        for entry in [makeEntry(at: 7), makeEntry(at: 8)] {
            ledger.markConsidered(entry.position)
            ledger.keepUntilCovered(entry)
        }
        ledger.enqueue(makeEntry(at: 9))
    }

    private func makeEntry(at offset: UInt64) -> InputLedger<Input>.Entry {
        let input = Input(
            cluster: ComponentSamples.cluster, source: .manager, content: .wake(.liveness))
        return InputLedger<Input>.Entry(
            position: ComponentSamples.request(at: offset), appended: .zero, input: input, event: []
        )
    }

    private var unfinished: [UInt64] {
        ledger.unfinishedInputs(given: DecisionWindow()).map(\.offset.value)
    }

    @Test mutating func `a reset returns the considered inputs in their order`() {
        #expect(unfinished == [9])
        #expect(ledger.requeueWaiting() == 2)
        #expect(unfinished == [7, 8, 9])
        #expect(ledger.consideredOffsets(beyond: SortedMap()) == [ComponentSamples.request(at: 7)])
    }

    @Test mutating func `a covered input is not considered again`() {
        ledger.forgetInputs(coveredByJournal: ComponentSamples.requests(upTo: 8))
        _ = ledger.requeueWaiting()
        #expect(unfinished == [8, 9])
    }

    @Test mutating func `released inputs no longer count as considered`() {
        ledger.release()
        #expect(unfinished.isEmpty)
        #expect(ledger.consideredOffsets(beyond: SortedMap()) == [ComponentSamples.request(at: 7)])
    }

    @Test mutating func `no checkpoint may pass an input that is left to another manager`() {
        ledger.leaveEverythingToOtherManager()
        #expect(unfinished == [7])
    }

    @Test mutating func `an input that is considered and not kept is a violation`() {
        #expect(ledger.violations(coveredByJournal: SortedMap()) == [])
        ledger.markConsidered(ComponentSamples.request(at: 9))
        #expect(ledger.violations(coveredByJournal: SortedMap()).count == 1)
    }
}
