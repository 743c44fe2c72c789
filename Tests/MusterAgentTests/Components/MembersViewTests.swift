import MusterAgent
import MusterModel
import MusterWire
import Testing

struct MembersViewTests {
    private var view = MembersView()
    private var record = ComponentSamples.record

    @Test mutating func `a late record does not replace a newer record`() {
        (record.sequence, record.start) = (SequenceNumber(9), Incarnation(6))
        #expect(view.update(with: record) == true)
        #expect(view.update(with: ComponentSamples.record) == false)
        #expect(view.record(ofStore: ComponentSamples.identity) == record)
        #expect(view.hasLaterStart(than: ComponentSamples.identity))
    }

    @Test mutating func `a start of another store is no later start`() {
        (record.store, record.start) = (Identifier(high: 0, low: 2), Incarnation(6))
        _ = view.update(with: record)
        #expect(view.record(ofStore: ComponentSamples.identity) == nil)
        #expect(!view.hasLaterStart(than: ComponentSamples.identity))
    }
}
