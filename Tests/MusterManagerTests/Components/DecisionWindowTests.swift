import MusterManager
import MusterModel
import Testing

struct DecisionWindowTests {
    private var window = DecisionWindow()

    init() {
        window.add(token: 1, hash: ComponentSamples.hash(1), extending: ComponentSamples.hash(0))
        window.add(token: 2, hash: ComponentSamples.hash(2), extending: ComponentSamples.hash(1))
    }

    @Test mutating func `decisions are confirmed only in the order of their chain`() {
        #expect(window.confirm(ComponentSamples.hash(2)) == nil)
        #expect(window.confirm(ComponentSamples.hash(1)) == 1)
        #expect(window.confirm(ComponentSamples.hash(2)) == 2)
    }

    @Test mutating func `a window that yields has no room until it is empty`() {
        window.yieldToOtherManager()
        _ = window.confirm(ComponentSamples.hash(1))
        #expect(!window.hasRoom(limit: 8))
        _ = window.confirm(ComponentSamples.hash(2))
        #expect(window.hasRoom(limit: 8))
    }

    @Test mutating func `a reset lasts until the end that it has asked for is read`() {
        window.discardAll()
        window.beginReset(token: 4)
        #expect(window.noteJournalEnd(Offset(5), token: 3) == false)
        #expect(window.finishReset(ifReadTo: Offset(5)) == false)
        #expect(window.noteJournalEnd(Offset(9), token: 4) == true)
        #expect(window.finishReset(ifReadTo: Offset(8)) == false)
        #expect(window.finishReset(ifReadTo: Offset(9)) == true)
    }

    @Test mutating func `a state ahead that lacks the decisions in flight is a violation`() {
        var ahead = ComponentSamples.state
        #expect(window.violations(confirmed: ComponentSamples.state.head, ahead: ahead.head) != [])
        ahead.head = Head(sequence: SequenceNumber(2), hash: ComponentSamples.hash(2))
        #expect(window.violations(confirmed: ComponentSamples.state.head, ahead: ahead.head) == [])
    }
}
