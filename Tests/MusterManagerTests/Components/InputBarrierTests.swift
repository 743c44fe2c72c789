import MusterManager
import MusterModel
import Testing

struct InputBarrierTests {
    private var barrier = InputBarrier()
    private let asked = Timestamp(milliseconds: 5000)

    private mutating func expectEnd(isAnswer: Bool = true, isOwn: Bool = true) {
        barrier.expect(ComponentSamples.requests(upTo: 13), isAnswer: isAnswer) { _ in isOwn }
    }

    private mutating func advance(to offset: UInt64) -> Bool {
        barrier.advance(now: .zero) { _ in Offset(offset) }
    }

    @Test(arguments: [true, false])
    mutating func `the barrier opens at the end of the inputs, and only for a moment`(isOwn: Bool) {
        #expect(barrier.ask(at: asked) == true)
        #expect(barrier.ask(at: asked) == false)
        expectEnd(isOwn: isOwn)
        #expect(advance(to: 12) == false)
        #expect(barrier.hasOwnInputs != isOwn)
        #expect(!barrier.wasJustReached(now: .zero, after: nil))
        #expect(advance(to: 13) == true)
        #expect(barrier.wasJustReached(now: .seconds(1), after: nil))
        #expect(!barrier.wasJustReached(now: .seconds(2), after: nil))
    }

    @Test mutating func `ends that arrive unasked do not answer the request`() {
        _ = barrier.ask(at: asked)
        expectEnd(isAnswer: false)
        _ = advance(to: 13)
        #expect(!barrier.wasJustReached(now: .zero, after: nil))
    }

    @Test mutating func `ends from before a deadline do not count for it`() {
        _ = barrier.ask(at: asked)
        expectEnd()
        _ = advance(to: 13)
        #expect(barrier.wasJustReached(now: .zero, after: asked))
        #expect(!barrier.wasJustReached(now: .zero, after: asked + .milliseconds(1)))
    }
}
